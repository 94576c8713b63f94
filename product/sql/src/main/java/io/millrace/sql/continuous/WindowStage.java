package io.millrace.sql.continuous;

import io.millrace.sql.QueryException;
import io.millrace.sql.spill.SpillFiles;
import io.millrace.system.Amounts;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.common.TopicPartition;

/** Keeps the records of open windows, and writes the windows that are complete. */
final class WindowStage implements Stage {
    /** With more open windows, or with one on disk, partitions that are ahead wait for the others. */
    private static final int READ_AHEAD_WINDOWS = 1_000;

    /** A larger window gets a transaction of its own, and more dead letters cause one. */
    private static final long LARGE_BYTES = HEAP_BYTES_MAX / 4;

    /** Windows wait for the rest of the stored records until they take this much, most of it in temporary files. */
    private static final long STORED_BYTES_MAX = 512 << 20;

    private static final long UPSTREAM_NOTICE_NANOS = TimeUnit.SECONDS.toNanos(30);
    private static final long TRANSACTION_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final long CHECKPOINT_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final WindowRules rules;
    private final Evaluation evaluation;
    private final WindowEvaluator evaluator;
    private final ContinuousClients clients;
    private final Set<TopicPartition> partitions;
    private final EndProbe probe;
    private final UpstreamProbe upstream;
    private final SpillFiles files;
    private final TumblingWindows windows;
    private final List<DeadLetter> late = new ArrayList<>();
    private final NavigableMap<Long, WindowRecords> open = new TreeMap<>();
    private Map<Integer, QueryCheckpoint> written;
    private long writtenNanos = System.nanoTime();
    private long unheldNanos = System.nanoTime();
    private long heapBytes;
    private long spilledBytes;
    private long lateBytes;

    WindowStage(
            WindowRules rules,
            Evaluation evaluation,
            WindowEvaluator evaluator,
            ContinuousClients clients,
            Map<Integer, QueryCheckpoint> starts) {
        this.rules = rules;
        this.evaluation = evaluation;
        this.evaluator = evaluator;
        this.clients = clients;
        this.partitions = clients.consumer().assignment();
        this.probe = new EndProbe(clients.admin(), partitions);
        this.upstream =
                new UpstreamProbe(clients.admin(), partitions.iterator().next().topic(), rules, evaluation.notices());
        this.files = new SpillFiles(evaluation.temporaryDirectory());
        this.windows = new TumblingWindows(rules, starts);
        this.written = starts;
        Map<Integer, Long> ends = new HashMap<>();
        clients.stableEnds(partitions).forEach((partition, end) -> ends.put(partition.partition(), end));
        windows.awaitStored(ends);
    }

    @Override
    public void add(ConsumerRecords<byte[], byte[]> records) {
        long nowMs = System.currentTimeMillis();
        if (!records.isEmpty()) {
            upstream.search(nowMs);
            windows.upstreamAt(upstream.completeUntil(windows.positions(), nowMs));
        }
        records.forEach(entry -> add(entry, nowMs));
        records.nextOffsets().forEach((partition, next) -> windows.advance(partition.partition(), next.offset()));
        followUpstream(nowMs);
        List<Integer> unreachable = probe.update(windows, nowMs);
        if (!unreachable.isEmpty()) {
            evaluation
                    .notices()
                    .add(
                            Notices.Kind.UNREACHABLE,
                            () -> "No leader answered for the partitions " + unreachable + ". Windows wait for them.");
        }
        if (heapBytes > HEAP_BYTES_MAX) {
            open.values().stream().filter(window -> window.heapBytes() > 0).forEach(WindowRecords::spill);
            spilledBytes += heapBytes;
            heapBytes = 0;
            if (spilledBytes > STORED_BYTES_MAX) {
                windows.awaitStored(Map.of());
            }
        }
        limitReadAhead();
    }

