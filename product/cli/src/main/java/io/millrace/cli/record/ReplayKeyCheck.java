package io.millrace.cli.record;

import io.millrace.cli.command.CliException;
import io.millrace.formats.KeyPartitioner;
import io.millrace.formats.SplitKeys;
import java.util.EnumSet;
import java.util.OptionalInt;
import java.util.Set;
import org.apache.kafka.clients.consumer.ConsumerRecord;

/** Reads the records of a replay before any is sent, and refuses a key that is in two partitions. */
final class ReplayKeyCheck implements KeyCheck {
    private final SplitKeys keys = new SplitKeys();
    private final Set<KeyPartitioner> fitting = EnumSet.allOf(KeyPartitioner.class);
    private final int partitionCount;
    private final String needForOrder;

    /** @param needForOrder see {@link SplitKeys#needForOrder} */
    ReplayKeyCheck(int partitionCount, String needForOrder) {
        this.partitionCount = partitionCount;
        this.needForOrder = needForOrder;
    }

    @Override
    public void accept(ConsumerRecord<byte[], byte[]> next) {
        if (next.key() == null) {
            return;
        }
        fitting.removeIf(partitioner -> partitioner.partition(next.key(), partitionCount) != next.partition());
        OptionalInt other = keys.add(next.key(), next.partition());
        if (other.isPresent()) {
            throw CliException.failed("Nothing was sent. The key at offset " + next.offset() + " of partition "
                    + next.partition() + " is also in partition " + other.getAsInt()
                    + ", so it is unknown which of its records is the latest. " + needForOrder
                    + " Send the older records first: if the topic has gained partitions at TIME, replay it with --to TIME,"
                    + " and then with --from TIME. Or replay one --partition after the other.");
        }
    }

    /** If one partitioner explains all keys, none is in two partitions. */
    @Override
    public boolean nextPass() {
        return fitting.isEmpty() && keys.nextPass();
    }
}
