package io.millrace.cli.record;

import io.millrace.cli.command.CliException;
import io.millrace.cli.command.ClientOptions;
import io.millrace.cli.command.CommandErrors;
import io.millrace.formats.KeyPartitioner;
import io.millrace.formats.KeySample;
import io.millrace.sql.QueryException;
import java.io.PrintWriter;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;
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
                            + " Default: the one that fits the latest records of the topic, or else murmur2.")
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

    private Supplier<Optional<KeyPartitioner>> ofOriginals = Optional::empty;

    /** Lets a topic without keys take the partitioner of the originals, whose producers are likely to continue in the copy. */
    void copyFrom(Supplier<Optional<KeyPartitioner>> originals) {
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
     * @param isCopy true if the record was read from a topic, so that its key must stay with its earlier records
     * @throws CliException for a copy or a tombstone, if the keys of the topic fit no known partitioner
     */
    ProducerRecord<byte[], byte[]> place(
            ProducerRecord<byte[], byte[]> next,
            boolean isCopy,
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
        if (isCopy && fitsNoPartitioner) {
            throw CliException.usage(
                    "The latest keys of " + next.topic()
                            + " fit neither murmur2, crc32 nor fnv1a, so a key could end up in two"
                            + " partitions. Add --keep-partitions for the partition numbers of the originals, or --partitioner murmur2.");
        }
        if (next.value() == null && fitsNoPartitioner) {
            throw CliException.usage("The latest keys of " + next.topic()
                    + " fit neither murmur2, crc32 nor fnv1a, so a tombstone could miss its key. Add --partition with the"
                    + " partition of the key, or --partitioner with that of the key's producer.");
        }
        return placeBy(partitioner == null ? sampled.apply(next.key()) : partitioner, next, producer);
    }

    /** Returns the record with the partition of its key, unless the producer or the user chooses that. May wait for the topic's metadata. */
    static ProducerRecord<byte[], byte[]> placeBy(
            KeyPartitioner chosen, ProducerRecord<byte[], byte[]> next, Producer<byte[], byte[]> producer) {
        if (chosen == KeyPartitioner.MURMUR2 || next.key() == null || next.partition() != null) {
            return next;
        }
        int partition = chosen.partition(
                next.key(), producer.partitionsFor(next.topic()).size());
        return new ProducerRecord<>(
                next.topic(), partition, next.timestamp(), next.key(), next.value(), next.headers());
    }

    private void sample(List<PartitionInfo> partitions, ClientOptions client, PrintWriter err) {
        if (partitions.size() < 2
                || client.withUserProperties(new HashMap<>()).containsKey(ProducerConfig.PARTITIONER_CLASS_CONFIG)) {
            return;
        }
        try {
            KeySample latest = LatestKeys.read(client, partitions);
            if (latest.keys().isEmpty()) {
                ofOriginals.get().ifPresent(original -> sampled = _ -> original);
                return;
            }
            var found = latest.partitionerByKey();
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
