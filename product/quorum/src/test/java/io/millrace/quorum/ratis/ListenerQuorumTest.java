package io.millrace.quorum.ratis;

import static io.millrace.quorum.ratis.TestQuorum.apply;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.millrace.metadata.CommandResult;
import io.millrace.metadata.FeatureLevel;
import io.millrace.metadata.MetadataCommand.RaiseFeatureLevel;
import io.millrace.quorum.ratis.state.QuorumMember.Role;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A quorum below feature level 7, whose brokers without a vote are listeners, and its upgrade. */
@Timeout(300)
@Tag("system")
class ListenerQuorumTest {
    @TempDir
    private Path directory;

    private TestQuorum group = new TestQuorum(Path.of(""));

    @BeforeEach
    void createGroup() throws Exception {
        group = new TestQuorum(directory);
        group.createCluster(FeatureLevel.ACCESS);
        group.join(1, 2);
    }

    @AfterEach
    void closeGroup() {
        group.close();
    }

    private void changeRole(int broker, Role role) throws Exception {
        String peer = group.peer(broker);
        group.change(group.log(group.leader()).membership().members().stream()
                .map(member -> member.peer().equals(peer) ? member.withRole(role) : member)
                .toList());
    }

    /** Ratis leaves it the role of a voter, and shuts it down when it starts an election in which it has no vote. */
    @Test
    void keepsADemotedVoterRunningWithoutALeaderAndPromotesItAgain() throws Exception {
        int leader = group.leader();
        int demoted = (leader + 1) % 3;
        changeRole(demoted, Role.LISTENER);
        assertThat(group.allocate(demoted)).isZero();
        RaftNode raft = group.raft(demoted).orElseThrow();

        group.isolate(demoted);
        await("several election timeouts without a shutdown")
                .during(TestQuorum.FAST.electionMax().multipliedBy(3))
                .until(raft::isAlive);
        group.heal();
        changeRole(demoted, Role.VOTER);
        group.kill((leader + 2) % 3);

        assertThat(group.allocate(demoted)).isEqualTo(1);
    }

    /** The isolated broker still considers itself a voter, and starts elections. */
    @Test
    void demotesAVoterWhileItIsIsolated() throws Exception {
        int isolated = (group.leader() + 1) % 3;
        group.isolate(isolated);
        changeRole(isolated, Role.LISTENER);
        await("an election of the isolated broker")
                .until(() -> group.log(isolated).membership().leader().isEmpty());

        group.heal();

        assertThat(group.allocate(isolated)).isZero();
        assertThat(group.log(isolated).failure()).isNotDone();
    }

    @Test
    void listenersBecomeObserversWhenTheLevelIsRaisedAndCanVoteLater() throws Exception {
        int leader = group.leader();
        int running = (leader + 1) % 3;
        int down = (leader + 2) % 3;
        changeRole(running, Role.LISTENER);
        changeRole(down, Role.LISTENER);
        assertThat(group.allocate(down)).isZero();
        group.kill(down);
        Path vote = Files.writeString(group.metaDirectory(down).resolve("listener-vote"), "3 candidate\n");
        assertThat(RatisProperties.observer(group.metaDirectory(running))).doesNotExist();

        assertThat(apply(group.log(running), new RaiseFeatureLevel(FeatureLevel.SELF_REPAIR))
                        .result())
                .isEqualTo(new CommandResult.Done());
        group.changeVoters(leader);
        assertThat(group.allocate(running)).isEqualTo(1);
        group.awaitWithoutRatis(running);
        group.restart(down);
        group.log(down).latest().get(60, TimeUnit.SECONDS);
        group.awaitWithoutRatis(down);

        group.reconcile();
        assertThat(group.allocate(down)).isEqualTo(2);
        assertThat(vote).doesNotExist();
        assertThat(group.division(group.leader()).getInfo().getCurrentTerm())
                .as("the term of the listener's vote")
                .isGreaterThanOrEqualTo(3);
        await().until(() -> Stream.of(running, down)
                .noneMatch(broker -> group.log(broker).membership().isChanging()));
        group.kill(leader);
        assertThat(group.allocate(running)).isEqualTo(3);
    }
}
