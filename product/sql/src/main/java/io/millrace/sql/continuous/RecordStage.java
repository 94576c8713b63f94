package io.millrace.sql.continuous;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;

/** Collects the records of one transaction for a query without windows. */
final class RecordStage implements Stage {

    private final RecordEvaluator evaluator;
    private final List<ConsumerRecord<byte[], byte[]>> collected = new ArrayList<>();
    private final Map<Integer, QueryCheckpoint> reached = new HashMap<>();
    private final BatchLimits limits = new BatchLimits();
    private long heapBytes;

    RecordStage(RecordEvaluator evaluator) {
        this.evaluator = evaluator;
    }

    @Override
    public void add(ConsumerRecords<byte[], byte[]> records) {
        limits.polled(System.nanoTime());
        for (ConsumerRecord<byte[], byte[]> entry : records) {
            collected.add(entry);
            heapBytes += Stage.heapBytes(entry);
        }
        records.nextOffsets()
                .forEach((partition, next) -> reached.put(partition.partition(), QueryCheckpoint.at(next.offset())));
    }

    @Override
    public boolean isDue() {
        return !reached.isEmpty() && limits.areReached(heapBytes, System.nanoTime());
    }

    @Override
    public Map<Integer, QueryCheckpoint> write(RowSink output) {
        long startNanos = System.nanoTime();
        evaluator.run(collected, output);
        limits.evaluated(heapBytes, System.nanoTime() - startNanos);
        Map<Integer, QueryCheckpoint> checkpoints = Map.copyOf(reached);
        collected.clear();
        reached.clear();
        heapBytes = 0;
        return checkpoints;
    }
}
