package io.millrace.cli.record;

import io.millrace.cli.command.CliException;
import io.millrace.cli.command.ClientOptions;
import io.millrace.cli.command.CommandErrors;
import io.millrace.formats.CopyPlacement;
import io.millrace.formats.KeyPartitioner;
import io.millrace.formats.KeySample;
import io.millrace.sql.QueryException;
import java.io.PrintWriter;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.PartitionInfo;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of {@code produce} and {@code replay} that put a key into the partition in which the topic's other producers put it. */
final class PartitionOptions {
    @Option(
            names = "--partitioner",
            paramLabel = "NAME",
            description =
                    "How a key chooses its partition: murmur2 as in Java, crc32 as in librdkafka (Python, kcat), or fnv1a as in Sarama."
                            + " Default: the one that fits the latest records of the topic, or else murmur2. Copies get that of their originals instead, or are refused.")
    @Nullable
    KeyPartitioner partitioner;

    @Option(
            names = "--keep-partitions",
            description =
                    "Give a copy of a record the partition number of its original, instead of the partition of its key.")
    boolean keepsPartitions;

    private boolean isSampled;
    private boolean fitsNoPartitioner;
    private Function<byte[], KeyPartitioner> sampled = _ -> KeyPartitioner.MURMUR2;

    private Supplier<Optional<KeySample>> ofOriginals = Optional::empty;
    private @Nullable CopyPlacement copies;
    private boolean leavesCopiesToProducer;

    /** Lets a topic without keys take the partitioner of the originals, whose producers are likely to continue in the copy. */
    void copyFrom(Supplier<Optional<KeySample>> originals) {
        ofOriginals = originals;
    }

    void check() {
        if (keepsPartitions && partitioner != null) {
            throw CliException.usage("Use either --partitioner or --keep-partitions.");
        }
    }

    /**
     * Returns the record with the partition of its key, unless it has a partition. Reads the latest keys of the topic before the first one.
     *
     * @throws CliException for a tombstone, if the keys of the topic fit no known partitioner
     */
    ProducerRecord<byte[], byte[]> place(
            ProducerRecord<byte[], byte[]> next,
            Producer<byte[], byte[]> producer,
            ClientOptions client,
            PrintWriter err) {
        if (next.key() == null || next.partition() != null) {
            return next;
        }
        if (partitioner == null && !isSampled) {
            isSampled = true;
            sample(producer.partitionsFor(next.topic()), client, err);
        }
        if (next.value() == null && fitsNoPartitioner) {
            throw CliException.usage("The latest keys of " + next.topic()
                    + " fit neither murmur2, crc32 nor fnv1a, so a tombstone could miss its key. Add --partition with the"
                    + " partition of the key, or --partitioner with that of the key's producer.");
        }
        return placeBy(partitioner == null ? sampled.apply(next.key()) : partitioner, next, producer);
    }

    /**
     * As {@link #place}, for a record that was read from a topic, so that its key must stay with the other records of that key.
     *
     * @throws CliException if the partitioner of the topic's producers is unknown
     */
    ProducerRecord<byte[], byte[]> placeCopy(
            ProducerRecord<byte[], byte[]> next,
            int originalPartition,
            Producer<byte[], byte[]> producer,
            ClientOptions client) {
        if (next.key() == null || next.partition() != null) {
            return next;
        }
        if (partitioner != null) {
            return placeBy(partitioner, next, producer);
        }
        if (leavesCopiesToProducer) {
            return next;
        }
        if (copies == null) {
            List<PartitionInfo> partitions = producer.partitionsFor(next.topic());
            leavesCopiesToProducer = isLeftToProducer(partitions, client);
            if (leavesCopiesToProducer) {
                return next;
            }
            copies = new CopyPlacement(targetKeys(partitions, client), ofOriginals);
            if (!copies.placesAllOriginals()) {
                throw refusal(copies.problem(next.topic()));
            }
        }
        OptionalInt partition = copies.partition(next.key(), originalPartition);
        if (partition.isEmpty()) {
            throw refusal(copies.problem(next.topic()));
        }
        return withPartition(next, partition.getAsInt());
    }

    private static KeySample targetKeys(List<PartitionInfo> partitions, ClientOptions client) {
        try {
            return LatestKeys.read(client, partitions);
        } catch (TopicAuthorizationException _) {
            throw refusal("Without Read on " + partitions.getFirst().topic()
                    + ", its partitioner is unknown, so a key could end up in two partitions.");
        }
    }

    private static CliException refusal(String problem) {
        return CliException.usage(
                problem
                        + " Add --partitioner with murmur2 for Java's producers, crc32 for librdkafka's or fnv1a for Sarama's."
                        + " If the topic has as many partitions as the source, and the same producers, you can add --keep-partitions instead.");
    }

    /** Returns the record with the partition of its key, unless the producer or the user chooses that. May wait for the topic's metadata. */
    static ProducerRecord<byte[], byte[]> placeBy(
            KeyPartitioner chosen, ProducerRecord<byte[], byte[]> next, Producer<byte[], byte[]> producer) {
        if (chosen == KeyPartitioner.MURMUR2 || next.key() == null || next.partition() != null) {
            return next;
        }
        return withPartition(
                next,
                chosen.partition(
                        next.key(), producer.partitionsFor(next.topic()).size()));
    }

    private static ProducerRecord<byte[], byte[]> withPartition(ProducerRecord<byte[], byte[]> next, int partition) {
        return new ProducerRecord<>(
                next.topic(), partition, next.timestamp(), next.key(), next.value(), next.headers());
    }

    private static boolean isLeftToProducer(List<PartitionInfo> partitions, ClientOptions client) {
        return partitions.size() < 2
                || client.withUserProperties(new HashMap<>()).containsKey(ProducerConfig.PARTITIONER_CLASS_CONFIG);
    }

    private void sample(List<PartitionInfo> partitions, ClientOptions client, PrintWriter err) {
        if (isLeftToProducer(partitions, client)) {
            return;
        }
        try {
            var found = LatestKeys.read(client, partitions).partitionerByKey();
            fitsNoPartitioner = found.isEmpty();
            sampled = found.orElse(sampled);
        } catch (TopicAuthorizationException _) {
            // A writer needs no permission to read, and then writes as Java's producer does.
        } catch (KafkaException | QueryException e) {
            err.println("millrace: Using --partitioner murmur2, because the latest keys of the topic cannot be read: "
                    + CommandErrors.explain(e).getMessage());
            err.flush();
        }
    }
}
