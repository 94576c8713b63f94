package io.millrace.sql.continuous;

import io.millrace.system.Amounts;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.common.TopicPartition;

/** Keeps the records of open windows, and writes the windows that are complete. */
final class WindowStage implements Stage {
    /** With more open windows, or with one on disk, partitions that are ahead wait for the others. */
    private static final int READ_AHEAD_WINDOWS = 1_000;

    private static final long TRANSACTION_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final long CHECKPOINT_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final WindowRules rules;
    private final Evaluation evaluation;
    private final WindowEvaluator evaluator;
    private final Consumer<?, ?> consumer;
    private final Set<TopicPartition> partitions;
    private final EndProbe probe;
    private final TumblingWindows windows;
    private final NavigableMap<Long, WindowRecords> open = new TreeMap<>();
    private Map<Integer, QueryCheckpoint> written;
    private long writtenNanos = System.nanoTime();

    WindowStage(
            WindowRules rules,
            Evaluation evaluation,
            WindowEvaluator evaluator,
            ContinuousClients clients,
            Map<Integer, QueryCheckpoint> starts) {
        this.rules = rules;
        this.evaluation = evaluation;
        this.evaluator = evaluator;
        this.consumer = clients.consumer();
        this.partitions = consumer.assignment();
        this.probe = new EndProbe(clients.admin(), partitions);
        this.windows = new TumblingWindows(rules, starts);
        this.written = starts;
    }

    @Override
    public void add(ConsumerRecords<byte[], byte[]> records) {
        long nowMs = System.currentTimeMillis();
        records.forEach(entry -> add(entry, nowMs));
        records.nextOffsets().forEach((partition, next) -> windows.advance(partition.partition(), next.offset()));
        List<Integer> unreachable = probe.update(windows, nowMs);
        if (!unreachable.isEmpty()) {
            evaluation
                    .notices()
                    .add(
                            Notices.Kind.UNREACHABLE,
                            () -> "No leader answered for the partitions " + unreachable + ". Windows wait for them.");
        }
        while (open.values().stream().mapToLong(WindowRecords::heapBytes).sum() > HEAP_BYTES_MAX) {
            Collections.max(open.values(), Comparator.comparingLong(WindowRecords::heapBytes))
                    .spill();
        }
        limitReadAhead();
    }

    private void add(ConsumerRecord<byte[], byte[]> entry, long nowMs) {
        switch (windows.add(entry.partition(), entry.offset(), entry.timestamp(), nowMs)) {
            case ACCEPTED ->
                open.computeIfAbsent(
                                rules.startOf(entry.timestamp()),
                                _ -> new WindowRecords(entry.topic(), evaluation.temporaryDirectory()))
                        .add(entry);
            case LATE ->
                dropped(entry, "came after its window had closed. A longer --grace or --idle waits for such records.");
            case INVALID_TIME -> dropped(entry, "has no time, or is over an hour ahead. Check the producer's clock.");
            case REPLAYED -> {}
        }
    }

    private void dropped(ConsumerRecord<?, ?> entry, String reason) {
        evaluation
                .notices()
                .add(
                        Notices.Kind.DROPPED,
                        () -> "Late records of this group: " + windows.dropped() + ". Offset " + entry.offset()
                                + " of partition " + entry.partition() + " (" + Amounts.time(entry.timestamp()) + ") "
                                + reason);
    }

    private void limitReadAhead() {
        boolean isFull =
                open.size() > READ_AHEAD_WINDOWS || open.values().stream().anyMatch(WindowRecords::hasSpilled);
        consumer.resume(consumer.paused());
        if (isFull) {
            consumer.pause(partitions.stream()
                    .filter(partition -> windows.isAhead(partition.partition()))
                    .toList());
        }
    }

    @Override
    public boolean isDue() {
        return windows.nextComplete().isPresent()
                || (System.nanoTime() - writtenNanos > CHECKPOINT_NANOS
                        && !windows.checkpoints().equals(written));
    }

    /** The transaction begins with its first row. A large window is never computed within it, because it could time out. */
    @Override
    public Map<Integer, QueryCheckpoint> write(RowSink output) {
        long startNanos = System.nanoTime();
        boolean hasRoom = true;
        while (hasRoom && windows.nextComplete().isPresent()) {
            Map.Entry<Long, WindowRecords> oldest = open.pollFirstEntry();
            try (WindowRecords records = oldest.getValue()) {
                evaluator.run(records, oldest.getKey(), oldest.getKey() + rules.sizeMs(), output);
            }
            windows.closeOldest();
            hasRoom = System.nanoTime() - startNanos < TRANSACTION_NANOS
                    && !open.isEmpty()
                    && !open.firstEntry().getValue().hasSpilled();
        }
        limitReadAhead();
        written = windows.checkpoints();
        writtenNanos = System.nanoTime();
        return written;
    }

    @Override
    public void close() {
        open.values().forEach(WindowRecords::close);
    }
}
