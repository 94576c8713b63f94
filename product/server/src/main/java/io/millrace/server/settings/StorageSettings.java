package io.millrace.server.settings;

import io.millrace.metadata.config.keys.BrokerConfigs;
import io.millrace.metadata.config.keys.BrokerVerifyKeys;
import io.millrace.metadata.config.keys.ConfigValues;
import io.millrace.storage.CheckConfig;
import io.millrace.storage.CleanerConfig;
import io.millrace.storage.LogConfig;
import io.millrace.storage.LogStoreConfig;
import io.millrace.storage.OpenFileLimits;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.apache.kafka.common.TopicIdPartition;

/** Settings of the log store and of the log cleaner. */
public final class StorageSettings {
    private StorageSettings() {}

    /** @param logConfigs finds the configuration of a log; empty if its topic does not exist */
    public static LogStoreConfig logStore(
            ConfigValues values,
            List<Path> directories,
            Function<TopicIdPartition, Optional<LogConfig>> logConfigs,
            OpenFileLimits openFiles) {
        LogStoreConfig defaults = LogStoreConfig.of(directories.getFirst());
        return new LogStoreConfig(
                directories,
                defaults.clock(),
                logConfigs,
                values.longValue(BrokerConfigs.LOG_RETENTION_CHECK_INTERVAL_MS),
                defaults.checkpointIntervalMs(),
                defaults.checkpointBytes(),
                values.longValue(BrokerConfigs.PRODUCER_ID_EXPIRATION_MS),
                defaults.producers(),
                defaults.segments(),
                openFiles,
                defaults.journal(),
                values.longValue(BrokerConfigs.LOG_DIR_RESERVE_BYTES),
                values.bool(BrokerConfigs.LOG_PREALLOCATE_BUSY_ENABLE),
                cleaner(values));
    }

    public static CleanerConfig cleaner(ConfigValues values) {
        return new CleanerConfig(
                values.bool(BrokerConfigs.LOG_CLEANER_ENABLE) ? values.intValue(BrokerConfigs.LOG_CLEANER_THREADS) : 0,
                values.doubleValue(BrokerConfigs.LOG_CLEANER_IO_MAX_BYTES_PER_SECOND),
                Math.min(
                        values.longValue(BrokerConfigs.LOG_CLEANER_DEDUPE_BUFFER_SIZE),
                        Runtime.getRuntime().maxMemory() / 4),
                values.doubleValue(BrokerConfigs.LOG_CLEANER_IO_BUFFER_LOAD_FACTOR),
                Math.max(1, values.longValue(BrokerConfigs.LOG_CLEANER_BACKOFF_MS)));
    }

    public static CheckConfig check(ConfigValues values) {
        return new CheckConfig(
                values.longValue(BrokerVerifyKeys.INTERVAL_MS), values.longValue(BrokerVerifyKeys.BYTES_PER_SECOND));
    }
}
