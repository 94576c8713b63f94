package io.millrace.standby.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.api.standby.AnnounceRoleCall;
import io.millrace.api.standby.CreateStandbyCall;
import io.millrace.api.standby.PromoteStandbyCall;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.FeatureLevel;
import io.millrace.metadata.MetadataCommand;
import io.millrace.metadata.StandbyMarks;
import io.millrace.metadata.command.CommandProcessor;
import io.millrace.metadata.standby.CopyMark;
import io.millrace.metadata.standby.CopyProgress;
import io.millrace.metadata.standby.PairRole;
import io.millrace.metadata.standby.RoleEpoch;
import io.millrace.metadata.standby.StandbyLink;
import io.millrace.standby.machine.PairRules;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Has the requests that the state machine does not send, or sends only in a race. The transcripts have the others. */
class PairRulesTest {
    private final SimulatedPair pair = new SimulatedPair(PairBug.NONE, FeatureLevel.TYPED_STATE, null);
    private final ModelCluster east = pair.east;
    private final RoleEpoch first = RoleEpoch.first(east.id);

    private static StandbyLink linkTo(String primaryId, String pattern, long keepMs) {
        return new StandbyLink(
                primaryId,
                Map.of(),
                Map.of(),
                List.of(pattern),
                List.of(pattern + ".not"),
                Optional.of(List.of()),
                keepMs,
                false,
                StandbyLink.Phase.FOLLOWING);
    }

    private StandbyLink toWest() {
        return linkTo(pair.west.id, "orders*", 5);
    }

    private void create(
            StandbyLink link, List<String> held, Optional<RoleEpoch> epoch, CreateStandbyCall.Setting... omitted) {
        PairRules.create(east.image(), new CreateStandbyCall.Request(link, held, List.of(omitted), epoch), pair.nowMs)
                .forEach(east::apply);
    }

    private void announce(StandbyLink link, RoleEpoch epoch, List<String> ids, boolean isHandover) {
        PairRules.announced(east.image(), new AnnounceRoleCall.Request(link, epoch, ids, isHandover))
                .ifPresent(command -> east.disk.image =
                        CommandProcessor.apply(east.image(), command).image());
    }

    private String topic(String name) {
        east.createTopic(name, 1, Map.of());
        return east.image().topic(name).orElseThrow().id().toString();
    }

    @Test
    void refusesALinkToItselfWithANegativeDelayOrToASecondPrimary() {
        assertThatThrownBy(() -> create(linkTo(east.id, "a", 0), List.of(), Optional.empty()))
                .hasMessageContaining("its own standby");
        assertThatThrownBy(() -> announce(linkTo(east.id, "a", 0), first, List.of(), false))
                .hasMessageContaining("its own standby");
        assertThatThrownBy(() -> create(linkTo("other", "a", -1), List.of(), Optional.empty()))
                .hasMessageContaining("negative");
        create(linkTo("other", "a", 0), List.of(), Optional.empty());
        assertThatThrownBy(() -> create(toWest(), List.of(), Optional.empty())).hasMessageContaining("another cluster");
        assertThatThrownBy(() -> announce(toWest(), first.next(pair.west.id, 1), List.of(), false))
                .hasMessageContaining("another cluster");
    }

    @Test
    void onlyASwitchForgetsTheCountOfTheOtherCluster() {
        CopyProgress progress = StandbyMarks.progress(east.image(), pair.west.id);
        east.apply(StandbyMarks.store(progress.withMetadata(7, 0, progress.digests())));
        ClusterImage counted = east.image();

        create(toWest(), List.of(), Optional.empty());
        assertThat(StandbyMarks.progress(east.image(), pair.west.id).count()).isEqualTo(7);

        east.disk.image = counted;
        create(toWest(), List.of(), Optional.of(first));
        assertThat(StandbyMarks.progress(east.image(), pair.west.id).count()).isZero();
    }

