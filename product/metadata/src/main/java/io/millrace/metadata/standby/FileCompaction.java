package io.millrace.metadata.standby;

import io.millrace.metadata.config.EffectiveConfig;
import io.millrace.metadata.config.StaticConfig;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The values in a broker's file that decide when it removes tombstones. The next start compares its file with them. */
public record FileCompaction(Map<String, String> values) {
    public static final FileCompaction NONE = new FileCompaction(Map.of());

    private static final Set<String> KEYS = Set.of("log.cleanup.policy", "log.cleaner.delete.retention.ms");

    public static FileCompaction of(StaticConfig file) {
        Map<String, String> values = new HashMap<>(file.values());
        values.keySet().retainAll(KEYS);
        return new FileCompaction(Map.copyOf(values));
    }

    /** Returns the configuration of a broker that has only these values in its file. */
    public EffectiveConfig config(int brokerId) {
        return new EffectiveConfig(brokerId, new StaticConfig(values, List.of()));
    }
}
