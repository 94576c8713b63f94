package io.millrace.quorum.ratis.listener;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.millrace.metadata.FeatureLevel;
import io.millrace.metadata.MetadataCommand.AllocateProducerIds;
import io.millrace.quorum.ratis.QuorumMembership;
import io.millrace.quorum.ratis.RatisMetadataLog;
import io.millrace.quorum.ratis.TestQuorum;
import io.millrace.quorum.ratis.state.QuorumMember;
import io.millrace.quorum.ratis.state.QuorumMember.Role;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("system")
class ListenerVotesTest {
    /** Else the leader of term 6 could commit entries with this peer that the leader of term 7, for whom it voted, does not have. */
    @Test
    void refusesTheLeaderOfAnEarlierTermAlsoAfterARestart(@TempDir Path directory) throws IOException {
        assertThat(new ListenerVotes(directory).refusal(entriesOf(1))).isEmpty();
        Files.writeString(directory.resolve(ListenerVotes.FILE), "7 candidate\n");
        var votes = new ListenerVotes(directory);
        assertThat(votes.refusal(entriesOf(7))).isEmpty();
        assertThat(votes.refusal(entriesOf(6)))
                .hasValueSatisfying(reply -> assertThat(reply.getTerm()).isEqualTo(7))
                .hasValueSatisfying(reply -> assertThat(reply.getResult()).isEqualTo(AppendResult.NOT_LEADER));
        assertThat(votes.refusal(InstallSnapshotRequestProto.newBuilder()
                        .setLeaderTerm(6)
                        .build()))
                .hasValueSatisfying(reply -> assertThat(reply.getTerm()).isEqualTo(7));
    }

    private static AppendEntriesRequestProto entriesOf(long leaderTerm) {
        return AppendEntriesRequestProto.newBuilder().setLeaderTerm(leaderTerm).build();
    }

    /** The leader knows that the second broker is a voter. The second broker does not, and is the only one that can vote for the first. */
    @Test
    void electsTheLeaderAgainThatWasIsolatedWhileItPromotedAListener(@TempDir Path directory) throws Exception {
        try (TestQuorum group = new TestQuorum(directory)) {
            interruptPromotion(group);
            TestQuorum.apply(group.log(1), new AllocateProducerIds(0, 1));
            assertThat(group.awaitSameImage().nextProducerId()).isEqualTo(1);
        }
    }

    /** The next change stops the {@link SurplusLogAppender}. The leader must go on counting the confirmations of the promoted broker. */
    @Test
    void commitsTheNextChangeOfMembersAfterAnInterruptedPromotion(@TempDir Path directory) throws Exception {
        try (TestQuorum group = new TestQuorum(directory)) {
            interruptPromotion(group);
            group.start(2);
            group.change(
                    List.of(group.member(0, Role.VOTER), group.member(1, Role.VOTER), group.member(2, Role.LISTENER)));
            TestQuorum.apply(group.log(2), new AllocateProducerIds(0, 1));
            assertThat(group.awaitSameImage().nextProducerId()).isEqualTo(1);
        }
    }

    /** A late request must not make it forget its vote in term 7. */
    @Test
    void refusesACandidateOfAnEarlierTerm(@TempDir Path directory) throws IOException {
        try (TestQuorum group = new TestQuorum(directory)) {
            RaftServer.Division listener = group.startRaft(1);
            var votes = new ListenerVotes(directory);
            assertThat(vote(votes, listener, "a", 7).getServerReply().getSuccess())
                    .isTrue();
            RequestVoteReplyProto late = vote(votes, listener, "b", 6);
            assertThat(late.getServerReply().getSuccess()).isFalse();
            assertThat(late.getTerm()).isEqualTo(7);
            assertThat(vote(votes, listener, "b", 7).getServerReply().getSuccess())
                    .isFalse();
            assertThat(vote(votes, listener, "b", 8).getServerReply().getSuccess())
                    .isTrue();
        }
    }

    private static RequestVoteReplyProto vote(
            ListenerVotes votes, RaftServer.Division listener, String candidate, long term) throws IOException {
        var request = RequestVoteRequestProto.newBuilder()
                .setServerRequest(RaftRpcRequestProto.newBuilder()
                        .setRequestorId(RaftPeerId.valueOf(candidate).toByteString()))
                .setCandidateTerm(term)
                .setCandidateLastEntry(TermIndex.valueOf(1, 1).toProto());
        return votes.vote(listener, request.build(), listener.getRaftServer()::requestVote);
    }

    /** The leader has both entries of the change, and broker 1 only the first. */
    @Test
    void votesAfterARestartDuringItsPromotion(@TempDir Path directory) throws Exception {
        try (TestQuorum group = new TestQuorum(directory)) {
            var promotion = startPromotion(group);
            QuorumMembership leader = group.log(0).membership();
            await("the second entry in the leader's log")
                    .pollInterval(Duration.ofMillis(1))
                    .until(() ->
                            promotion.isDone() || (leader.members().getLast().isVoter() && !leader.isChanging()));
            group.kill(1);
            group.kill(0);
            group.slowDown(Duration.ZERO, TestQuorum.FAST);
            group.restart(1);
            group.restart(0);
            TestQuorum.apply(group.log(1), new AllocateProducerIds(0, 1));
            assertThat(group.awaitSameImage().nextProducerId()).isEqualTo(1);
        }
    }

    /** Creates a group with broker 1 as a listener, and asks for its promotion on a slow network. */
    private static CompletableFuture<Void> startPromotion(TestQuorum group) throws Exception {
        RatisMetadataLog first = group.createCluster(FeatureLevel.ACCESS);
        group.admit(1);
        group.start(1);
        List<QuorumMember> withListener = List.of(group.member(0, Role.VOTER), group.member(1, Role.LISTENER));
        List<QuorumMember> withVoter = List.of(group.member(0, Role.VOTER), group.member(1, Role.VOTER));
        group.change(withListener);

        group.slowDown(Duration.ofMillis(100), TestQuorum.FAST); // the entry is still on its way when the network fails
        return first.membership().change(withVoter);
    }

    /** Creates a group of two voters whose leader was elected during the promotion of broker 1. */
    private static void interruptPromotion(TestQuorum group) throws Exception {
        var promotion = startPromotion(group);
        RatisMetadataLog first = group.log(0);
        await("the new voter in the leader's log")
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(1))
                .until(() -> first.membership().members().stream().allMatch(each -> each.role() == Role.VOTER));
        group.isolate(1);
        await("the end of its leadership").until(() -> !first.membership().isLeader());
        group.slowDown(Duration.ZERO, TestQuorum.FAST);
        group.heal();

        assertThat(group.leader()).isBetween(0, 1);
        assertThat(promotion.handle((done, failure) -> true).get(60, TimeUnit.SECONDS))
                .isTrue();
    }
}
