package io.millrace.storage;

import io.millrace.protocol.state.StateBudget;
import io.millrace.protocol.state.StateKind;
import io.millrace.storage.budget.SegmentBudget;
import io.millrace.storage.journal.JournalConfig;
import io.millrace.storage.producer.ProducerBudget;
import io.millrace.system.BrokerClock;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.apache.kafka.common.TopicIdPartition;

/**
 * The configuration of a log store.
 *
 * @param directories {@code log.dirs}. Missing ones are created
 * @param clock the time for append times, segment rolls and retention
 * @param configs returns the configuration of a log that is not open. Empty if its partition does not exist
 * @param retentionCheckIntervalMs {@code log.retention.check.interval.ms}
 * @param checkpointIntervalMs pause between two checkpoints, which limit what recovery reads
 * @param checkpointBytes a checkpoint includes a producer snapshot after this much was written to a log
 * @param producerIdExpirationMs {@code producer.id.expiration.ms}
 * @param producers limits the producers that the logs keep state of
 * @param segments limits the heap of segments
 * @param openFiles limits of open files
 * @param journal the configuration of each directory's journal
 * @param reserveBytes {@code log.dir.reserve.bytes}: with less free space on its volume, a directory rejects appends of clients.
 *     {@link #SHARE_OF_VOLUME} for 1 % of the volume, at most 1 GiB
 * @param preallocates {@code log.preallocate.busy.enable}
 * @param cleaner the configuration of log compaction
 */
public record LogStoreConfig(
        List<Path> directories,
        BrokerClock clock,
        Function<TopicIdPartition, Optional<LogConfig>> configs,
        long retentionCheckIntervalMs,
        long checkpointIntervalMs,
        int checkpointBytes,
        long producerIdExpirationMs,
        ProducerBudget producers,
        SegmentBudget segments,
        OpenFileLimits openFiles,
        JournalConfig journal,
        long reserveBytes,
        boolean preallocates,
        CleanerConfig cleaner) {
    /** The default of {@link #reserveBytes}. */
    public static final long SHARE_OF_VOLUME = -1;

    public LogStoreConfig {
        directories = List.copyOf(directories);
        if (directories.isEmpty()) {
            throw new IllegalArgumentException("log.dirs is empty: a broker needs at least one log directory");
        }
    }

    /** Returns a configuration with Kafka's defaults. */
    public static LogStoreConfig of(Path... directories) {
        return new LogStoreConfig(
                List.of(directories),
                BrokerClock.SYSTEM,
                log -> Optional.empty(),
                300_000,
                5_000,
                16 << 20,
                86_400_000,
                new ProducerBudget(StateBudget.unlimited(StateKind.PRODUCERS)),
                SegmentBudget.unlimited(),
                OpenFileLimits.DEFAULTS,
                JournalConfig.DEFAULTS,
                SHARE_OF_VOLUME,
                true,
                CleanerConfig.DEFAULTS);
    }

    public LogStoreConfig withConfigs(Function<TopicIdPartition, Optional<LogConfig>> ofLogs) {
        return with(clock, ofLogs, cleaner, producers, segments);
    }

    public LogStoreConfig withClock(BrokerClock source) {
        return with(source, configs, cleaner, producers, segments);
    }

    public LogStoreConfig withCleaner(CleanerConfig changed) {
        return with(clock, configs, changed, producers, segments);
    }

    public LogStoreConfig withProducerBudget(StateBudget budget) {
        return with(clock, configs, cleaner, new ProducerBudget(budget), segments);
    }

    public LogStoreConfig withSegmentBudget(StateBudget budget) {
        return with(clock, configs, cleaner, producers, new SegmentBudget(budget));
    }

    private LogStoreConfig with(
            BrokerClock source,
            Function<TopicIdPartition, Optional<LogConfig>> ofLogs,
            CleanerConfig cleaning,
            ProducerBudget budget,
            SegmentBudget segmentBudget) {
        return new LogStoreConfig(
                directories,
                source,
                ofLogs,
                retentionCheckIntervalMs,
                checkpointIntervalMs,
                checkpointBytes,
                producerIdExpirationMs,
                budget,
                segmentBudget,
                openFiles,
                journal,
                reserveBytes,
                preallocates,
                cleaning);
    }
}
