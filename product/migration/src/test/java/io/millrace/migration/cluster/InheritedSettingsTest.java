package io.millrace.migration.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.junit.jupiter.api.Test;

class InheritedSettingsTest {
    private static final String DIFFERENCE = "message.timestamp.difference.max.ms";
    private static final String BEFORE = "message.timestamp.before.max.ms";
    private static final String AFTER = "message.timestamp.after.max.ms";
    private static final String NO_LIMIT = Long.toString(Long.MAX_VALUE);

    @Test
    void leavesOutOnlyTheMinimumThatNobodyHasSet() {
        assertThat(ConfigEntry.ConfigSource.values())
                .filteredOn(source -> InheritedSettings.followsReplicas(new ConfigEntry(
                        "min.insync.replicas", "2", source, false, false, List.of(), ConfigEntry.ConfigType.INT, "")))
                .containsExactly(ConfigEntry.ConfigSource.DEFAULT_CONFIG);
    }

    @Test
    void derivesTheTimestampLimitsOfOlderBrokers() {
        assertThat(InheritedSettings.of(Map.of(), Map.of("flush.ms", "1", "redpanda.remote.read", "false")))
                .isEqualTo(Map.of(BEFORE, NO_LIMIT, AFTER, NO_LIMIT));
        assertThat(InheritedSettings.of(Map.of(DIFFERENCE, "5"), Map.of(BEFORE, NO_LIMIT, AFTER, "7")))
                .isEqualTo(Map.of(BEFORE, "5", AFTER, "7"));
        assertThat(InheritedSettings.of(Map.of(AFTER, "7"), Map.of(DIFFERENCE, "5")))
                .isEqualTo(Map.of(BEFORE, "5"));
    }

    @Test
    void neverLowersTheMinimumOfInSyncReplicas() {
        assertThat(InheritedSettings.yieldsToTarget("min.insync.replicas", "1", "2"))
                .isTrue();
        assertThat(InheritedSettings.yieldsToTarget("min.insync.replicas", "2", "1"))
                .isFalse();
    }
}
