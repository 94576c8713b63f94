package io.millrace.standby.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.api.standby.AnnounceRoleCall;
import io.millrace.api.standby.CreateStandbyCall;
import io.millrace.api.standby.PromoteStandbyCall;
import io.millrace.api.standby.StandbyStatus;
import io.millrace.metadata.FeatureLevel;
import io.millrace.metadata.MetadataCommand;
import io.millrace.metadata.StandbyMarks;
import io.millrace.metadata.StateParts;
import io.millrace.metadata.standby.CopyGap;
import io.millrace.metadata.standby.CopyMark;
import io.millrace.metadata.standby.PairRole;
import io.millrace.metadata.standby.StandbyLink;
import io.millrace.standby.machine.GroupProgress;
import io.millrace.standby.machine.PairRules;
import io.millrace.standby.machine.Step;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.TopicConfig;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Has the cases that a transcript cannot show: events between steps that only read, the times of such steps, and stored notes. */
class PairRacesTest extends PairCase {
    private void commitInNewTopic(String name) {
        long transaction = pair.nextId();
        east.createTopic(name, 1, Map.of());
        assertThat(east.write(new TopicPartition(name, 0), transaction)).isTrue();
        assertThat(east.write(ORDERS, transaction)).isTrue();
        assertThat(east.end(transaction, ModelLog.Type.COMMIT)).isTrue();
    }

    @Test
    void savesCutsAlthoughATransactionUsesANewTopicDuringEachCopyOfTheMetadata() {
        for (int count = 0; count < 10; count++) {
            pair.nowMs += 5_000;
            runUntil(Step.ReadTopics.class::isInstance);
            commitInNewTopic("new" + count);
            west.director.finishRound();
            west.copyAllRecords();
        }
        assertThat(west.director.status().lagMs()).isBetween(0L, 25_000L);
    }

    @Test
    void endsTheRoundWithoutACutIfTransactionsUseNewTopicsDuringTwoRequests() {
        var _ = rounds();
        long savedEnd = west.log(ORDERS).end();
        for (String name : List.of("first", "second")) {
            runUntil(step -> step instanceof Step.TakeCut cut && cut.side() == Step.Side.OTHER);
            commitInNewTopic(name);
            runUntil(Step.ReadProducers.class::isInstance);
            west.copyAllRecords();
        }
        var _ = west.director.advance(false);
        assertThat(west.director.advance(false)).isTrue();
        assertThat(west.disk.saved.points().get(ORDERS)).extracting("end").isEqualTo(savedEnd);
    }

    @Test
    void failoverDuringAFirstCopyLeavesTheGroupsAtTheBeginningOfTheTopic() {
        var _ = rounds();
        var fresh = new TopicPartition("fresh", 0);
        east.createTopic(fresh.topic(), 1, Map.of());
        for (int count = 0; count < 5; count++) {
            assertThat(east.write(fresh, ModelLog.NO_TRANSACTION)).isTrue();
        }
        for (String group : List.of("readers", "queue")) {
            assertThat(east.commit(group, fresh, new GroupProgress.Position(1, "", List.of())))
                    .isTrue();
        }
        for (int count = 0; count < 5; count++) {
            west.director.finishRound();
        }
        west.copyRecords(fresh, 3);

        pair.promote(west, new PromoteStandbyCall.Request(true));
        runUntil(_ -> west.link().isEmpty());

        var beginning = Map.of(fresh, new GroupProgress.Position(0, "", List.of()));
        assertThat(west.disk.groups).containsEntry("readers", beginning).containsEntry("queue", beginning);
    }

    @Test
    void groupThatAppearsWhileACutWaitsStaysAtTheBeginningUntilACutHasIt() {
        var _ = rounds();
        var fresh = new TopicPartition("fresh", 0);
        east.createTopic(fresh.topic(), 1, Map.of());
        for (int count = 0; count < 5; count++) {
            assertThat(east.write(fresh, ModelLog.NO_TRANSACTION)).isTrue();
        }
        for (int count = 0; count < 5; count++) {
            west.director.finishRound();
        }
        assertThat(east.write(fresh, ModelLog.NO_TRANSACTION)).isTrue();
        var position = new GroupProgress.Position(1, "", List.of());
        assertThat(east.commit("late", fresh, position)).isTrue();
        west.director.finishRound();

        var beginning = Map.of(fresh, new GroupProgress.Position(0, "", List.of()));
        assertThat(west.disk.groups).containsEntry("late", beginning);
        west.copyRecords(fresh, 5);
        west.director.finishRound();
        assertThat(west.disk.groups).containsEntry("late", beginning);
        var _ = rounds();
        assertThat(west.disk.groups).containsEntry("late", Map.of(fresh, position));
    }