    private void followUpstream(long nowMs) {
        windows.upstreamAt(upstream.completeUntil(windows.positions(), nowMs));
        if (!windows.waitsForUpstream()) {
            unheldNanos = System.nanoTime();
        } else if (System.nanoTime() - unheldNanos > UPSTREAM_NOTICE_NANOS) {
            unheldNanos = System.nanoTime();
            String message = "Windows wait for the rows of the groups " + upstream.groups()
                    + ". If the query of one does not run, start it, or remove it with: millrace group delete GROUP";
            evaluation.notices().add(Notices.Kind.UPSTREAM, () -> message);
        }
    }

    private void add(ConsumerRecord<byte[], byte[]> entry, long nowMs) {
        switch (windows.add(entry.partition(), entry.offset(), entry.timestamp(), nowMs)) {
            case ACCEPTED -> {
                open.computeIfAbsent(rules.startOf(entry.timestamp()), _ -> new WindowRecords(entry.topic(), files))
                        .add(entry);
                heapBytes += Stage.heapBytes(entry);
            }
            case LATE ->
                dropped(
                        entry,
                        DeadLetter.Reason.LATE,
                        "came after its window had closed. A longer --grace or --idle waits for such records.");
            case INVALID_TIME ->
                dropped(
                        entry,
                        DeadLetter.Reason.INVALID_TIME,
                        "has no time, or is over an hour ahead. Check the producer's clock.");
            case REPLAYED -> {}
        }
    }

    private void dropped(ConsumerRecord<byte[], byte[]> entry, DeadLetter.Reason reason, String fact) {
        late.add(new DeadLetter(entry, new DeadLetter.Cause(reason, "The record " + fact)));
        lateBytes += Stage.heapBytes(entry);
        evaluation
                .notices()
                .add(
                        Notices.Kind.DROPPED,
                        () -> "Late records of this group: " + windows.dropped() + ". Offset " + entry.offset()
                                + " of partition " + entry.partition() + " (" + Amounts.time(entry.timestamp()) + ") "
                                + fact);
    }

    private void limitReadAhead() {
        boolean isFull = open.size() > READ_AHEAD_WINDOWS || spilledBytes > 0;
        var consumer = clients.consumer();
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
                || lateBytes > LARGE_BYTES
                || (System.nanoTime() - writtenNanos > CHECKPOINT_NANOS
                        && !windows.checkpoints().equals(written));
    }

    /** The transaction begins with its first row. A large window is never computed within it, because it could time out. */
    @Override
    public Map<Integer, QueryCheckpoint> write(RowSink output, Consumer<DeadLetter> deadLetters) {
        long startNanos = System.nanoTime();
        boolean hasRoom = true;
        for (int count = 0;
                hasRoom && windows.nextComplete().isPresent() && writeOldest(count == 0, output, deadLetters);
                count++) {
            WindowRecords records = open.pollFirstEntry().getValue();
            heapBytes -= records.heapBytes();
            spilledBytes -= records.spilledBytes();
            records.close();
            windows.closeOldest();
            unheldNanos = System.nanoTime();
            hasRoom = System.nanoTime() - startNanos < TRANSACTION_NANOS
                    && !open.isEmpty()
                    && open.firstEntry().getValue().spilledBytes() < LARGE_BYTES;
        }
        late.forEach(deadLetters);
        late.clear();
        lateBytes = 0;
        limitReadAhead();
        written = windows.checkpoints();
        writtenNanos = System.nanoTime();
        return written;
    }

    /** Returns false if the window fails after others. These are committed first, and the search for the failing records can take long. */
    private boolean writeOldest(boolean isFirst, RowSink output, Consumer<DeadLetter> deadLetters) {
        long startMs = open.firstKey();
        WindowRecords records = open.firstEntry().getValue();
        try {
            evaluator.run(records, startMs, startMs + rules.sizeMs(), output);
        } catch (QueryException e) {
            if (!isFirst && e.dependsOnRecords()) {
                return false;
            }
            if (!evaluation.makesDeadLetter(e)) {
                throw Evaluation.failedAt("the window from " + Amounts.time(startMs), e);
            }
            evaluator.runWithoutFailing(records, startMs, startMs + rules.sizeMs(), output, deadLetters);
        }
        return true;
    }

    @Override
    public void close() {
        open.values().forEach(WindowRecords::close);
    }
}
