package io.millrace.storage.damage;

import io.millrace.protocol.KeptTopicName;
import io.millrace.protocol.UnknownTopicName;
import io.millrace.storage.CheckProgress;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.apache.kafka.common.TopicIdPartition;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Checks logs on the disk one after the other, always in the same order. One thread at a time takes steps, any thread reads the progress. */
final class CheckPass {
    static final Comparator<TopicIdPartition> ORDER =
            Comparator.comparing(TopicIdPartition::topicId).thenComparingInt(TopicIdPartition::partition);

    private static final Logger LOG = LoggerFactory.getLogger(CheckPass.class);

    private final CheckContext context;
    private final List<TopicIdPartition> logs;
    private final @Nullable UnreadableBatches unreadable;
    private long fromOffset;
    private @Nullable LogScan scan;

    /** The progress without the present log. */
    private CheckProgress before;

    private volatile CheckProgress progress;

    /**
     * @param from the place at which an earlier pass was interrupted
     * @param unreadable null if the pass decompresses nothing
     */
    CheckPass(
            CheckContext context,
            Predicate<TopicIdPartition> included,
            @Nullable LogPlace from,
            @Nullable UnreadableBatches unreadable) {
        this.unreadable = unreadable;
        this.context = context;
        this.logs = context.directories().all().stream()
                .flatMap(directory -> directory.volume().assigned().values().stream())
                .filter(log -> !KeptTopicName.matches(log.topic()) && !UnknownTopicName.matches(log.topic()))
                .filter(included.and(log -> from == null || ORDER.compare(log, from.log()) >= 0))
                .distinct()
                .sorted(ORDER)
                .toList();
        this.fromOffset = from != null && logs.contains(from.log()) ? from.offset() : 0;
        this.before = new CheckProgress(logs.size(), 0, 0, 0, 0, 0, "", 0, List.of());
        this.progress = before;
    }

    CheckProgress progress() {
        return progress;
    }

    boolean canStep() {
        return !progress.isFinished() && (scan == null || !scan.isWaiting());
    }

    /** Returns the place that the pass has reached. It must not be finished. */
    LogPlace place() {
        return new LogPlace(logs.get(before.finishedLogs()), scan == null ? fromOffset : scan.nextOffset());
    }

    /** Takes a step, and returns its cost in bytes. */
    long step() {
        TopicIdPartition log = logs.get(before.finishedLogs());
        LogScan present = scan == null
                ? new LogScan(context, log, fromOffset, Long.MAX_VALUE, ScanReads.UNCACHED, false, unreadable)
                : scan;
        long cost = present.step();
        Optional<String> failure = present.failure().map(reason -> log.topicPartition() + ": " + reason);
        failure.ifPresent(text -> LOG.info("Cannot check the log of {}", text));
        progress = new CheckProgress(
                logs.size(),
                before.finishedLogs() + (present.isFinished() ? 1 : 0),
                before.bytes() + present.bytes(),
                before.damagedRanges() + present.damagedRanges(),
                before.rebuiltIndexes() + present.rebuiltIndexes(),
                before.failedLogs() + (failure.isPresent() ? 1 : 0),
                before.failedLogs() > 0 ? before.firstFailure() : failure.orElse(""),
                unreadable == null ? 0 : unreadable.ranges(),
                unreadable == null ? List.of() : unreadable.listed());
        scan = present.isFinished() ? null : present;
        if (present.isFinished()) {
            before = progress;
            fromOffset = 0;
        }
        return cost;
    }

    /** Closes the files of a pass that takes no more steps. */
    void close() {
        if (scan != null) {
            scan.end(null);
        }
    }
}