    /** An offline partition of the primary prevents every cut, while the records of the others are copied. */
    @Test
    void newGroupIsStartedBeforeTheRoundAsksForACut() {
        var _ = rounds();
        commit("late", 1);
        runUntil(step -> step instanceof Step.TakeCut cut && cut.side() == Step.Side.OTHER);
        assertThat(offsetInWest("late")).isZero();
    }

    @Test
    void groupWithMembersInTheStandbyIsNotCountedInEachRound() {
        var _ = rounds();
        commit("billing", 1);
        var _ = rounds();
        west.running.add("billing");
        assertThat(east.deleteGroup("billing")).isTrue();
        var _ = rounds();
        assertThat(rounds()).noneMatch(Step.Count.class::isInstance);
    }

    /** Only a cut shows that the leaders on other brokers have truncated their logs, which opens transactions again. */
    @Test
    void promotionTakesACutBeforeItLooksForOpenTransactions() {
        var _ = rounds();
        pair.promote(west, new PromoteStandbyCall.Request(true));
        runUntil(_ -> phase() == StandbyLink.Phase.PROMOTED);
        assertThat(rounds())
                .filteredOn(step -> step instanceof Step.TakeCut || step instanceof Step.ReadProducers)
                .first()
                .isInstanceOf(Step.TakeCut.class);
    }

    private static boolean is(Step step, Step.Bound bound) {
        return step instanceof Step.ReadOffsets read && read.side() == Step.Side.OWN && read.bound() == bound;
    }

    @Test
    void forcedPromotionTakesACutBeforeItReadsTheEnds() {
        var _ = rounds();
        pair.promote(west, new PromoteStandbyCall.Request(true));
        assertThat(round())
                .filteredOn(step -> step instanceof Step.TakeCut || is(step, Step.Bound.END))
                .first()
                .isInstanceOf(Step.TakeCut.class);
    }

    @Test
    void rewindTakesACutBeforeItReadsTheStableOffsets() {
        var _ = rounds();
        pair.promote(west, new PromoteStandbyCall.Request(true));
        var _ = rounds();
        pair.create(east, List.of(), 0, true);
        for (int steps = 0; east.mark(ORDERS.topic()).role() != CopyMark.Role.STOPPED; steps++) {
            assertThat(steps).isLessThan(2_000);
            var _ = east.director.advance(false);
        }
        var _ = east.director.advance(false);
        assertThat(east.director.nextStep()).isInstanceOf(Step.TakeCut.class);
    }

    @Test
    void adoptionKeepsARecordThatALeaderTakesBeforeItLearnsOfTheHold() {
        runUntil(step ->
                step instanceof Step.TakeCut || west.mark(ORDERS.topic()).isCopy());
        var own = new ModelLog.Entry(pair.nextId(), ModelLog.Type.RECORD, ModelLog.NO_TRANSACTION);
        west.log(ORDERS).entries.add(own);
        var _ = rounds();
        assertThat(west.mark(ORDERS.topic()).isCopy()).isFalse();
        assertThat(west.log(ORDERS).entries).containsExactly(own);
    }

    /** The switch undoes the purge, which west has only delayed. */
    private void purgeAndSwitch() {
        east.log(ORDERS).start = 1;
        beginSwitch();
        var _ = rounds();
        run(east);
    }

    @Test
    void switchBackIsRefusedWhileThePrimaryHasRecordsThatThisClusterHasPurged() {
        purgeAndSwitch();
        assertThat(east.director.status().atRisk()).isEqualTo(1);
        assertThat(east.director.status().topics().getFirst().problem()).contains("deleted the offsets 0 to 0");
        assertThatThrownBy(() -> pair.promote(east, new PromoteStandbyCall.Request(false)))
                .hasMessageContaining("would lose records");

        east.deleteTopic(ORDERS.topic());
        run(east);
        assertThat(east.director.status().refusals()).isEmpty();
        assertThat(east.log(ORDERS).start).isZero();
    }

