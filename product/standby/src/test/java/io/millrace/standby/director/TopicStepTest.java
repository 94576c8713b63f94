package io.millrace.standby.director;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.api.standby.DescribePrimaryCall.Source;
import io.millrace.metadata.standby.CopyMark;
import java.util.List;
import org.junit.jupiter.api.Test;

class TopicStepTest {
    private static final CopyMark HELD = CopyMark.NONE.as(CopyMark.Role.HELD);
    private static final Source UNRELATED = new Source("theirs", 2, 7, "", List.of());
    private static final Source PROMOTED = new Source("theirs", 3, 7, "ours", List.of(10L, 20L));

    private static TopicStep.Local local(CopyMark mark, boolean isCompacted, Long... ends) {
        return new TopicStep.Local("ours", mark, 3, isCompacted, List.of(ends));
    }

    private static TopicStep copyFrom(Long... offsets) {
        return new TopicStep.Mark(
                new CopyMark(CopyMark.Role.COPY, "theirs", 7, new CopyMark.Rewind(103, List.of(offsets), false)));
    }

    @Test
    void holdsAnEmptyTopicBeforeItCopiesIntoIt() {
        assertThat(TopicStep.of(local(CopyMark.NONE, false, 0L, 0L), UNRELATED, false))
                .isEqualTo(new TopicStep.Mark(HELD));
        assertThat(TopicStep.of(local(HELD, false, 0L, 0L), UNRELATED, false)).isEqualTo(copyFrom(0L, 0L));
    }

    @Test
    void neverTruncatesATopicThatThePrimaryWasNotCopiedFrom() {
        assertThat(TopicStep.of(local(CopyMark.NONE, false, 0L, 1L), UNRELATED, true))
                .asString()
                .contains("records of its own");
        assertThat(TopicStep.of(local(HELD, false, 0L, 1L), UNRELATED, true))
                .isEqualTo(new TopicStep.Mark(CopyMark.NONE));
    }

    @Test
    void truncatesAFormerPrimaryOnlyOnRequest() {
        assertThat(TopicStep.of(local(HELD, false, 10L, 20L), PROMOTED, false)).isEqualTo(copyFrom(10L, 20L));
        assertThat(TopicStep.of(local(HELD, false, 10L, 25L, 1L), PROMOTED, false))
                .asString()
                .contains("lacks: 6", "--rewind");
        assertThat(TopicStep.of(local(HELD, false, 8L, 25L, 1L), PROMOTED, true))
                .isEqualTo(copyFrom(8L, 20L, 0L));
    }

    @Test
    void copiesADivergedCompactedPartitionFromItsStart() {
        assertThat(TopicStep.of(local(HELD, true, 10L, 25L), PROMOTED, true)).isEqualTo(copyFrom(10L, 0L));
    }
}
