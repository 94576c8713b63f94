package io.millrace.quorum.ratis;

import static io.millrace.quorum.ratis.TestQuorum.apply;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.millrace.metadata.BrokerRegistration;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.FeatureLevel;
import io.millrace.metadata.MetadataCommand.AllocateProducerIds;
import io.millrace.metadata.MetadataCommand.ChangeConfigs;
import io.millrace.metadata.MetadataCommand.ConfigChange;
import io.millrace.metadata.MetadataCommand.RegisterBroker;
import io.millrace.metadata.MetadataCommand.UnregisterBroker;
import io.millrace.metadata.codec.CommandCodec;
import io.millrace.quorum.local.ClusterFile;
import io.millrace.quorum.ratis.observer.ObserverLog;
import io.millrace.quorum.ratis.peer.PeerPosition;
import io.millrace.quorum.ratis.state.QuorumEntry;
import io.millrace.quorum.ratis.state.QuorumEntryCodec;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Brokers outside the Raft group, and their changes to voters and back. */
@Timeout(300)
@Tag("system")
class ObserverTest {
    @TempDir
    private Path directory;

    private TestQuorum group = new TestQuorum(Path.of(""));

    @BeforeEach
    void createGroup() throws Exception {
        group = new TestQuorum(directory);
        group.createCluster(FeatureLevel.LATEST);
    }

    @AfterEach
    void closeGroup() {
        group.close();
    }

    private ClusterImage latest(int broker) throws Exception {
        return group.log(broker).latest().get(60, TimeUnit.SECONDS);
    }

    @Test
    void runsWithoutRatisAndRestartsWithItsMetadata() throws Exception {
        group.observe(1);
        assertThat(group.allocate(1)).isZero();
        assertThat(group.raft(1)).isEmpty();
        assertThat(group.log(0).membership().members()).hasSize(1);
        await().untilAsserted(() -> assertThat(
                        group.log(0).membership().quorum().members())
                .filteredOn(member -> !member.votes())
                .singleElement()
                .matches(observer -> observer.brokerId() == 1 && observer.end() > 0 && observer.silentMs() >= 0));
        ClusterImage image = group.log(1).image();

        group.kill(0);
        group.kill(1);
        group.restart(1);

        assertThat(group.log(1).image()).isEqualTo(image);
        group.restart(0);
        assertThat(group.allocate(1)).isEqualTo(1);
    }

    /** The leader's heartbeat entries end the sessions of all peers that they do not name. */
    @Test
    void appliesACommandOnceThatIsSentAgainAfterAHeartbeatEntry() throws Exception {
        group.observe(1);
        ByteBuffer command = ByteBuffer.wrap(CommandCodec.encode(new AllocateProducerIds(0, 1)));
        ByteBuffer entry = ByteBuffer.wrap(QuorumEntryCodec.encode(
                new QuorumEntry.Submission(group.peer(1), Long.MAX_VALUE, 1, 1, QuorumEntry.ANY_TERM, command)));
        submitUntilOrdered(1, entry);
        awaitConfirmed(1, group.raft(0).orElseThrow().applied().index());

        submitUntilOrdered(1, entry);

        assertThat(latest(0).nextProducerId()).isEqualTo(1);
    }

    /** Repeats as {@link PendingCommands} does: a leader steps down after a pause of the JVM, even if it is the only voter. */
    private void submitUntilOrdered(int broker, ByteBuffer entry) {
        await().untilAsserted(
                        () -> assertThat(group.log(broker).node().submit(entry.duplicate(), ClientId.randomId(), 1))
                                .succeedsWithin(60, TimeUnit.SECONDS));
    }

    private void awaitConfirmed(int broker, long index) throws IOException {
        String peer = group.peer(broker);
        await().until(() -> group.raft(0)
                        .orElseThrow()
                        .applied()
                        .state()
                        .positions()
                        .getOrDefault(peer, PeerPosition.NONE)
                        .index()
                >= index);
    }

    @Test
    void receivesASnapshotInSeveralParts() throws Exception {
        ConfigResource resource = new ConfigResource(ConfigResource.Type.GROUP, "g");
        apply(
                group.log(0),
                new ChangeConfigs(List.of(new ConfigChange(resource, Map.of("k", "x".repeat(2_500_000)), List.of()))));

        assertThat(group.observe(1).image()).isEqualTo(latest(0));
    }

