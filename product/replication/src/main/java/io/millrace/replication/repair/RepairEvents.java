package io.millrace.replication.repair;

import io.millrace.storage.LogRepairs;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiConsumer;
import org.apache.kafka.common.TopicIdPartition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs and counts what repairs have done, and passes it on to the history of changes. Safe for any thread. */
public final class RepairEvents {
    private static final Logger LOG = LoggerFactory.getLogger(RepairEvents.class);

    private final int brokerId;
    private final LongAdder repairs = new LongAdder();
    private final LongAdder handovers = new LongAdder();
    private final LongAdder givenUpOffsets = new LongAdder();
    private volatile BiConsumer<String, String> listener = (_, _) -> {};

    RepairEvents(int brokerId) {
        this.brokerId = brokerId;
    }

    /** Sets the only listener. It gets the topic and a description of each repair and handover, and must not block. */
    public void listen(BiConsumer<String, String> newListener) {
        listener = newListener;
    }

    /** Number of damaged ranges that were replaced by a copy. */
    public long repairs() {
        return repairs.sum();
    }

    public long handovers() {
        return handovers.sum();
    }

    public long givenUpOffsets() {
        return givenUpOffsets.sum();
    }

    void repaired(TopicIdPartition partition, List<LogRepairs.Offsets> ranges, String source) {
        repairs.add(ranges.size());
        ranges.forEach(offsets -> report(
                partition,
                "offsets " + offsets + " were damaged on broker " + brokerId + ", and were repaired from " + source));
    }

    void handedOver(TopicIdPartition partition, int leader) {
        handovers.increment();
        report(partition, "broker " + leader + " leads, because broker " + brokerId + " has damaged records");
    }

    public void stepsDown(TopicIdPartition partition, long end, int successor, long successorEnd) {
        report(
                partition,
                "broker " + brokerId + " steps down, because its log ends at offset " + end + ", and that of broker "
                        + successor + " at " + successorEnd);
    }

    /** The history gets this from the handler of the request, which knows the user. */
    void gaveUp(TopicIdPartition partition, LogRepairs.Loss loss) {
        loss.aborted()
                .forEach(offsets -> report(
                        partition,
                        "a transaction within the offsets " + offsets
                                + " was aborted, because its marker may be lost"));
        for (LogRepairs.Offsets offsets : loss.replaced()) {
            givenUpOffsets.add(offsets.last() - offsets.first() + 1);
            LOG.warn("{}: gave up the damaged offsets {}", partition.topicPartition(), offsets);
        }
    }

    private void report(TopicIdPartition partition, String text) {
        LOG.info("{}: {}", partition.topicPartition(), text);
        listener.accept(partition.topic(), "partition " + partition.partition() + ": " + text);
    }
}