    @Test
    void keepsOmittedSettingsAndTheTimeOfTheFirstCopy() {
        long firstMs = pair.nowMs++;
        PairRules.create(east.image(), new CreateStandbyCall.Request(toWest(), List.of(), List.of()), firstMs)
                .forEach(east::apply);
        create(linkTo(pair.west.id, "b", 9), List.of(), Optional.empty(), CreateStandbyCall.Setting.values());
        assertThat(east.link()).contains(toWest());
        assertThat(StandbyMarks.progress(east.image(), pair.west.id).completeMs())
                .isEqualTo(firstMs);
    }

    @Test
    void rewindDoesNotCountAsAFirstCopy() {
        pair.create(east, List.of(), 0, true);
        assertThat(StandbyMarks.progress(east.image(), pair.west.id).completeMs())
                .isZero();
    }

    @Test
    void yieldsOnlyAsThePrimaryOfTheSwitchsEpoch() {
        assertThatThrownBy(() -> create(toWest(), List.of(), Optional.of(first.next(east.id, 1))))
                .hasMessageContaining("roles have changed");
        create(toWest(), List.of(), Optional.empty());
        assertThatThrownBy(() ->
                        create(toWest(), List.of(), Optional.of(east.role().epoch())))
                .hasMessageContaining("roles have changed");
    }

    @Test
    void handsOverOnlyWhileItYieldsAndTheStandbyHasAllItsTopics() {
        List<String> ids = List.of(topic("orders"));
        String letters = topic("letters");
        RoleEpoch next = first.next(pair.west.id, 1);
        assertThatThrownBy(() -> announce(linkTo(pair.west.id, "none", 0), next, List.of(), true))
                .hasMessageContaining("has changed");
        create(toWest(), List.of(), Optional.of(first));
        assertThatThrownBy(() -> create(toWest(), List.of(), Optional.empty())).hasMessageContaining("in progress");
        assertThatThrownBy(() -> announce(toWest(), next, List.of(), true)).hasMessageContaining("has changed");
        assertThatThrownBy(() -> announce(toWest(), next, List.of(ids.getFirst(), letters), true))
                .hasMessageContaining("has changed");
        assertThatThrownBy(() -> announce(toWest(), next.next(pair.west.id, 2), ids, true))
                .hasMessageContaining("has changed");
        announce(toWest(), next, ids, true);
        announce(toWest(), next, ids, true);
        assertThat(east.role()).isEqualTo(new PairRole(next, PairRole.Kind.STANDBY));
    }

    @Test
    void primaryThatAnOperatorMakesTheStandbyRaisesTheEpochAndHoldsOnlyTheNamedTopics() {
        String named = topic("orders");
        var _ = topic("orders.own");
        announce(toWest(), first.next(east.id, 1), List.of(), false);
        create(toWest(), List.of(named), Optional.empty());
        assertThat(east.role().epoch()).isEqualTo(new RoleEpoch(2, pair.west.id, pair.nowMs));
        assertThat(east.mark("orders").isReadOnly()).isTrue();
        assertThat(east.mark("orders.own").isReadOnly()).isFalse();
    }

    /** The operator has confirmed a rewind of other topics. */
    @Test
    void formerPrimaryThatBecameTheStandbyBeforeItWasToldHoldsOnlyTheCopiedTopics() {
        String copied = topic("orders");
        var _ = topic("orders.own");
        create(toWest(), List.of(), Optional.empty());
        assertThat(east.mark("orders").isReadOnly()).isFalse();
        announce(toWest(), first.next(pair.west.id, 1), List.of(copied), false);
        assertThat(east.mark("orders").isReadOnly()).isTrue();
        assertThat(east.mark("orders.own").isReadOnly()).isFalse();
        assertThat(east.role().kind()).isEqualTo(PairRole.Kind.STANDBY);
    }

    @Test
    void standbyHoldsOnlyTheNamedTopicsAndOnlyOnce() {
        var _ = topic("orders");
        var _ = topic("own");
        create(toWest(), List.of(), Optional.empty());
        var ids = List.of(east.image().topic("orders").orElseThrow().id().toString());

        east.apply(PairRules.holdTopics(east.image(), toWest(), ids).orElseThrow());

        assertThat(east.mark("orders").isReadOnly()).isTrue();
        assertThat(east.mark("own").isReadOnly()).isFalse();
        assertThat(PairRules.holdTopics(east.image(), toWest(), ids)).isEmpty();
    }

