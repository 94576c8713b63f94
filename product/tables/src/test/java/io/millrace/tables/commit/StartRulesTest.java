package io.millrace.tables.commit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.tables.commit.TableProgress.Mark;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class StartRulesTest {
    private static final Mark MARK = new Mark(10, 8, 77);
    private static final TableProgress TABLE = new TableProgress("primary", "id", Map.of(0, MARK), 3);
    private static final Map<Integer, Mark> SAME = Map.of(0, new Mark(9, 8, 77));

    private static StartRules topic(String cluster, String id, long start, long end, Map<Integer, Mark> found) {
        return new StartRules("t", cluster, id, false, Map.of(0, start), Map.of(0, end), found);
    }

    @Test
    void continuesAlsoIfRetentionHasDeletedAllThatTheTableHas() {
        assertThat(topic("primary", "id", 0, 20, SAME).resume(TABLE, false)).isEqualTo(TABLE);
        assertThat(topic("primary", "id", 10, 10, Map.of()).resume(TABLE, false))
                .isEqualTo(TABLE);
    }

    @Test
    void continuesIfCompactionHasRemovedTheLastRecord() {
        assertThat(new StartRules("t", "primary", "id", true, Map.of(0, 0L), Map.of(0, 20L), Map.of())
                        .resume(TABLE, false))
                .isEqualTo(TABLE);
    }

    @Test
    void stopsAtARecordAmongTheOffsetsOfAbortedOnesThatTheTableHasPassed() {
        var passed = new TableProgress("primary", "id", Map.of(0, Mark.at(10)), 0);
        assertThatThrownBy(() -> topic("primary", "id", 0, 20, SAME).resume(passed, false))
                .hasMessageContaining("has lost those last records");
        assertThat(topic("primary", "id", 0, 20, Map.of()).resume(passed, false))
                .isEqualTo(passed);
    }

    @Test
    void readsANewPartitionFromItsFirstOffset() {
        var rules = new StartRules("t", "primary", "id", false, Map.of(0, 0L, 1, 0L), Map.of(0, 20L, 1, 5L), SAME);
        assertThat(rules.resume(TABLE, false).marks()).containsEntry(1, Mark.at(0));
    }

    @Test
    void stopsAtDeletedRecordsUntilTheUserAcceptsTheLoss() {
        StartRules rules = topic("primary", "id", 15, 20, Map.of());
        assertThatThrownBy(() -> rules.resume(TABLE, false)).hasMessageContaining("Offsets 10 to 14 of t-0");
        assertThat(rules.resume(TABLE, true).marks()).containsEntry(0, Mark.at(15));
        assertThat(rules.resume(TableProgress.NONE, false).marks()).isEmpty();
    }

    @Test
    void tableOfAnEmptyTopicNoticesThatItsFirstRecordsAreGone() {
        TableProgress empty = topic("primary", "id", 0, 0, Map.of()).resume(TableProgress.NONE, false);
        assertThatThrownBy(() -> topic("primary", "id", 5, 9, Map.of()).resume(empty, false))
                .hasMessageContaining("Offsets 0 to 4 of t-0");
        assertThat(topic("primary", "id", 0, 9, Map.of()).resume(empty, false)).isEqualTo(empty);
        assertThat(topic("primary", "new", 0, 9, Map.of()).resume(empty, false).topicId())
                .isEqualTo("new");
    }

    @Test
    void stopsAtARecreatedTopicEvenWithTheSameRecords() {
        StartRules rules = topic("primary", "new", 0, 20, SAME);
        assertThatThrownBy(() -> rules.resume(TABLE, false)).hasMessageContaining("created again");
        assertThat(rules.resume(TABLE, true).marks()).isEmpty();
    }

    @Test
    void continuesInAnotherClusterOnlyWithTheSameRecords() {
        assertThat(topic("standby", "copy", 0, 20, SAME).resume(TABLE, false))
                .isEqualTo(new TableProgress("standby", "copy", TABLE.marks(), 3));
        assertThatThrownBy(() -> topic("other", "copy", 0, 20, Map.of(0, new Mark(9, 8, 1)))
                        .resume(TABLE, false))
                .hasMessageContaining("another cluster");
    }

    @Test
    void stopsIfTheTopicHasLostRecordsOfTheTable() {
        for (StartRules rules : List.of(
                topic("standby", "id", 0, 7, Map.of()),
                topic("standby", "id", 0, 20, Map.of(0, new Mark(9, 8, 1))),
                topic("primary", "id", 0, 20, Map.of()))) {
            assertThatThrownBy(() -> rules.resume(TABLE, true)).hasMessageContaining("has lost those last records");
        }
    }
}