    @Test
    void receivesASnapshotIfTheEntriesAreGone() throws Exception {
        group.observe(1);
        group.kill(1);
        for (int i = 0; i < 700; i++) {
            var _ = group.log(0).submit(new AllocateProducerIds(0, 1));
        }
        await().until(() -> group.division(0).getRaftLog().getStartIndex() > 400);
        latest(0);

        group.restart(1);

        assertThat(group.allocate(1)).isEqualTo(700);
    }

    @Test
    void fetchesFromAnotherVoterWithoutTheLeaderAndLeavesAVoterThatIsCutOff() throws Exception {
        group.join(1, 2);
        group.observe(3);
        int leader = group.leader();
        int first = (leader + 1) % 3;
        int second = (leader + 2) % 3;

        group.block(3, leader);
        group.block(3, second);
        group.allocate(leader);
        await().until(() -> group.log(3).image().nextProducerId() == 1);
        await().until(() -> group.log(first).image().nextProducerId() == 1);

        group.heal();
        group.block(3, leader);
        group.block(leader, first);
        group.block(second, first);
        group.allocate(leader);
        await().until(() -> group.log(3).image().nextProducerId() == 2);
        assertThat(group.log(first).image().nextProducerId()).isEqualTo(1);
    }

    /** A listener of the image blocks the observer's thread, as a stalled disk does. */
    @Test
    void learnsOfANewLeaderWhileItCannotApplyEntries() throws Exception {
        group.join(1);
        RatisMetadataLog observer = group.observe(2);
        CompletableFuture<Void> blocked = new CompletableFuture<>();
        CompletableFuture<Void> released = new CompletableFuture<>();
        observer.subscribe((before, after, delta) -> {
            if (after.nextProducerId() > 0) {
                blocked.complete(null);
                released.join();
            }
        });
        try {
            group.allocate(0);
            blocked.get(60, TimeUnit.SECONDS);
            int next = 1 - group.leader();

            group.changeVoters(next);

            await().until(() -> observer.membership().leader().equals(Optional.of(group.peer(next))));
        } finally {
            released.complete(null);
        }
    }

    @Test
    void findsVotersThatItHasNeverHeardOf() throws Exception {
        group.observe(1);
        group.kill(1);
        group.observe(2);
        group.changeVoters(0, 2);
        group.changeVoters(2);
        group.awaitWithoutRatis(0);
        group.kill(0);

        group.restart(1);

        assertThat(group.allocate(1)).isZero();
    }

    @Test
    void voterThatIsRemovedWhileItIsDownKeepsItsTermAndVoteAndVotesAgain() throws Exception {
        group.join(1, 2);
        group.log(0)
                .membership()
                .transferLeadership(group.peer(1))
                .exceptionally(failure -> null)
                .get(60, TimeUnit.SECONDS);
        int leader = group.leader();
        int removed = (leader + 1) % 3;
        int other = (leader + 2) % 3;
        assertThat(group.allocate(removed)).isZero();
        RaftStorageMetadata vote = vote(removed);
        group.kill(removed);
        group.changeVoters(leader, other);

        group.restart(removed);
        assertThat(group.allocate(removed)).isEqualTo(1);
        group.awaitWithoutRatis(removed);
        group.kill(removed);
        group.restart(removed);
        assertThat(group.raft(removed)).isEmpty();
        assertThat(group.allocate(removed)).isEqualTo(2);

        RaftNode again = group.log(removed).node().role().raftFor(PeerRequestType.APPEND_ENTRIES);
        RaftStorageMetadata kept =
                again.division().getRaftStorage().getMetadataFile().getMetadata();
        assertThat(kept.getTerm() > vote.getTerm() || kept.equals(vote))
                .as("%s after %s", kept, vote)
                .isTrue();
        group.changeVoters(0, 1, 2);
        await("the end of the observer")
                .until(() -> ObserverLog.read(RatisProperties.observer(group.metaDirectory(removed)))
                                .index()
                        < 0);
        await().until(() -> Stream.of(removed, other)
                .noneMatch(broker -> group.log(broker).membership().isChanging()));
        group.kill(leader);
        assertThat(group.allocate(removed)).isEqualTo(3);
    }