    @Test
    void detachedClusterIgnoresItsFormerPrimary() {
        create(toWest(), List.of(), Optional.empty());
        assertThat(PairRules.promote(east.image(), new PromoteStandbyCall.Request(false, false, true), 1))
                .isPresent();
        pair.promote(east, new PromoteStandbyCall.Request(true, false, true));
        announce(toWest(), first.next(pair.west.id, 1), List.of(), false);
        assertThat(east.role().kind()).isEqualTo(PairRole.Kind.DETACHED);
    }

    @Test
    void standbyKeepsItsOwnTopicsWritableInANewEpochAndWithNewSettings() {
        var _ = topic("orders.own");
        var _ = topic("orders");
        create(toWest(), List.of(), Optional.empty());
        markAsCopy("orders");
        RoleEpoch next = first.next(pair.west.id, 1);
        announce(toWest(), next, List.of(), false);
        announce(toWest(), first, List.of(), false);
        create(linkTo(pair.west.id, "o*", 9), List.of(), Optional.empty());
        assertThat(east.link()).contains(linkTo(pair.west.id, "o*", 9));
        assertThat(east.role().epoch()).isEqualTo(next);
        assertThat(east.mark("orders.own").isReadOnly()).isFalse();
    }

    private void markAsCopy(String name) {
        var mark = new MetadataCommand.MarkChange(
                east.image().topic(name).orElseThrow().id(), CopyMark.NONE, CopyMark.NONE.as(CopyMark.Role.COPY));
        east.apply(new MetadataCommand.ChangeStandby(east.link(), east.link(), List.of(mark)));
    }

    @Test
    void clusterThatIsDeposedDuringItsPromotionHoldsTheChosenTopics() {
        var _ = topic("orders.own");
        var _ = topic("orders");
        create(toWest(), List.of(), Optional.empty());
        markAsCopy("orders");
        pair.promote(east, new PromoteStandbyCall.Request(true));
        announce(toWest(), east.role().epoch().next(pair.west.id, 1), List.of(), false);
        assertThat(east.mark("orders.own").isReadOnly()).isTrue();
    }

    @Test
    void holdsAnExcludedTopicThatWasCopiedFromTheNewPrimary() {
        var _ = topic("other");
        var copied = new CopyMark(CopyMark.Role.WRITABLE, "source", 0, CopyMark.Rewind.NONE);
        east.apply(new MetadataCommand.ChangeStandby(
                Optional.empty(),
                Optional.empty(),
                List.of(new MetadataCommand.MarkChange(
                        east.image().topic("other").orElseThrow().id(), CopyMark.NONE, copied))));
        announce(toWest(), first.next(pair.west.id, 1), List.of("source"), false);
        assertThat(east.mark("other").isReadOnly()).isTrue();
    }

    @Test
    void stoppedStandbyIsPromotedOnlyByTheNextEpoch() {
        create(toWest(), List.of(), Optional.empty());
        east.apply(new MetadataCommand.ChangeStandby(
                east.link(), Optional.of(toWest().in(StandbyLink.Phase.STOPPED)), List.of()));
        announce(toWest(), new RoleEpoch(2, east.id, 1), List.of(), false);
        assertThat(east.role().kind()).isEqualTo(PairRole.Kind.STANDBY);
        assertThat(east.link()).contains(toWest());
    }

    @Test
    void promotedClusterAcceptsOnlyAForcedDetachment() {
        create(toWest(), List.of(), Optional.empty());
        pair.promote(east, new PromoteStandbyCall.Request(true));
        east.director.finishRound();
        east.director.finishRound();
        for (var request :
                List.of(new PromoteStandbyCall.Request(true), new PromoteStandbyCall.Request(false, false, true))) {
            assertThatThrownBy(() -> PairRules.promote(east.image(), request, 1))
                    .hasMessageContaining("no standby");
        }
    }
}
