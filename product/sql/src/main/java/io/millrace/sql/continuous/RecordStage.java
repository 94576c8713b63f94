package io.millrace.sql.continuous;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;

/** Collects the records of one transaction for a query without windows. */
final class RecordStage implements Stage {
    private static final long COLLECT_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long SLOW_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final long FIRST_BATCH_BYTES = 128 << 10;

    private final RecordEvaluator evaluator;
    private final List<ConsumerRecord<byte[], byte[]>> collected = new ArrayList<>();
    private final Map<Integer, QueryCheckpoint> reached = new HashMap<>();
    private long heapBytes;

    /** Grows only while the query is quick. A batch that outlasts the poll interval could never be committed. */
    private long batchBytes = FIRST_BATCH_BYTES;

    /** The time of the first poll after a commit. If the commit counted too, slow ones would leave one poll for each transaction. */
    private long collectingSinceNanos;

    private boolean isCollecting;

    RecordStage(RecordEvaluator evaluator) {
        this.evaluator = evaluator;
    }

    @Override
    public void add(ConsumerRecords<byte[], byte[]> records) {
        if (!isCollecting) {
            isCollecting = true;
            collectingSinceNanos = System.nanoTime();
        }
        for (ConsumerRecord<byte[], byte[]> entry : records) {
            collected.add(entry);
            heapBytes += Stage.heapBytes(entry);
        }
        records.nextOffsets()
                .forEach((partition, next) -> reached.put(partition.partition(), QueryCheckpoint.at(next.offset())));
    }

    @Override
    public boolean isDue() {
        return !reached.isEmpty()
                && (heapBytes >= batchBytes || System.nanoTime() - collectingSinceNanos >= COLLECT_NANOS);
    }

    @Override
    public Map<Integer, QueryCheckpoint> write(RowSink output) {
        long startNanos = System.nanoTime();
        evaluator.run(collected, output);
        boolean isSlow = System.nanoTime() - startNanos > SLOW_NANOS;
        batchBytes = Math.clamp(
                isSlow ? heapBytes / 2 : Math.max(batchBytes, 4 * heapBytes), FIRST_BATCH_BYTES, HEAP_BYTES_MAX);
        Map<Integer, QueryCheckpoint> checkpoints = Map.copyOf(reached);
        collected.clear();
        reached.clear();
        heapBytes = 0;
        isCollecting = false;
        return checkpoints;
    }
}
