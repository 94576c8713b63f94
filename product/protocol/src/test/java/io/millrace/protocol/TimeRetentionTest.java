package io.millrace.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TimeRetentionTest {
    @ParameterizedTest
    @CsvSource({
        "delete, 1000, 8999, true",
        "delete, 1000, 9000, false",
        "'compact,delete', 1000, 0, true",
        "compact, 1000, 0, false",
        "'', 1000, 0, false",
        "delete, -1, 0, false",
        "delete, 1000, -1, false"
    })
    void expiresOnlyRecordsThatTheTopicDeletesByAge(
            String policy, String retention, long timestampMs, boolean expired) {
        var config = Map.of("cleanup.policy", policy, "retention.ms", retention);

        assertThat(TimeRetention.of(config::get).hasExpired(timestampMs, 10_000))
                .isEqualTo(expired);
    }
}
