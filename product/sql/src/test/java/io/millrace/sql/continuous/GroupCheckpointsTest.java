package io.millrace.sql.continuous;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

class GroupCheckpointsTest {
    private static final WindowRules MINUTES = new WindowRules(60_000, 0, 1, 0);
    private static final Pipeline COUNT = new Pipeline("logs", "counts", "g", "query", MINUTES, null);
    private static final QueryCheckpoint STATE = new QueryCheckpoint(7, 130_000, 120_000, 9, 2);

    private final Map<TopicPartition, OffsetAndMetadata> committed = ofCheckedQuery();

    private static Map<TopicPartition, OffsetAndMetadata> ofCheckedQuery() {
        var group = new GroupCheckpoints(COUNT, Map.of());
        group.markQueryChecked();
        return group.encode(Map.of(0, STATE));
    }

    @Test
    void restoresStateForChangedQueryButNotAfterReset() {
        var group = new GroupCheckpoints(new Pipeline("logs", "counts", "g", "corrected", MINUTES, null), committed);
        OffsetAndMetadata offset = committed.values().iterator().next();
        assertThat(group.queryChanged()).isTrue();
        assertThat(group.decode(offset)).isEqualTo(STATE);
        assertThat(group.decode(new OffsetAndMetadata(7))).isEqualTo(QueryCheckpoint.at(7));
        assertThat(group.decode(new OffsetAndMetadata(0, offset.metadata()))).isEqualTo(QueryCheckpoint.at(0));
        assertThat(group.decode(new OffsetAndMetadata(8, offset.metadata())))
                .as("moved past deleted records")
                .isEqualTo(new QueryCheckpoint(8, 130_000, 120_000, 9, 2));
    }

    @Test
    void refusesGroupOfAnotherInputOutputOrWindow() {
        Map.of(
                        "reads the topic 'logs'",
                        new Pipeline("other", "counts", "g", "query", MINUTES, null),
                        "writes into 'counts'",
                        new Pipeline("logs", "other", "g", "query", MINUTES, null),
                        "--window 60s",
                        new Pipeline("logs", "counts", "g", "query", null, null))
                .forEach((reason, other) -> assertThatThrownBy(() -> new GroupCheckpoints(other, committed))
                        .hasMessageContaining(reason));
    }
}
