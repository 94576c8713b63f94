package io.millrace.teams;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.team.TeamLimits;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class StoredBytesTest {
    private static final List<TeamLimits> TEAMS = List.of(TeamLimits.of("a.", Map.of(TeamLimits.STORED_BYTES, 100.0)));

    private final StoredBytes stored = new StoredBytes();
    private final Map<String, Long> bytes = new HashMap<>(Map.of("a.idle", 10L, "dlq.a.active", 1L, "b.other", 7L));
    private final List<String> measured = new ArrayList<>();

    /** Each topic has 5,000 partitions, so all are due every 20 seconds. */
    private Map<String, Long> count(long nowMs) {
        measured.clear();
        return stored.count(
                TEAMS,
                bytes::keySet,
                topic -> {
                    measured.add(topic);
                    return new StoredBytes.Size(bytes.getOrDefault(topic, 0L), 5_000);
                },
                nowMs);
    }

    @Test
    void measuresIdleTopicsOnlyAtAFixedRate() {
        assertThat(count(0)).isEqualTo(Map.of("a.", 11L));

        bytes.putAll(Map.of("a.idle", 0L, "dlq.a.active", 3L));
        stored.changed("dlq.a.active");
        stored.changed("b.other");
        assertThat(count(2_000)).isEqualTo(Map.of("a.", 13L));
        assertThat(measured).containsExactly("dlq.a.active");

        assertThat(count(4_000)).isEqualTo(Map.of("a.", 13L));
        assertThat(measured).isEmpty();
        assertThat(count(20_000)).isEqualTo(Map.of("a.", 3L));
    }

    @Test
    void forgetsADeletedTopicAtOnce() {
        count(0);

        bytes.remove("a.idle");
        stored.topicsChanged();

        assertThat(count(1)).isEqualTo(Map.of("a.", 1L));
    }
}
