package io.millrace.coordinator.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.coordinator.group.share.ShareGroupConfig;
import io.millrace.coordinator.group.streams.StreamsGroupConfig;
import java.util.Map;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.coordinator.group.GroupCoordinatorConfig;
import org.junit.jupiter.api.Test;

class GroupConfigTest {
    @Test
    void hasKafkasDefaults() {
        GroupCoordinatorConfig kafka =
                new GroupCoordinatorConfig(new AbstractConfig(GroupCoordinatorConfig.CONFIG_DEF, Map.of()));
        GroupConfig config = GroupConfig.DEFAULTS;

        assertThat(config.offsetsTopicPartitions()).isEqualTo(kafka.offsetsTopicPartitions());
        assertThat(config.minSessionTimeoutMs()).isEqualTo(kafka.classicGroupMinSessionTimeoutMs());
        assertThat(config.maxSessionTimeoutMs()).isEqualTo(kafka.classicGroupMaxSessionTimeoutMs());
        assertThat(config.initialRebalanceDelayMs()).isEqualTo(kafka.classicGroupInitialRebalanceDelayMs());
        assertThat(config.maxSize()).isEqualTo(kafka.classicGroupMaxSize());
        assertThat(config.offsetMetadataMaxBytes()).isEqualTo(kafka.offsetMetadataMaxSize());
        assertThat(config.offsetsRetentionMs()).isEqualTo(kafka.offsetsRetentionMs());
        assertThat(config.retentionCheckIntervalMs()).isEqualTo(kafka.offsetsRetentionCheckIntervalMs());
    }

    @Test
    void namesTheKeyOfAnInvalidValue() {
        assertThatThrownBy(() -> new GroupConfig(
                        50,
                        6_000,
                        5_999,
                        3_000,
                        10,
                        10,
                        1,
                        1,
                        () -> 2_000,
                        1,
                        1,
                        ShareGroupConfig.DEFAULTS,
                        StreamsGroupConfig.DEFAULTS))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage("group.max.session.timeout.ms is 5999, must be at least 6000");
        assertThatThrownBy(() -> new GroupConfig(
                        50,
                        6_000,
                        6_000,
                        3_000,
                        0,
                        10,
                        1,
                        1,
                        () -> 2_000,
                        1,
                        1,
                        ShareGroupConfig.DEFAULTS,
                        StreamsGroupConfig.DEFAULTS))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage("group.max.size is 0, must be at least 1");
    }
}