    /** Ratis writes a snapshot when it stops. The leader has only the one with which the group began. */
    @Test
    void addsAFormerVoterWhoseSnapshotIsNewerThanTheLeaders() throws Exception {
        group.join(1);
        group.changeVoters(0);
        group.awaitWithoutRatis(1);

        group.changeVoters(0, 1);

        assertThat(group.allocate(1)).isZero();
        assertThat(group.division(0).getStateMachine().getLatestSnapshot().getTerm())
                .isZero();
    }

    private RaftStorageMetadata vote(int broker) throws IOException {
        return group.division(broker).getRaftStorage().getMetadataFile().getMetadata();
    }

    /** The leader has both entries of the change and needs the vote of broker 1, which has only the first. */
    @Test
    void votesAfterARestartDuringItsPromotion() throws Exception {
        group.observe(1);
        QuorumMembership leader = group.log(0).membership();
        group.slowDown(Duration.ofMillis(50), TestQuorum.FAST);
        var promotion = leader.change(List.of(group.member(0), group.member(1)));
        await("the second entry in the leader's log")
                .pollInterval(Duration.ofMillis(1))
                .until(() -> promotion.isDone() || (leader.members().size() == 2 && !leader.isChanging()));
        group.kill(1);
        group.kill(0);
        group.slowDown(Duration.ZERO, TestQuorum.FAST);

        group.restart(1);
        group.restart(0);

        assertThat(group.allocate(1)).isZero();
    }

    @Test
    void rejectsAnOlderCopyOfItsDirectory() throws Exception {
        group.observe(1);
        Path backup = directory.resolve("backup");
        TestQuorum.copy(group.metaDirectory(1), backup);
        group.allocate(1);
        awaitConfirmed(1, group.log(1).node().role().position().index());
        group.kill(1);

        group.useDirectory(1, backup);
        group.restart(1);

        assertThat(group.log(1).failure().get(60, TimeUnit.SECONDS)).hasMessageContaining("is an older copy");
    }

    @Test
    void describesAnObserverThatIsDownAfterTheLeaderHasRestarted() throws Exception {
        group.observe(1);
        register(1);
        group.kill(1);
        group.kill(0);

        group.restart(0);
        latest(0);

        assertThat(group.log(0).membership().quorum().members())
                .anyMatch(member -> member.brokerId() == 1 && !member.votes() && member.end() >= 0);
    }

    private void register(int broker) throws Exception {
        Uuid directoryId = group.settings(broker).identity().directoryId();
        apply(
                group.log(broker),
                new RegisterBroker(new BrokerRegistration(broker, directoryId, 0, List.of(), null, false)));
    }

    @Test
    void removedBrokerReceivesNoEntries() throws Exception {
        group.observe(1);
        apply(group.log(0), new UnregisterBroker(1));
        group.allocate(0);

        await().until(() -> group.log(1).membership().leader().isEmpty());
        assertThat(group.log(1).image().nextProducerId()).isZero();
    }

    @Test
    void leaderNoticesThatTheProcessHasEnded() throws Exception {
        group.observe(1);
        QuorumMembership leader = group.log(0).membership();
        String peer = group.peer(1);
        await().until(() ->
                leader.isConnected(peer) && leader.refusedSince(peer).isEmpty());

        group.log(1).close();

        await().until(() ->
                !leader.isConnected(peer) && leader.refusedSince(peer).isPresent());
    }

    @Test
    void recoversTheClusterFromAnObserverThatWasAVoter() throws Exception {
        group.join(1);
        group.changeVoters(0);
        group.awaitWithoutRatis(1);
        register(1);
        group.allocate(1);
        ClusterFile.create(group.metaDirectory(1), group.settings(1).identity().clusterId(), 0);
        assertThatThrownBy(() -> QuorumRecovery.plan(group.metaDirectory(1))).hasMessage("The broker is running");
        group.kill(0);
        group.kill(1);

        QuorumRecovery.plan(group.metaDirectory(1)).recover();
        group.restart(1);

        assertThat(latest(1).nextProducerId()).isEqualTo(1_000_000_001);
    }
}
