package io.millrace.standby.machine;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.api.standby.DescribePrimaryCall;
import io.millrace.metadata.standby.CopyMark;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class TopicStepTest {
    private static final CopyMark HELD = CopyMark.NONE.as(CopyMark.Role.HELD);
    private static final Optional<DescribePrimaryCall.Source> PROMOTED =
            Optional.of(new DescribePrimaryCall.Source("theirs", 1, 100_000, "ours", List.of(5L)));
    private static final Optional<DescribePrimaryCall.Source> UNRELATED =
            Optional.of(new DescribePrimaryCall.Source("theirs", 1, 0, "", List.of()));

    private static TopicStep.Local local(
            CopyMark mark, long end, boolean isCompacted, long uploaded, boolean isSelected) {
        return new TopicStep.Local(
                "ours",
                mark,
                3,
                isCompacted ? TopicStep.Compaction.BOTH : TopicStep.Compaction.NONE,
                List.of(end),
                List.of(uploaded),
                isSelected,
                false);
    }

    private static TopicStep copyFrom(long offset, boolean isIncomplete) {
        return new TopicStep.Copy(
                new CopyMark(CopyMark.Role.COPY, "theirs", 100_000, new CopyMark.Rewind(103, List.of(offset), false)),
                isIncomplete);
    }

    @Test
    void holdsAnEmptyTopicAndAFormerPrimaryButNotATopicWithRecordsOfItsOwn() {
        var hold = new TopicStep.Remark(CopyMark.Role.HELD);
        assertThat(TopicStep.of(local(CopyMark.NONE, 0, false, 0, true), UNRELATED, false))
                .isEqualTo(hold);
        assertThat(TopicStep.of(local(CopyMark.NONE, 9, false, 0, true), PROMOTED, false))
                .isEqualTo(hold);
        assertThat(TopicStep.of(local(CopyMark.NONE, 1, false, 0, true), UNRELATED, true)
                        .toString())
                .contains("records of its own");
    }

    @Test
    void doesNotRewindAWritableDeadLetterTopicOutsideThePatterns() {
        assertThat(TopicStep.of(local(CopyMark.NONE, 9, false, 0, false), PROMOTED, true)
                        .toString())
                .contains("records of its own");
        assertThat(TopicStep.of(local(CopyMark.NONE, 5, false, 0, false), PROMOTED, true))
                .isEqualTo(new TopicStep.Remark(CopyMark.Role.HELD));
    }

    @Test
    void truncatesOnlyWithARewind() {
        assertThat(TopicStep.of(local(HELD, 5, false, 0, true), PROMOTED, false))
                .isEqualTo(copyFrom(5, false));
        assertThat(TopicStep.of(local(HELD, 9, false, 0, true), PROMOTED, false).toString())
                .contains("primary lacks: 4", "--rewind");
        assertThat(TopicStep.of(local(HELD, 9, false, 5, true), PROMOTED, true)).isEqualTo(copyFrom(5, false));
    }

    @Test
    void copiesADivergedCompactedTopicFromItsStart() {
        assertThat(TopicStep.of(local(HELD, 5, true, 0, true), PROMOTED, true)).isEqualTo(copyFrom(5, false));
        assertThat(TopicStep.of(local(HELD, 6, true, 0, true), PROMOTED, true)).isEqualTo(copyFrom(0, true));
    }

    @Test
    void copiesATopicAgainThatOnlyThisClusterHasCompacted() {
        var local = new TopicStep.Local(
                "ours", HELD, 3, TopicStep.Compaction.ONLY_HERE, List.of(5L), List.of(0L), true, false);
        assertThat(TopicStep.of(local, PROMOTED, false).toString()).contains("has compacted it", "--rewind");
        assertThat(TopicStep.of(local, PROMOTED, true)).isEqualTo(copyFrom(0, true));
    }

    @Test
    void stopsATopicWithRecordsFromOlderDisks() {
        var local =
                new TopicStep.Local("ours", HELD, 3, TopicStep.Compaction.NONE, List.of(5L), List.of(0L), true, true);
        assertThat(TopicStep.of(local, PROMOTED, true).toString()).contains("has started from older disks");
    }

    @Test
    void stopsIfDivergedRecordsAreInTheBucket() {
        assertThat(TopicStep.of(local(HELD, 9, false, 6, true), PROMOTED, true).toString())
                .contains("in the bucket");
    }

    @Test
    void topicThatWasCopiedStaysInTheLinkAlthoughThePatternsLeaveItOut() {
        assertThat(TopicStep.of(local(HELD, 5, false, 0, false), PROMOTED, false))
                .isEqualTo(copyFrom(5, false));
        assertThat(TopicStep.of(local(HELD, 9, false, 0, false), PROMOTED, false)
                        .toString())
                .contains("--rewind");
        assertThat(TopicStep.of(local(HELD, 9, false, 0, false), PROMOTED, true))
                .isEqualTo(copyFrom(5, false));
    }

    @Test
    void releasesAnExcludedTopicThatWasNeverCopied() {
        var release = new TopicStep.Remark(CopyMark.Role.WRITABLE);
        assertThat(TopicStep.of(local(HELD, 9, false, 0, false), Optional.empty(), true))
                .isEqualTo(release);
        assertThat(TopicStep.of(local(HELD, 0, false, 0, false), UNRELATED, true))
                .isEqualTo(release);
    }
}
