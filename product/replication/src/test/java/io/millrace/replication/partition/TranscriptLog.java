package io.millrace.replication.partition;

import io.millrace.storage.LogConfig;
import io.millrace.storage.LogDamage;
import io.millrace.storage.LogPosition;
import io.millrace.storage.LogView;
import io.millrace.storage.PartitionLog.EpochEnd;
import io.millrace.storage.Tiering;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The log of a {@link Transcript}. It has nothing but the leader epoch of each record. */
final class TranscriptLog implements LogView {
    private final List<Integer> epochs = new ArrayList<>();
    private LogConfig config = LogConfig.DEFAULTS;
    long startOffset;
    long committed;
    long lostEnd = -1;

    /** @param records one digit for each record: its leader epoch */
    TranscriptLog(String records) {
        records.chars().forEach(digit -> epochs.add(Character.digit(digit, 10)));
    }

    void append(int records, int leaderEpoch) {
        for (int i = 0; i < records; i++) {
            epochs.add(leaderEpoch);
        }
    }

    /** Truncates the log, or extends it with records of its last epoch. */
    void endAt(long offset) {
        append((int) offset - epochs.size(), latestEpoch().orElse(0));
        epochs.subList((int) offset, epochs.size()).clear();
        committed = Math.min(committed, offset);
    }

    void remoteEnd(long offset) {
        config = config.with(new Tiering(true, -1, -1, new Tiering.RemoteRange(0, offset, -1)));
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
        return startOffset;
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
        return epochAt(epochs.size() - 1L);
    }

    @Override
    public Optional<Integer> epochAt(long offset) {
        return offset >= 0 && offset < epochs.size() ? Optional.of(epochs.get((int) offset)) : Optional.empty();
    }

    @Override
    public Optional<EpochEnd> endOf(int leaderEpoch, int currentLeaderEpoch) {
        long end = epochs.stream().filter(epoch -> epoch <= leaderEpoch).count();
        return Optional.of(new EpochEnd(epochAt(end - 1).orElse(leaderEpoch), end));
    }
}
