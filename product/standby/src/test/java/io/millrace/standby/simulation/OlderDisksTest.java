package io.millrace.standby.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.api.standby.PromoteStandbyCall;
import io.millrace.api.standby.StandbyStatus;
import io.millrace.metadata.standby.PairRole;
import io.millrace.metadata.standby.StandbyLink;
import io.millrace.standby.machine.Step;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.TopicConfig;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** One cluster of a pair starts from an older copy of its disks. */
class OlderDisksTest extends PairCase {
    private void loseOnlyLogs(ModelDisk older) {
        older.image = east.image();
        pair.startFromOlderDisks(east, older);
        assertThat(pair.hasLostHistory(west)).isFalse();
    }

    /** The primary has lost only logs, and the director takes a cut before a leader has noticed the shorter log. */
    @Test
    void forcedPromotionKeepsTheTransactionsThatAPrimaryFromOlderDisksHasLost() {
        var _ = rounds();
        ModelDisk older = east.disk.copy();
        long transaction = pair.nextId();
        assertThat(east.write(ORDERS, transaction)).isTrue();
        assertThat(east.end(transaction, ModelLog.Type.COMMIT)).isTrue();
        east.writeMarkers(Integer.MAX_VALUE);
        var _ = rounds();
        loseOnlyLogs(older);

        west.director.finishRound();
        west.director.finishRound();
        pair.promote(west, new PromoteStandbyCall.Request(true, true, false));
        var _ = rounds();

        assertThat(west.mark(ORDERS.topic()).isReadOnly()).isFalse();
        assertThat(west.log(ORDERS).visible()).hasSize(2);
    }

    @Test
    void refusesAPromotionIfAPrimaryFromOlderDisksHasAnotherTransactionAtTheSameOffsets() {
        var _ = rounds();
        ModelDisk older = east.disk.copy();
        for (int history = 0; history < 2; history++) {
            loseOnlyLogs(older);
            long transaction = pair.nextId();
            assertThat(east.write(ORDERS, transaction)).isTrue();
            assertThat(east.end(transaction, ModelLog.Type.COMMIT)).isTrue();
            east.writeMarkers(Integer.MAX_VALUE);
            var _ = rounds();
        }

        assertThat(west.director.status().refusals(new PromoteStandbyCall.Request(true)))
                .singleElement()
                .matches(refusal -> refusal.reason().contains("visible in part"));
    }

    @Test
    void olderDisksThatLackOnlyRecordsStopTheLinkAtItsLastCut() {
        commit("billing", 0);
        run(west);
        ModelDisk older = east.disk.copy();
        assertThat(east.write(ORDERS, ModelLog.NO_TRANSACTION)).isTrue();
        commit("billing", 2);
        west.copyAllRecords();
        west.director.finishRound();
        west.director.finishRound();

        pair.startFromOlderDisks(east, older);
        run(west);

        assertThat(west.director.status().problem()).contains("has lost metadata");
        assertThat(offsetInWest("billing")).isEqualTo(2);
        assertThat(west.director.status().refusals(new PromoteStandbyCall.Request(true)))
                .isEmpty();
    }

    /** Its last record could be equal by chance, compacted or purged, so the comparison of a leader proves nothing. */
    @ParameterizedTest
    @CsvSource({"compact, true", "compact, false", "delete, true", "delete, false"})
    void rewindIsRefusedOnlyAfterOlderDisks(String policy, boolean hasOlderDisks) {
        var table = new TopicPartition("table", 0);
        east.createTopic("table", 1, Map.of(TopicConfig.CLEANUP_POLICY_CONFIG, policy));
        assertThat(east.write(table, ModelLog.NO_TRANSACTION)).isTrue();
        run(west);
        ModelDisk older = east.disk.copy();
        assertThat(east.write(table, ModelLog.NO_TRANSACTION)).isTrue();
        run(west);
        if (hasOlderDisks) {
            pair.startFromOlderDisks(east, older);
            assertThat(east.write(table, ModelLog.NO_TRANSACTION)).isTrue();
        }
        pair.promote(west, new PromoteStandbyCall.Request(true));
        run(west);

        if (hasOlderDisks) {
            assertThatThrownBy(() -> pair.create(east, List.of(), 60_000, true))
                    .hasMessageContaining("This cluster has started from an older copy of its disks");
        } else {
            pair.create(east, List.of(), 60_000, true);
            run(east);
            assertThat(east.mark("table").rewind().offsets()).containsExactly(2L);
            assertThat(east.log(table).entries).isEqualTo(west.log(table).entries);
        }
    }

    @Test
    void olderDisksThatLackAGroupStopTheLinkButNotTheStartOfOtherGroups() {
        var _ = rounds();
        ModelDisk older = east.disk.copy();
        commit("late", 1);
        var _ = rounds();
        pair.startFromOlderDisks(east, older);
        commit("later", 1);
        run(west);
        assertThat(west.director.status().problem()).contains("has lost metadata");
        assertThat(offsetInWest("late")).isEqualTo(1);
        assertThat(offsetInWest("later")).isZero();
    }

