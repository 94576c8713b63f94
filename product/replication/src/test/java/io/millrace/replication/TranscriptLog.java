package io.millrace.replication;

import io.millrace.storage.LogConfig;
import io.millrace.storage.LogDamage;
import io.millrace.storage.LogPosition;
import io.millrace.storage.LogView;
import io.millrace.storage.PartitionLog.EpochEnd;
import io.millrace.storage.Tiering;
import io.millrace.system.transcript.TranscriptLine;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.apache.kafka.common.record.TimestampType;

/** The log in a transcript. It has nothing but the leader epoch of each record. */
public final class TranscriptLog implements LogView {
    private static final int NO_RECORD = -1;

    private final List<Integer> epochs = new ArrayList<>();
    private LogConfig config = LogConfig.DEFAULTS;
    public long startOffset;
    public long evictedEnd;
    public long committed;
    public long lostEnd = -1;

    /** Reads the options that describe a log. In {@code log=}, each digit is the leader epoch of a record, and a hyphen an offset without one. */
    public static TranscriptLog of(TranscriptLine line) {
        TranscriptLog log = new TranscriptLog();
        line.text("log", "").chars().forEach(digit -> log.epochs.add(Character.digit(digit, 10)));
        log.startOffset = line.number("start", 0);
        log.evictedEnd = line.number("local-start", 0);
        log.committed = line.number("committed", 0);
        log.lostEnd = line.number("lost-end", -1);
        var remote = new Tiering.RemoteRange(
                line.number("remote-start", 0), line.number("remote-end", 0), line.number("remote-epoch", -1));
        log.config = new LogConfig(
                LogConfig.Durability.DISK,
                line.flag("compacted", false) ? LogConfig.Cleanup.COMPACT : LogConfig.Cleanup.DELETE,
                1 << 20,
                60_000,
                0,
                1 << 20,
                4096,
                -1,
                -1,
                0,
                1 << 20,
                TimestampType.CREATE_TIME,
                new Tiering(true, -1, -1, remote));
        return log;
    }

    public void append(int records, int leaderEpoch) {
        for (int i = 0; i < records; i++) {
            epochs.add(leaderEpoch);
        }
    }

    /** Leaves a gap up to an offset. */
    public void skipTo(long offset) {
        append((int) offset - epochs.size(), NO_RECORD);
    }

    /** Truncates the log, or extends it with records of its last epoch. */
    public void endAt(long offset) {
        append((int) offset - epochs.size(), latestEpoch().orElse(0));
        epochs.subList((int) offset, epochs.size()).clear();
        committed = Math.min(committed, offset);
    }

    public void restartAt(long offset) {
        epochs.clear();
        skipTo(offset);
        startOffset = offset;
        evictedEnd = offset;
        committed = offset;
    }

    @Override
    public LogConfig config() {
        return config;
    }

    @Override
    public long logStartOffset() {
        return startOffset;
    }

    @Override
    public long localStartOffset() {
        return Math.max(startOffset, evictedEnd);
    }

    @Override
    public long deletedOffset() {
        return startOffset;
    }

    @Override
    public LogPosition end() {
        return new LogPosition(epochs.size(), 0, epochs.size());
    }

    @Override
    public long committed() {
        return committed;
    }

    @Override
    public long lostEndOffset() {
        return lostEnd > epochs.size() ? lostEnd : -1;
    }

    @Override
    public List<LogDamage> damage() {
        return List.of();
    }

    @Override
    public Optional<Integer> latestEpoch() {
        return epochs.reversed().stream().filter(epoch -> epoch != NO_RECORD).findFirst();
    }

    @Override
    public Optional<Integer> epochAt(long offset) {
        return offset >= 0 && offset < epochs.size()
                ? Optional.of(epochs.get((int) offset)).filter(epoch -> epoch != NO_RECORD)
                : Optional.empty();
    }

    @Override
    public Optional<EpochEnd> endOf(int leaderEpoch, int currentLeaderEpoch) {
        List<Integer> before =
                epochs.stream().takeWhile(epoch -> epoch <= leaderEpoch).toList();
        int last = before.stream().reduce(NO_RECORD, Math::max);
        return latestEpoch().map(_ -> new EpochEnd(last == NO_RECORD ? leaderEpoch : last, before.size()));
    }

    @Override
    public String toString() {
        return epochs.stream()
                        .map(epoch -> epoch == NO_RECORD ? "-" : epoch.toString())
                        .collect(Collectors.joining("", "log=", ""))
                + (startOffset > 0 ? " start=" + startOffset : "");
    }
}
