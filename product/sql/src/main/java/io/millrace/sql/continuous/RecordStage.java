package io.millrace.sql.continuous;

import io.millrace.formats.TimeRange;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;

/** Collects the records of one transaction for a query without windows. */
final class RecordStage implements Stage {

    private final RecordEvaluator evaluator;
    private final List<ConsumerRecord<byte[], byte[]>> collected = new ArrayList<>();
    private final Map<Integer, QueryCheckpoint> reached = new HashMap<>();
    private final Map<Integer, Long> timesMs = new HashMap<>();
    private final BatchLimits limits = new BatchLimits();
    private final long fromMs;
    private long heapBytes;

    RecordStage(RecordEvaluator evaluator, Map<Integer, QueryCheckpoint> starts) {
        this.evaluator = evaluator;
        this.fromMs = starts.values().stream()
                .mapToLong(QueryCheckpoint::writtenUntilMs)
                .max()
                .orElse(0);
        starts.forEach((partition, start) -> timesMs.put(partition, start.timeMs()));
    }

    @Override
    public void add(ConsumerRecords<byte[], byte[]> records) {
        limits.polled(System.nanoTime());
        long nowMs = System.currentTimeMillis();
        TimeRange times = TimeRange.since(fromMs);
        for (ConsumerRecord<byte[], byte[]> entry : records) {
            if (!times.contains(entry.timestamp())) {
                continue;
            }
            collected.add(entry);
            heapBytes += Stage.heapBytes(entry);
            if (entry.timestamp() <= nowMs) {
                timesMs.merge(entry.partition(), entry.timestamp(), Math::max);
            }
        }
        records.nextOffsets().forEach((partition, next) -> {
            long timeMs = timesMs.getOrDefault(partition.partition(), 0L);
            reached.put(partition.partition(), new QueryCheckpoint(next.offset(), timeMs, fromMs, next.offset(), 0));
        });
    }

    @Override
    public boolean isDue() {
        return !reached.isEmpty() && limits.areReached(heapBytes, System.nanoTime());
    }

    @Override
    public Map<Integer, QueryCheckpoint> write(RowSink output, Consumer<DeadLetter> deadLetters) {
        long startNanos = System.nanoTime();
        evaluator.run(collected, output, deadLetters);
        limits.evaluated(heapBytes, System.nanoTime() - startNanos);
        Map<Integer, QueryCheckpoint> checkpoints = Map.copyOf(reached);
        collected.clear();
        reached.clear();
        heapBytes = 0;
        return checkpoints;
    }
}