    @Test
    void switchBackIgnoresExpiredRecordsThatThePrimaryStillHas() {
        east.configure(ORDERS.topic(), Map.of(TopicConfig.RETENTION_MS_CONFIG, "1000"));
        var _ = rounds();
        west.log(ORDERS).timeMs = 1;
        purgeAndSwitch();
        assertThat(east.director.status().refusals()).isEmpty();
        assertThat(east.director.status().atRisk()).isZero();
    }

    /** A record of the model has one byte, and two are left after the purge. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        compact,delete | -1 | 1
        compact        |  2 | 1
        delete         |  3 | 1
        delete         |  2 | 0
        """)
    void switchBackIgnoresOnlyRecordsBeyondTheSizeLimit(String policy, String bytes, int lost) {
        east.configure(
                ORDERS.topic(),
                Map.of(TopicConfig.CLEANUP_POLICY_CONFIG, policy, TopicConfig.RETENTION_BYTES_CONFIG, bytes));
        assertThat(east.write(ORDERS, ModelLog.NO_TRANSACTION)).isTrue();
        assertThat(east.write(ORDERS, ModelLog.NO_TRANSACTION)).isTrue();
        var _ = rounds();
        purgeAndSwitch();
        assertThat(east.director.status().atRisk()).isEqualTo(lost);
        assertThat(east.director.status().refusals()).hasSize(lost);
    }

    @Test
    void statusNamesAGapUntilThePromotion() {
        var _ = rounds();
        west.apply(new MetadataCommand.ChangeState(StateParts.COPY_GAPS.set(ORDERS, new CopyGap(3, 7))));
        var _ = rounds();
        assertThat(west.director.status().topics()).singleElement().satisfies(topic -> {
            assertThat(topic.state()).isEqualTo(StandbyStatus.FOLLOWING);
            assertThat(topic.problem())
                    .isEqualTo("Partition 0: The primary has deleted the offsets 3 to 7 before they were copied.");
        });

        pair.promote(west, new PromoteStandbyCall.Request(true));
        var _ = rounds();

        assertThat(west.image().state().keys(StateParts.COPY_GAPS)).isEmpty();
        assertThat(west.mark(ORDERS.topic()).rewind().isPromotion()).isTrue();
    }

    @Test
    void forgetsAGapWhenTheCopyStartsBehindIt() {
        var _ = rounds();
        west.apply(new MetadataCommand.ChangeState(StateParts.COPY_GAPS.set(ORDERS, new CopyGap(0, 0))));
        east.log(ORDERS).start = 1;
        for (long waitedMs : List.of(5_000L, 60_000L, 5_000L)) {
            assertThat(west.director.status().topics().getFirst().problem()).contains("before they were copied");
            pair.nowMs += waitedMs;
            var _ = rounds();
        }
        assertThat(west.director.status().topics().getFirst().problem()).isEmpty();
    }

    @Test
    void statusCountsATopicWhoseCopyHasNotBegun() {
        var _ = rounds();
        east.createTopic("late", 1, Map.of());
        east.createTopic("empty", 1, Map.of());
        assertThat(east.write(new TopicPartition("late", 0), ModelLog.NO_TRANSACTION))
                .isTrue();

        west.director.finishRound();

        assertThat(west.image().topic("late")).isEmpty();
        assertThat(west.director.status().topics())
                .extracting(StandbyStatus.Topic::name)
                .containsExactly("late", "orders");
        assertThat(west.director.status().atRisk()).isEqualTo(1);
        var _ = rounds();
        assertThat(west.director.status().topics())
                .hasSize(3)
                .allMatch(topic -> topic.state().equals(StandbyStatus.FOLLOWING));
        assertThat(west.director.status().atRisk()).isZero();
    }

    @Test
    void promotionIsRefusedUntilADeletedCopyIsCopiedAgain() {
        var _ = rounds();
        pair.isLinkCut = true;
        west.deleteTopic(ORDERS.topic());
        var _ = rounds();
        assertThatThrownBy(() -> pair.promote(west, new PromoteStandbyCall.Request(true)))
                .hasMessageContaining("were deleted here: orders.");
        assertThat(west.director.status().topics())
                .singleElement()
                .matches(topic -> topic.atRisk() == StandbyStatus.UNKNOWN);

        pair.isLinkCut = false;
        run(west);
        assertThat(west.director.status().refusals()).isEmpty();
    }

    /** With a delay, the operator deletes the copy. Without one, the director does. */
    @ParameterizedTest
    @ValueSource(longs = {0, 60_000})
    void promotionNeedsNoTopicThatThePrimaryHasDeleted(long keepMs) {
        pair.create(west, List.of(), keepMs, false);
        run(west);
        east.deleteTopic(ORDERS.topic());
        pair.nowMs += 5_000;
        if (keepMs > 0) {
            var _ = rounds();
            pair.isLinkCut = true;
            west.deleteTopic(ORDERS.topic());
        }
        runUntil(_ -> west.image().topic(ORDERS.topic()).isEmpty());
        pair.isLinkCut = true;
        var _ = rounds();

        assertThat(west.director.status().refusals(new PromoteStandbyCall.Request(true)))
                .isEmpty();
    }

