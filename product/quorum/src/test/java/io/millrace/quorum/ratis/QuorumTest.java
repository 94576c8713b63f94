package io.millrace.quorum.ratis;

import static io.millrace.quorum.ratis.TestQuorum.apply;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.FeatureLevel;
import io.millrace.metadata.MetadataCommand.AllocateProducerIds;
import io.millrace.metadata.MetadataCommand.UnregisterBroker;
import io.millrace.metadata.MetadataLog.Applied;
import io.millrace.quorum.ratis.RatisSettings.Timing;
import io.millrace.quorum.ratis.state.QuorumMember;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A quorum of several brokers: joining, elections, partitions, and changes of its members. */
@Timeout(300)
@Tag("system")
class QuorumTest {
    private static final Timing SLOW = new Timing(
            Duration.ofMillis(600),
            Duration.ofMillis(1200),
            Duration.ofMillis(50),
            Duration.ofMillis(100),
            Duration.ofSeconds(1),
            Duration.ofSeconds(50),
            Duration.ofMillis(500),
            Duration.ofSeconds(4));

    /** For tests in which a pause of the machine must not cause an election. */
    static final Timing STABLE = new Timing(
            Duration.ofSeconds(7),
            Duration.ofSeconds(8),
            SLOW.firstElectionMin(),
            SLOW.firstElectionMax(),
            Duration.ofSeconds(7),
            SLOW.submit(),
            SLOW.heartbeat(),
            Duration.ofSeconds(30));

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

    private void joinWithStableLeader() throws Exception {
        group.log(0).close();
        group.slowDown(Duration.ZERO, STABLE);
        group.restart(0);
        group.join(1, 2);
    }

    private long allocate(int broker) throws Exception {
        return group.allocate(broker);
    }

    private List<QuorumMember> voters() {
        return group.log(group.leader()).membership().members();
    }

    @Test
    void appliesTheSameCommandsOnAllBrokersThatJoin() throws Exception {
        group.join(1, 2);
        assertThat(voters()).hasSize(3);
        for (int i = 0; i < 30; i++) {
            assertThat(allocate(i % 3)).isEqualTo(i);
        }
        assertThat(group.awaitSameImage().nextProducerId()).isEqualTo(30);
        group.join(3);
        assertThat(voters()).hasSize(3);
        assertThat(allocate(3)).isEqualTo(30);
        assertThat(group.awaitSameImage()).isEqualTo(group.log(3).image());
    }

    @Test
    void keepsAcknowledgedCommandsWhenTheLeaderIsKilled() throws Exception {
        group.join(1, 2);
        for (int i = 0; i < 10; i++) {
            allocate(0);
        }
        int leader = group.leader();
        group.kill(leader);
        int other = (leader + 1) % 3;
        assertThat(allocate(other)).isEqualTo(10);
        group.restart(leader);
        assertThat(allocate(leader)).isEqualTo(11);
        assertThat(group.awaitSameImage().nextProducerId()).isEqualTo(12);
    }

    @Test
    void acknowledgesCommandsOnlyWithAMajority() throws Exception {
        group.join(1, 2);
        int leader = group.leader();
        allocate(leader);
        group.kill((leader + 1) % 3);
        group.kill((leader + 2) % 3);
        CompletableFuture<Applied> pending = group.log(leader).submit(new AllocateProducerIds(0, 1));
        await().during(Duration.ofMillis(600)).until(() -> !pending.isDone());
        group.restart((leader + 1) % 3);
        assertThat(pending.get(60, TimeUnit.SECONDS).image().nextProducerId()).isEqualTo(2);
        assertThat(group.awaitSameImage().nextProducerId()).isEqualTo(2);
    }

    /** On a busy machine votes can take longer than a broker waits for a leader after startup. */
    @Test
    void electsALeaderWhenAllBrokersAreSlowAfterARestart() throws Exception {
        group.join(1, 2);
        group.kill(0);
        group.kill(1);
        group.kill(2);
        group.slowDown(Duration.ofMillis(50), SLOW);
        group.restart(0);
        group.restart(1);
        group.restart(2);
        assertThat(allocate(group.leader())).isZero();
    }

    @Test
    void replacesAnIsolatedLeader() throws Exception {
        group.join(1, 2);
        int old = group.leader();
        group.isolate(old);
        CompletableFuture<Applied> pendingOnOld = group.log(old).submit(new AllocateProducerIds(0, 1));
        int other = (old + 1) % 3;
        List<Long> producerIds = new ArrayList<>();
        for (int i = 0; i < 5; i++) {
            producerIds.add(allocate(other));
        }
        assertThat(producerIds).isSorted().doesNotHaveDuplicates();
        assertThat(group.log(old).image().nextProducerId()).isZero();
        group.heal();
        assertThat(pendingOnOld.get(60, TimeUnit.SECONDS).image().nextProducerId())
                .isEqualTo(6);
        assertThat(group.awaitSameImage().nextProducerId()).isEqualTo(6);
    }

    @Test
    void keepsTheLeaderWhenAFollowerCanOnlyReceive() throws Exception {
        joinWithStableLeader();
        int leader = group.leader();
        int receiver = (leader + 1) % 3;
        group.block(receiver, leader);
        group.block(receiver, (leader + 2) % 3);
        for (int i = 0; i < 10; i++) {
            allocate(leader);
        }
        await().during(STABLE.electionMax().plusSeconds(1))
                .until(() -> group.log(leader).membership().isLeader());
        group.heal();
        assertThat(group.awaitSameImage().nextProducerId()).isEqualTo(10);
    }

