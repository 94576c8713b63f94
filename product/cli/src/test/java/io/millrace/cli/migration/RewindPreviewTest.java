package io.millrace.cli.migration;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.api.standby.DescribePrimaryCall.Primary;
import io.millrace.api.standby.DescribePrimaryCall.Source;
import io.millrace.api.standby.DescribePrimaryCall.Standing;
import io.millrace.api.standby.StandbyStatus;
import io.millrace.metadata.standby.PairRole.Kind;
import io.millrace.metadata.standby.RoleEpoch;
import io.millrace.metadata.standby.StandbyLink;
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
    private static final TopicPartition NEW = new TopicPartition("new", 0);
    private static final Predicate<String> ALL = StandbyLink.selection(List.of(), List.of());
    private static final Predicate<String> NONE = ALL.negate();

    @Test
    void formerPrimaryAlsoLosesTheReadOnlyTopicsThatOnlyItHas() {
        var rows = List.of(held("orders"), held("new"));

        assertThat(preview(Kind.DEPOSED, OF_FORMER, OF_PROMOTED, rows, ALL).sharedEnds())
                .isEqualTo(Map.of(ORDERS, 5L, NEW, 0L));
        var narrowed = preview(Kind.DEPOSED, OF_FORMER, OF_PROMOTED, rows, NONE);
        assertThat(narrowed.sharedEnds()).containsOnlyKeys(ORDERS);
        assertThat(narrowed.effects().released()).containsExactly("new");
    }

    @Test
    void widerPatternsLeaveTheWritableTopicsOfAFormerPrimaryAlone() {
        var preview = preview(Kind.DEPOSED, OF_FORMER, OF_PROMOTED, List.of(held("orders")), ALL);

        assertThat(preview.sharedEnds()).containsOnlyKeys(ORDERS);
        assertThat(preview.effects().idsToHold()).isEmpty();
        assertThat(preview.effects().ownTopicsInPatterns()).containsExactly("new");
    }

    @Test
    void formerPrimaryThatWasNotToldHoldsWhatThePromotedClusterWouldHaveHeld() {
        assertThat(untold("n*", ALL).effects().idsToHold()).containsExactlyInAnyOrder("e", "n");
        assertThat(untold("n*", List.of(), NONE).sharedEnds()).isEmpty();
        assertThat(untold("n*", ALL).sharedEnds()).containsOnlyKeys(ORDERS, NEW);
        for (var preview : List.of(untold("o*", ALL), untold("n*", NONE))) {
            assertThat(preview.effects().idsToHold()).containsExactly("e");
            assertThat(preview.sharedEnds()).containsOnlyKeys(ORDERS);
        }
    }

    @Test
    void afterADetachOnlyTheCopiedTopicsInThePatternsAreRewound() {
        var all = preview(Kind.PRIMARY, OF_FORMER, OF_PROMOTED, List.of(), ALL);
        assertThat(all.effects().idsToHold()).isEmpty();
        assertThat(all.sharedEnds()).isEqualTo(Map.of(ORDERS, 5L));
        assertThat(all.effects().namesakes()).isEmpty();

        var none = preview(Kind.PRIMARY, OF_FORMER, OF_PROMOTED, List.of(), NONE);
        assertThat(none.sharedEnds()).isEmpty();
        assertThat(preview(Kind.PRIMARY, OF_FORMER, OF_FORMER, List.of(), "new"::equals)
                        .effects()
                        .namesakes())
                .containsExactly("new");
    }

    @Test
    void promotedClusterLosesItsOwnRecordsAfterThePrimaryHasTakenTheRoleBack() {
        assertThat(preview(Kind.DEPOSED, OF_PROMOTED, OF_FORMER, List.of(held("orders")), ALL)
                        .sharedEnds())
                .isEqualTo(Map.of(ORDERS, 5L));
    }

    @Test
    void standbyLosesNothingOfTheTopicsThatItCopies() {
        var waiting = StandbyStatus.Topic.stopped("orders", "Run it again with " + StandbyStatus.REWIND_OPTION);
        var copied = new StandbyStatus.Topic("orders", StandbyStatus.FOLLOWING, 0, 0, "", "");

        assertThat(preview(Kind.STANDBY, OF_FORMER, OF_PROMOTED, List.of(copied), ALL)
                        .sharedEnds())
                .isEmpty();
        assertThat(preview(Kind.STANDBY, OF_FORMER, OF_PROMOTED, List.of(waiting), ALL)
                        .sharedEnds())
                .isEqualTo(Map.of(ORDERS, 5L));
    }

    @Test
    void topicThatReturnsToTheLinkCountsButATopicOfTheStandbyDoesNot() {
        assertThat(preview(Kind.STANDBY, OF_FORMER, OF_PROMOTED, List.of(), ALL).sharedEnds())
                .isEqualTo(Map.of(ORDERS, 5L));
        assertThat(preview(Kind.STANDBY, OF_PROMOTED, OF_FORMER, List.of(), ALL).sharedEnds())
                .isEqualTo(Map.of(ORDERS, 5L));
    }

    @Test
    void topicThatTheNewLinkHasNotComparedYetCounts() {
        assertThat(preview(Kind.STANDBY, OF_FORMER, OF_PROMOTED, List.of(held("orders")), ALL)
                        .sharedEnds())
                .isEqualTo(Map.of(ORDERS, 5L));
    }

    @Test
    void namesTheTopicsWhosePartitionsTheFailoverHasLost() {
        Map<String, Source> grown =
                Map.of("orders", new Source("e", 3, 0, "", List.of()), "new", new Source("n", 2, 0, "", List.of()));

        assertThat(withMorePartitions(grown, ALL)).isEqualTo(Map.of("orders", 3));
        assertThat(withMorePartitions(grown, "new"::equals)).isEqualTo(Map.of("orders", 3));
        assertThat(withMorePartitions(OF_FORMER, ALL)).isEmpty();
    }

    private static Map<String, Integer> withMorePartitions(Map<String, Source> own, Predicate<String> selection) {
        var preview = preview(Kind.DEPOSED, own, OF_PROMOTED, List.of(held("orders"), held("new")), selection);
        return preview.topicsWithMorePartitions(preview.sharedEnds().keySet());
    }

    private static StandbyStatus.Topic held(String name) {
        return new StandbyStatus.Topic(name, StandbyStatus.READ_ONLY, 0, 0, "", "");
    }

    private static RewindPreview preview(
            Kind kind,
            Map<String, Source> own,
            Map<String, Source> ofPrimary,
            List<StandbyStatus.Topic> rows,
            Predicate<String> selection) {
        return preview(
                cluster(kind, own, Optional.empty(), List.of()),
                cluster(Kind.PRIMARY, ofPrimary, Optional.empty(), List.of()),
                StandbyStatus.NO_STANDBY.with(rows, List.of()),
                selection);
    }

    private static RewindPreview untold(String formerPattern, Predicate<String> selection) {
        return untold(formerPattern, List.of("orders"), selection);
    }

    private static RewindPreview untold(String formerPattern, List<String> otherTopics, Predicate<String> selection) {
        var former = new StandbyStatus.Selection(List.of(formerPattern), List.of(), Optional.empty());
        return preview(
                cluster(Kind.PRIMARY, OF_FORMER, Optional.empty(), List.of()),
                cluster(Kind.PRIMARY, OF_PROMOTED, Optional.of(former), otherTopics),
                StandbyStatus.NO_STANDBY,
                selection);
    }

    private static RewindPreview preview(
            Primary own, Primary primary, StandbyStatus status, Predicate<String> selection) {
        return new RewindPreview(own, primary, new LinkEffects(own, primary, status, selection));
    }

    private static Primary cluster(
            Kind kind, Map<String, Source> topics, Optional<StandbyStatus.Selection> former, List<String> otherTopics) {
        var standing = new Standing(RoleEpoch.first("primary"), kind, former, otherTopics);
        return new Primary("id", "", topics, List.of(), 0, 0, Optional.empty(), Optional.of(standing));
    }
}
