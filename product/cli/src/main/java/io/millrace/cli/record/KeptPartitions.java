package io.millrace.cli.record;

import io.millrace.cli.command.CliException;
import io.millrace.cli.command.ClientOptions;
import io.millrace.formats.KeyPartitioner;
import io.millrace.formats.KeySample;
import io.millrace.formats.SplitKeys;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.PartitionInfo;
import org.apache.kafka.common.errors.TopicAuthorizationException;

/**
 * Refuses {@code --keep-partitions} if it would put a key into a second partition of a compacted topic. Each original must be where the
 * partitioner of the target puts its key. If the target proves no partitioner, the originals are compared with all its records.
 */
final class KeptPartitions implements KeyCheck {
    private final SplitKeys keys = new SplitKeys();
    private final ClientOptions client;
    private final List<PartitionInfo> target;
    private final Optional<KeyPartitioner> partitioner;
    private final String needForOrder;

    private KeptPartitions(
            ClientOptions client,
            List<PartitionInfo> target,
            Optional<KeyPartitioner> partitioner,
            String needForOrder) {
        this.client = client;
        this.target = target;
        this.partitioner = partitioner;
        this.needForOrder = needForOrder;
    }

    /**
     * Returns no check for a target that has one partition or no keys.
     *
     * @param needForOrder see {@link SplitKeys#needForOrder}
     */
    static Optional<KeptPartitions> of(ClientOptions client, List<PartitionInfo> target, String needForOrder) {
        if (target.size() < 2) {
            return Optional.empty();
        }
        try {
            KeySample sample = LatestKeys.read(client, target);
            return sample.keys().isEmpty()
                    ? Optional.empty()
                    : Optional.of(new KeptPartitions(client, target, sample.provenPartitioner(), needForOrder));
        } catch (TopicAuthorizationException _) {
            throw CliException.usage("Without Read on " + target.getFirst().topic()
                    + ", --keep-partitions could put one of its keys into a second partition. " + needForOrder
                    + " Ask for that permission, or use --partitioner instead.");
        }
    }

    @Override
    public void accept(ConsumerRecord<byte[], byte[]> next) {
        if (next.key() != null) {
            add(next.key(), next.partition());
        }
    }

    /** Some clients spread an empty key at random, so it has no partition of its own. */
    void add(byte[] key, int partition) {
        if (key.length > 0) {
            requireSame(
                    partition,
                    partitioner.isPresent()
                            ? OptionalInt.of(partitioner.get().partition(key, target.size()))
                            : keys.add(key, partition));
        }
    }

    @Override
    public boolean nextPass() {
        if (partitioner.isPresent()) {
            return false;
        }
        LatestKeys.readAll(
                client,
                target,
                (key, partition) ->
                        keys.partitionOf(key).ifPresent(original -> requireSame(original, OptionalInt.of(partition))));
        return keys.nextPass();
    }

    private void requireSame(int original, OptionalInt other) {
        if (other.orElse(original) != original) {
            throw CliException.failed(
                    "No copy was sent. --keep-partitions would put a key into partition " + original
                            + " of " + target.getFirst().topic() + ", but other records of that key go to partition "
                            + other.getAsInt() + ". " + needForOrder
                            + " Leave out --keep-partitions, or copy into an empty topic with as many partitions as the source.");
        }
    }
}