    @Test
    void sendsASnapshotToALaggingBrokerAndToANewOne() throws Exception {
        group.join(1, 2);
        int away = (group.leader() + 1) % 3;
        group.kill(away);
        int leader = group.leader();
        List<Long> seen = Collections.synchronizedList(new ArrayList<>());
        for (int i = 0; i < 700; i++) {
            var _ = group.log(leader).submit(new AllocateProducerIds(0, 1));
        }
        group.log(leader).latest().get(60, TimeUnit.SECONDS);
        await("a snapshot instead of the first entries")
                .until(() -> group.division(leader).getRaftLog().getStartIndex() > 400);
        group.restart(away);
        group.log(away).subscribe((before, after, delta) -> seen.add(after.version()));
        group.join(3);
        assertThat(group.awaitSameImage().nextProducerId()).isEqualTo(700);
        assertThat(seen).isSorted();
        assertThat(allocate(away)).isEqualTo(700);
        assertThat(allocate(3)).isEqualTo(701);
    }

    @Test
    void addsABrokerWithAnEmptyDirectoryWithoutNewCommands() throws Exception {
        group.join(1, 2);
        int empty = (group.leader() + 1) % 3;
        List<QuorumMember> without = group.log(group.leader()).membership().members().stream()
                .filter(member -> !member.peer().equals(peer(empty)))
                .toList();
        group.kill(empty);
        group.change(without);
        apply(group.log(group.leader()), new UnregisterBroker(empty));
        group.replaceDirectory(empty);
        group.join(empty);
        assertThat(voters()).hasSize(3);
        assertThat(group.awaitSameImage()).isEqualTo(group.log(empty).image());
    }

    private String peer(int broker) {
        try {
            return group.peer(broker);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void replacesARemovedLeaderAndPromotesAnObserver() throws Exception {
        group.join(1, 2, 3);
        int leaving = group.leader();

        RatisMetadataLog excluded = group.exclude(leaving);
        await().untilAsserted(() -> {
            group.reconcile();
            List<QuorumMember> members = group.log(group.leader()).membership().members();
            assertThat(members).hasSize(3);
            assertThat(members).noneMatch(member -> member.peer().equals(peer(leaving)));
        });
        excluded.close();
        assertThat(allocate(group.leader())).isZero();
        group.awaitSameImage();
    }

    @Test
    void transfersLeadership() throws Exception {
        joinWithStableLeader();
        int leader = group.leader();
        int next = (leader + 1) % 3;
        group.log((leader + 2) % 3).membership().transferLeadership(peer(next)).get(60, TimeUnit.SECONDS);
        assertThat(group.leader()).isEqualTo(next);
        allocate(leader);
        group.awaitSameImage();
    }

    @Test
    void rejectsABrokerWithAnOlderCopyOfItsDirectory() throws Exception {
        group.join(1, 2);
        int outdated = (group.leader() + 1) % 3;
        Path backup = directory.resolve("backup");
        TestQuorum.copy(group.metaDirectory(outdated), backup);
        long backupEnd = group.division(outdated).getRaftLog().getNextIndex();
        for (int i = 0; i < 20; i++) {
            allocate(group.leader());
        }
        await().until(() -> LongStream.of(0, 1, 2).allMatch(broker -> confirmed((int) broker, outdated) > backupEnd));
        group.kill(outdated);
        group.useDirectory(outdated, backup);
        group.restart(outdated);
        assertThat(group.log(outdated).failure().get(60, TimeUnit.SECONDS))
                .hasMessageContaining("is an older copy")
                .hasMessageContaining(peer(outdated));
        assertThat(allocate(group.leader())).isEqualTo(20);
        group.exclude(outdated);
    }

    @Test
    void voterThatHasLostConfirmedEntriesDoesNotElectALaggingOne() throws Exception {
        group.join(1, 2);
        int leader = group.leader();
        int lagging = (leader + 1) % 3;
        int damaged = (leader + 2) % 3;
        group.kill(lagging);
        Path backup = directory.resolve("backup");
        TestQuorum.copy(group.metaDirectory(damaged), backup);
        allocate(leader);
        group.kill(leader);
        group.kill(damaged);
        Files.copy(
                group.metaDirectory(damaged).resolve("ratis/witness"),
                backup.resolve("ratis/witness"),
                StandardCopyOption.REPLACE_EXISTING);
        group.useDirectory(damaged, backup);

        group.restart(lagging);
        assertThatThrownBy(() -> group.restart(damaged)).hasMessageContaining("this broker has confirmed entry");
        group.restart(leader);
        assertThat(allocate(lagging)).isEqualTo(1);
    }

    /** The last entry that a broker knows another one to have confirmed. */
    private long confirmed(int broker, int of) {
        var position =
                group.raft(broker).orElseThrow().applied().state().positions().get(peer(of));
        return position == null ? -1 : position.index();
    }

    @Test
    void rejectsAPeerOfAnotherCluster() throws Exception {
        try (TestQuorum other = new TestQuorum(directory.resolve("other"), new Uuid(8, 8))) {
            RatisMetadataLog otherLog = other.start(1);
            List<QuorumMember> withOther =
                    new ArrayList<>(group.log(0).membership().members());
            withOther.add(other.member(1));
            assertThatThrownBy(() -> group.log(0).membership().change(withOther).get(60, TimeUnit.SECONDS))
                    .isNotNull();
            assertThat(group.log(0).membership().members()).hasSize(1);
            assertThat(otherLog.image()).isEqualTo(ClusterImage.EMPTY);
            assertThat(allocate(0)).isZero();
        }
    }
}