    @Test
    void groupsOfAStoppedTopicAreDeletedOnlyWithThoseOfThePrimary() {
        commit("billing", 1);
        var _ = rounds();
        ModelDisk older = east.disk.copy();
        assertThat(east.write(ORDERS, ModelLog.NO_TRANSACTION)).isTrue();
        var _ = rounds();
        loseOnlyLogs(older);
        commit("console", 1);
        var _ = rounds();
        assertThat(west.director.status().stoppedTopics()).hasSize(1);
        assertThat(offsetInWest("console")).isZero();

        east.disk.groups.remove("console");
        var _ = rounds();
        assertThat(west.disk.groups).doesNotContainKey("console");
        assertThat(offsetInWest("billing")).isEqualTo(1);
        assertThat(rounds()).noneMatch(Step.Count.class::isInstance);
    }

    @Test
    void olderDisksThatLackAResetStopTheLink() {
        commit("billing", 1);
        var _ = rounds();
        ModelDisk older = east.disk.copy();
        commit("billing", 0);
        var _ = rounds();
        pair.startFromOlderDisks(east, older);
        run(west);
        assertThat(west.director.status().problem()).contains("has lost metadata");
        assertThat(offsetInWest("billing")).isZero();
    }

    @Test
    void progressOfAGroupWritesNoMetadataAndItsLossOnlyRepeatsRecords() {
        commit("billing", 0);
        var _ = rounds();
        ModelDisk older = east.disk.copy();
        commit("billing", 1);
        assertThat(rounds()).noneMatch(Step.Count.class::isInstance);
        pair.startFromOlderDisks(east, older);
        var _ = rounds();
        assertThat(offsetInWest("billing")).isZero();
    }

    @Test
    void stoppedCopyGoesOnIfThePrimaryReturnsFromDisksOnWhichItHasNotYielded() {
        beginSwitch();
        ModelDisk older = east.disk.copy();
        runUntil(_ -> phase() == StandbyLink.Phase.STOPPED);
        pair.startFromOlderDisks(east, older);
        var _ = rounds();
        assertThat(phase()).isEqualTo(StandbyLink.Phase.FOLLOWING);
    }

    @Test
    void switchIsAbandonedIfThePrimaryForgetsThatItHasYielded() {
        beginSwitch();
        runUntil(Step.Hold.class::isInstance);
        ModelDisk older = east.disk.copy();
        west.director.finishRound();
        pair.startFromOlderDisks(east, older);

        var _ = rounds();

        assertThat(phase()).isEqualTo(StandbyLink.Phase.FOLLOWING);
        assertThat(east.role().kind()).isEqualTo(PairRole.Kind.PRIMARY);
    }

    /** East loses a record that west has copied, and writes another one at its offset. */
    private void replaceLastRecord() {
        run(west);
        ModelDisk older = east.disk.copy();
        assertThat(east.write(ORDERS, ModelLog.NO_TRANSACTION)).isTrue();
        run(west);
        pair.startFromOlderDisks(east, older);
        assertThat(east.write(ORDERS, ModelLog.NO_TRANSACTION)).isTrue();
    }

    @Test
    void olderPrimaryStopsAlsoTheCopiesThatHaveLostNothing() {
        var whole = new TopicPartition("whole", 0);
        east.createTopic(whole.topic(), 1, Map.of());
        replaceLastRecord();
        run(west);

        assertThat(east.write(whole, ModelLog.NO_TRANSACTION)).isTrue();
        run(west);

        assertThat(west.log(whole).entries).isEmpty();
        assertThat(west.director.status().stoppedTopics()).hasSize(2);
        assertThat(west.director.status().atRisk()).isEqualTo(StandbyStatus.UNKNOWN);
    }

    @Test
    void olderDisksThatLackOnlyASchemaStopTheLink() {
        var _ = rounds();
        ModelDisk older = east.disk.copy();
        east.disk.schemas++;
        var _ = rounds();

        pair.startFromOlderDisks(east, older);
        run(west);

        assertThat(west.director.status().problem()).isEqualTo(StandbyStatus.LOST_HISTORY);
    }

    /** The primary starts from older disks just after the command has compared the counts. */
    @Test
    void linkThatIsCreatedAgainStillNoticesOlderDisks() {
        run(west);
        ModelDisk older = east.disk.copy();
        assertThat(east.write(ORDERS, ModelLog.NO_TRANSACTION)).isTrue();
        run(west);

        pair.create(west, List.of(), 0, false);
        pair.startFromOlderDisks(east, older);
        run(west);

        assertThat(west.director.status().problem()).contains("has lost metadata");
    }

    @Test
    void promotedClusterDoesNotFollowAnOlderPrimaryThatTakesTheRoleBack() {
        replaceLastRecord();
        pair.promote(west, new PromoteStandbyCall.Request(true));
        run(west);
        pair.promote(east, new PromoteStandbyCall.Request(true, true, false));
        run(east);

        assertThatThrownBy(() -> pair.create(west, List.of(), 60_000, true)).hasMessage(StandbyStatus.LOST_HISTORY);
    }

    /** The disks have only copies, although the cluster has been the primary since then. */
    @Test
    void standbyFromDisksFromBeforeASwitchFollowsAgain() {
        run(west);
        ModelDisk older = west.disk.copy();
        for (ModelCluster promoted : List.of(west, east)) {
            pair.promote(promoted, new PromoteStandbyCall.Request(false));
            run(promoted);
            assertThat(promoted.write(ORDERS, ModelLog.NO_TRANSACTION)).isTrue();
            run(promoted.other());
        }
        pair.startFromOlderDisks(west, older);
        run(west);

        pair.create(west, List.of(), 60_000, false);
        run(west);

        assertThat(west.log(ORDERS).entries).hasSize(3).isEqualTo(east.log(ORDERS).entries);
    }
}