    @Test
    void promotedClusterTakesTheNewAddressOfItsFormerPrimary() {
        var _ = rounds();
        pair.promote(west, new PromoteStandbyCall.Request(true));
        var _ = rounds();
        StandbyLink watched = StandbyMarks.linkOrFormer(west.image()).orElseThrow();
        StandbyLink moved = watched.between(Map.of("bootstrap.servers", "elsewhere"), watched.own());
        var request = new AnnounceRoleCall.Request(moved, west.role().epoch(), List.of(), false);

        west.apply(PairRules.announced(west.image(), request).orElseThrow());

        assertThat(west.director.status().peer().address()).isEqualTo("elsewhere");
        assertThat(PairRules.announced(west.image(), request)).isEmpty();
    }

    @Test
    void primaryYieldsOnlyAfterANewCut() {
        beginSwitch();
        assertThat(east.write(ORDERS, ModelLog.NO_TRANSACTION)).isTrue();
        west.director.finishRound();
        assertThat(east.role().kind()).isEqualTo(PairRole.Kind.PRIMARY);
        var _ = round();
        assertThat(east.role().kind()).isEqualTo(PairRole.Kind.YIELDING);
    }

    @Test
    void openTransactionGetsASecondAfterThePrimaryHasYielded() {
        assertThat(east.write(ORDERS, 100)).isTrue();
        beginSwitch();
        var _ = rounds();
        pair.nowMs += 1_000;
        var _ = rounds();
        assertThat(east.isOngoing(100)).isTrue();
        pair.nowMs++;
        var _ = rounds();
        assertThat(east.isOngoing(100)).isFalse();
        assertThat(west.link()).isEmpty();
    }

    @Test
    void switchCopiesAMarkerThatFollowsTheLastCut() {
        assertThat(east.write(ORDERS, 100)).isTrue();
        beginSwitch();
        runUntil(Step.ReadProducers.class::isInstance);
        assertThat(east.end(100, ModelLog.Type.COMMIT)).isTrue();
        east.writeMarkers(1);
        west.director.finishRound();
        assertThat(phase()).isEqualTo(StandbyLink.Phase.SWITCHING);
        var _ = rounds();
        assertThat(west.link()).isEmpty();
        assertThat(west.log(ORDERS).entries).isEqualTo(east.log(ORDERS).entries);
    }

    @Test
    void switchCopiesATopicThatWasCreatedJustBeforeThePrimaryYielded() {
        beginSwitch();
        runUntil(Step.Hold.class::isInstance);
        commitInNewTopic("late");
        assertThat(rounds())
                .anyMatch(step -> step instanceof Step.Hold hold
                        && hold.request().heldTopicIds().size() == 2);
        assertThat(west.link()).isEmpty();
        assertThat(west.log(new TopicPartition("late", 0)).visible()).hasSize(1);
    }

    /** A cut is reached although an empty topic is no copy yet. The switch has to wait for that topic. */
    @Test
    void switchGoesOnCopyingWhileANewTopicHasNoLeaderInTheStandby() {
        var fresh = new TopicPartition("fresh", 0);
        beginSwitch();
        runUntil(Step.Hold.class::isInstance);
        east.createTopic(fresh.topic(), 1, Map.of());
        runUntil(_ -> west.disk.logs.containsKey(fresh));
        ModelLog withoutLeader = Objects.requireNonNull(west.disk.logs.remove(fresh));
        for (int count = 0; count < 10; count++) {
            west.director.finishRound();
            assertThat(phase()).isEqualTo(StandbyLink.Phase.SWITCHING);
        }

        west.disk.logs.put(fresh, withoutLeader);
        runUntil(_ -> west.link().isEmpty());
        assertThat(west.mark(fresh.topic()).rewind().isPromotion()).isTrue();
    }

