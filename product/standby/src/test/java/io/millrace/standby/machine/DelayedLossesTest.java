package io.millrace.standby.machine;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.config.EffectiveConfig;
import io.millrace.metadata.config.StaticConfig;
import io.millrace.metadata.standby.CopyDelays;
import io.millrace.migration.cluster.TopicDefinition;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

class DelayedLossesTest {
    private static final long DELAY_MS = 1_000;
    private static final TopicPartition FIRST = new TopicPartition("t", 0);

    private static DelayedLosses.Result compare(Map<String, String> wanted, long start, CopyDelays before, long nowMs) {
        return new DelayedLosses(DELAY_MS, nowMs)
                .of(
                        new TopicDefinition("t", Uuid.ONE_UUID, 1, wanted, Map.of()),
                        new EffectiveConfig(0, StaticConfig.EMPTY)
                                .topicValues(ClusterImage.EMPTY, Map.of("retention.ms", "100")),
                        new DelayedLosses.Starts(Map.of(FIRST, 0L), Map.of(FIRST, start)),
                        before);
    }

    @Test
    void appliesALongerRetentionAtOnce() {
        DelayedLosses.Result result = compare(Map.of("retention.ms", "-1"), 0, CopyDelays.NONE, 0);
        assertThat(result.topic().own()).containsEntry("retention.ms", "-1");
        assertThat(result.delays()).isEqualTo(CopyDelays.NONE);
    }

    @Test
    void delaysEachShorterRetentionFromItsOwnStart() {
        CopyDelays first =
                compare(Map.of("retention.ms", "50"), 0, CopyDelays.NONE, 0).delays();
        assertThat(compare(Map.of("retention.ms", "50"), 0, first, DELAY_MS - 1)
                        .topic()
                        .own())
                .containsEntry("retention.ms", "100");
        assertThat(compare(Map.of("retention.ms", "50"), 0, first, DELAY_MS)
                        .topic()
                        .own())
                .containsEntry("retention.ms", "50");
        assertThat(compare(Map.of("retention.ms", "1"), 0, first, DELAY_MS)
                        .topic()
                        .own())
                .containsEntry("retention.ms", "100");
    }

    @Test
    void keepsOnlyTheCleanupPoliciesThatTheOldAndTheNewValueShare() {
        assertThat(compare(Map.of("cleanup.policy", "compact"), 0, CopyDelays.NONE, 0)
                        .topic()
                        .own())
                .containsEntry("cleanup.policy", "");
        assertThat(compare(Map.of("cleanup.policy", "compact,delete"), 0, CopyDelays.NONE, 0)
                        .topic()
                        .own())
                .containsEntry("cleanup.policy", "delete");
    }

    @Test
    void purgesUpToTheStartThatThePrimaryHadBeforeTheDelay() {
        CopyDelays first = compare(Map.of(), 3, CopyDelays.NONE, 0).delays();
        assertThat(compare(Map.of(), 8, first, DELAY_MS - 1).purges()).isEmpty();
        assertThat(compare(Map.of(), 8, first, DELAY_MS).purges()).containsExactly(Map.entry(FIRST, 3L));
    }
}
