package io.millrace.cli.migration;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.api.standby.DescribePrimaryCall.Primary;
import io.millrace.api.standby.DescribePrimaryCall.Source;
import io.millrace.api.standby.DescribePrimaryCall.Standing;
import io.millrace.api.standby.StandbyStatus;
import io.millrace.metadata.standby.PairRole.Kind;
import io.millrace.metadata.standby.RoleEpoch;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

class RewindPreviewTest {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    private static final Map<String, Source> OF_FORMER =
            Map.of("orders", new Source("e", 1, 0, "", List.of()), "new", new Source("n", 1, 0, "", List.of()));
    private static final Map<String, Source> OF_PROMOTED =
            Map.of("orders", new Source("w", 1, 100_000, "e", List.of(5L)));

    @Test
    void formerPrimaryAlsoLosesTheTopicsThatOnlyItHas() {
        var preview = preview(Kind.DEPOSED, OF_FORMER, OF_PROMOTED, List.of());

        assertThat(preview.sharedEnds(_ -> true)).isEqualTo(Map.of(ORDERS, 5L, new TopicPartition("new", 0), 0L));
        assertThat(preview.sharedEnds(_ -> false)).containsOnlyKeys(ORDERS);
    }

    @Test
    void promotedClusterLosesItsOwnRecordsAfterThePrimaryHasTakenTheRoleBack() {
        assertThat(preview(Kind.DEPOSED, OF_PROMOTED, OF_FORMER, List.of()).sharedEnds(_ -> true))
                .isEqualTo(Map.of(ORDERS, 5L));
    }

    @Test
    void standbyLosesNothingOfTheTopicsThatItCopies() {
        var waiting = StandbyStatus.Topic.stopped("orders", "Run it again with " + StandbyStatus.REWIND_OPTION);
        var copied = new StandbyStatus.Topic("orders", StandbyStatus.FOLLOWING, 0, 0, "", "");

        assertThat(preview(Kind.STANDBY, OF_FORMER, OF_PROMOTED, List.of(copied))
                        .sharedEnds(_ -> true))
                .isEmpty();
        assertThat(preview(Kind.STANDBY, OF_FORMER, OF_PROMOTED, List.of(waiting))
                        .sharedEnds(_ -> true))
                .isEqualTo(Map.of(ORDERS, 5L));
    }

    @Test
    void topicThatReturnsToTheLinkCountsButATopicOfTheStandbyDoesNot() {
        assertThat(preview(Kind.STANDBY, OF_FORMER, OF_PROMOTED, List.of()).sharedEnds(_ -> true))
                .isEqualTo(Map.of(ORDERS, 5L));
        assertThat(preview(Kind.STANDBY, OF_FORMER, OF_PROMOTED, List.of()).sharedEnds(_ -> false))
                .isEmpty();
        assertThat(preview(Kind.STANDBY, OF_PROMOTED, OF_FORMER, List.of()).sharedEnds(_ -> true))
                .isEqualTo(Map.of(ORDERS, 5L));
    }

    @Test
    void topicThatTheNewLinkHasNotComparedYetCounts() {
        var held = new StandbyStatus.Topic("orders", StandbyStatus.READ_ONLY, 0, 0, "", "");

        assertThat(preview(Kind.STANDBY, OF_FORMER, OF_PROMOTED, List.of(held)).sharedEnds(_ -> true))
                .isEqualTo(Map.of(ORDERS, 5L));
    }

    @Test
    void namesTheTopicsWhosePartitionsTheFailoverHasLost() {
        Map<String, Source> grown =
                Map.of("orders", new Source("e", 3, 0, "", List.of()), "new", new Source("n", 2, 0, "", List.of()));
        var preview = preview(Kind.DEPOSED, grown, OF_PROMOTED, List.of());

        assertThat(withMorePartitions(preview, _ -> true)).isEqualTo(Map.of("orders", 3));
        assertThat(withMorePartitions(preview, "new"::equals)).isEqualTo(Map.of("orders", 3));
        assertThat(withMorePartitions(preview(Kind.DEPOSED, OF_FORMER, OF_PROMOTED, List.of()), _ -> true))
                .isEmpty();
    }

    private static Map<String, Integer> withMorePartitions(RewindPreview preview, Predicate<String> selection) {
        return preview.topicsWithMorePartitions(preview.sharedEnds(selection).keySet());
    }

    private static RewindPreview preview(
            Kind kind, Map<String, Source> own, Map<String, Source> ofPrimary, List<StandbyStatus.Topic> rows) {
        return new RewindPreview(
                cluster("primary", kind, own),
                cluster("", Kind.PRIMARY, ofPrimary),
                StandbyStatus.NO_STANDBY.with(rows, List.of()));
    }

    private static Primary cluster(String standbyOf, Kind kind, Map<String, Source> topics) {
        var standing = new Standing(RoleEpoch.first("primary"), kind, Optional.empty());
        return new Primary("id", standbyOf, topics, List.of(), 0, 0, Optional.empty(), Optional.of(standing));
    }
}