    @Test
    void switchIsAbandonedIfATopicStopsBeforeThePrimaryYieldsAndWaitsIfItStopsLater() {
        beginSwitch();
        west.diverged.add(ORDERS.topic());
        var _ = rounds();
        assertThat(phase()).isEqualTo(StandbyLink.Phase.FOLLOWING);
        assertThat(east.role().kind()).isEqualTo(PairRole.Kind.PRIMARY);

        west.diverged.clear();
        beginSwitch();
        runUntil(Step.Hold.class::isInstance);
        west.diverged.add(ORDERS.topic());
        assertThat(rounds().getLast())
                .isInstanceOfSatisfying(
                        Step.End.class, end -> assertThat(end.problem()).contains("records: orders."));
    }

    private void holdPrimary() {
        beginSwitch();
        runUntil(_ -> east.role().kind() == PairRole.Kind.YIELDING);
        west.director.finishRound();
    }

    @Test
    void switchIsAbandonedIfAnOperatorMakesThePrimaryAStandby() {
        beginSwitch();
        StandbyLink back = west.link().orElseThrow().reversed(west.id, Map.of());
        PairRules.create(east.image(), new CreateStandbyCall.Request(back, List.of(), List.of()), pair.nowMs)
                .forEach(east::apply);

        west.director.finishRound();

        assertThat(phase()).isEqualTo(StandbyLink.Phase.FOLLOWING);
    }

    /** Otherwise a revocation from the last seconds before the switch would be lost. */
    @Test
    void switchCopiesThePoliciesAgainAfterThePrimaryHasYielded() {
        holdPrimary();

        assertThat(round()).anyMatch(Step.CopyPolicies.class::isInstance);
    }

    @Test
    void copyDoesNotStopWhileAnEmptyTopicIsMissing() {
        east.createTopic("empty", 1, Map.of());
        holdPrimary();
        runUntil(Step.ReadStatus.class::isInstance);
        west.deleteTopic("empty");

        west.director.finishRound();

        assertThat(phase()).isEqualTo(StandbyLink.Phase.SWITCHING);
    }

    /** Neither cluster takes records at that time. */
    @Test
    void switchTakesNoCutBetweenTheHandoverAndThePromotion() {
        beginSwitch();
        runUntil(_ -> west.role().kind() == PairRole.Kind.PRIMARY);
        west.director.finishRound();

        assertThat(round()).noneMatch(Step.TakeCut.class::isInstance);
        assertThat(phase()).isEqualTo(StandbyLink.Phase.PROMOTED);
    }

    @Test
    void promotionRaisesTheEpochIfTheClusterIsUpgradedMeanwhile() {
        var older = new SimulatedPair(PairBug.NONE, FeatureLevel.OLDEST, null);
        older.create(older.west, List.of(), 0, false);
        older.promote(older.west, new PromoteStandbyCall.Request(true));
        older.west.apply(new MetadataCommand.RaiseFeatureLevel(FeatureLevel.TYPED_STATE));

        older.west.director.finishRound();

        assertThat(older.west.role().kind()).isEqualTo(PairRole.Kind.PRIMARY);
        assertThat(older.west.role().epoch().number()).isEqualTo(1);
    }

    @Test
    void stoppedCopyGoesOnIfThePrimaryHasAnotherPartition() {
        beginSwitch();
        runUntil(_ -> phase() == StandbyLink.Phase.STOPPED);
        east.addPartitions(ORDERS.topic(), 2);
        var _ = rounds();
        assertThat(west.link()).isEmpty();
        assertThat(west.disk.logs).containsKey(new TopicPartition(ORDERS.topic(), 1));
    }

    @Test
    void switchKeepsAllRecordsAlthoughSomebodyDeletesTheSavedCut() {
        commitInNewTopic("payments");
        beginSwitch();
        runUntil(Step.Announce.class::isInstance);
        west.keepSaved(_ -> false);
        var _ = rounds();
        assertThat(west.link()).isEmpty();
        assertThat(west.log(ORDERS).entries).isEqualTo(east.log(ORDERS).entries);
    }
}
