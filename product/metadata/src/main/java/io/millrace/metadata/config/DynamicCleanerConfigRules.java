package io.millrace.metadata.config;

import io.millrace.metadata.config.keys.BrokerConfigs;
import io.millrace.metadata.config.keys.ConfigValues;
import java.util.Map;
import org.apache.kafka.common.errors.InvalidRequestException;

/** Checks changes to log compaction on a running broker, with the limits of Apache Kafka. */
final class DynamicCleanerConfigRules {
    private static final long MIN_BUFFER_BYTES_PER_THREAD = 1 << 20;

    private DynamicCleanerConfigRules() {}

    /**
     * @param current values before the change
     * @param set new values, each of which is valid on its own
     * @throws InvalidRequestException if the number of threads changes too much, or the buffer is too small for them
     */
    static void check(ConfigValues current, Map<String, String> set) {
        String threadsText = set.get(BrokerConfigs.LOG_CLEANER_THREADS);
        String bufferText = set.get(BrokerConfigs.LOG_CLEANER_DEDUPE_BUFFER_SIZE);
        if (threadsText == null && bufferText == null) {
            return;
        }
        int currentThreads = current.intValue(BrokerConfigs.LOG_CLEANER_THREADS);
        int threads = threadsText == null ? currentThreads : Integer.parseInt(threadsText.strip());
        long bufferBytes = bufferText == null
                ? current.longValue(BrokerConfigs.LOG_CLEANER_DEDUPE_BUFFER_SIZE)
                : Long.parseLong(bufferText.strip());
        if (threadsText != null) {
            checkThreads(currentThreads, threads);
        }
        if (bufferBytes < MIN_BUFFER_BYTES_PER_THREAD * threads) {
            throw new InvalidRequestException(BrokerConfigs.LOG_CLEANER_DEDUPE_BUFFER_SIZE
                    + " must be at least 1MB per cleaner thread. " + bufferBytes + " is too small for "
                    + BrokerConfigs.LOG_CLEANER_THREADS + "=" + threads + ": set it to at least "
                    + MIN_BUFFER_BYTES_PER_THREAD * threads);
        }
    }

    private static void checkThreads(int current, int next) {
        int min = Math.max(1, current / 2);
        int max = Math.max(1, current * 2);
        if (next < min || next > max) {
            throw new InvalidRequestException("Log cleaner threads cannot be "
                    + (next > max ? "increased to more than double" : "reduced to less than half")
                    + " the current value "
                    + current + ": set " + BrokerConfigs.LOG_CLEANER_THREADS + " to a value between " + min + " and "
                    + max);
        }
    }
}
