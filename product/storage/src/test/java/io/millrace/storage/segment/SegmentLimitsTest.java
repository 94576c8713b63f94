package io.millrace.storage.segment;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.storage.LogConfig;
import io.millrace.storage.LogConfig.Cleanup;
import io.millrace.storage.TestConfigs;
import io.millrace.storage.Tiering;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SegmentLimitsTest {
    @ParameterizedTest
    @CsvSource({"-1, 1073741824", "0, 1048576", "10485760, 2621440", "100000000000, 1073741824"})
    void defaultSizeFollowsRetentionBytes(long retentionBytes, int segmentBytes) {
        assertThat(SegmentLimits.bytes(TestConfigs.cleanup(Cleanup.DELETE, -1, retentionBytes)))
                .isEqualTo(segmentBytes);
    }

    @ParameterizedTest
    @CsvSource({"PT-0.001S, P7D", "PT1S, PT1H", "P1D, P1D", "P30D, P7D"})
    void defaultAgeFollowsRetentionMs(Duration retention, Duration age) {
        assertThat(SegmentLimits.ageMs(TestConfigs.cleanup(Cleanup.DELETE, retention.toMillis(), -1)))
                .isEqualTo(age.toMillis());
    }

    @Test
    void keepsAChosenSizeAndAge() {
        LogConfig chosen = TestConfigs.retention(500 << 20, 1_000, 1_000);

        assertThat(SegmentLimits.bytes(chosen)).isEqualTo(500 << 20);
        assertThat(SegmentLimits.ageMs(chosen)).isEqualTo(chosen.segmentMs());
    }

    @Test
    void ignoresTheRetentionOfALogThatIsOnlyCompacted() {
        LogConfig compacted = TestConfigs.cleanup(Cleanup.COMPACT, 1_000, 1_000);

        assertThat(SegmentLimits.bytes(compacted)).isEqualTo(compacted.segmentBytes());
        assertThat(SegmentLimits.ageMs(compacted)).isEqualTo(compacted.segmentMs());
    }

    @Test
    void makesNoTinyObjectsOfATieredLog() {
        assertThat(SegmentLimits.bytes(LogConfig.DEFAULTS.with(Tiering.withLocalRetention(-1, 0))))
                .isEqualTo(64 << 20);
    }
}
