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

    private final RecordEvaluator evaluator;
    private final List<ConsumerRecord<byte[], byte[]>> collected = new ArrayList<>();
    private final Map<Integer, Checkpoint> reached = new HashMap<>();
    private long heapBytes;
    private long writtenNanos = System.nanoTime();

    RecordStage(RecordEvaluator evaluator) {
        this.evaluator = evaluator;
    }

    @Override
    public void add(ConsumerRecords<byte[], byte[]> records) {
        for (ConsumerRecord<byte[], byte[]> entry : records) {
            collected.add(entry);
            heapBytes += Stage.heapBytes(entry);
        }
        records.nextOffsets()
                .forEach((partition, next) -> reached.put(partition.partition(), Checkpoint.at(next.offset())));
    }

    @Override
    public boolean isDue() {
        return !reached.isEmpty() && (heapBytes >= HEAP_BYTES_MAX || System.nanoTime() - writtenNanos >= COLLECT_NANOS);
    }

    @Override
    public Map<Integer, Checkpoint> write(RowSink output) {
        evaluator.run(collected, output);
        Map<Integer, Checkpoint> checkpoints = Map.copyOf(reached);
        collected.clear();
        reached.clear();
        heapBytes = 0;
        writtenNanos = System.nanoTime();
        return checkpoints;
    }
}
