package io.millrace.quorum.ratis.listener;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.millrace.quorum.ratis.TestQuorum;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftServer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("system")
class PeerRoleTest {
    /** Ratis would wait for the end of the election timer's thread, and hold the lock that this thread waits for. */
    @Test
    void promotesAListenerWhileItsElectionTimerIsDue(@TempDir Path directory) throws Exception {
        TestQuorum group = new TestQuorum(directory);
        RaftServer.Division division = group.startRaft(1);
        RaftPeer leader = group.raftPeer(0);
        RaftPeer self = group.raftPeer(1);
        FutureTask<Boolean> promotion = new FutureTask<>(() -> {
            synchronized (division) {
                await("the election timer").atMost(Duration.ofMinutes(1)).until(() -> isTimerBlocked(self));
                return division.getRaftServer()
                        .appendEntries(promotion(division, leader, self))
                        .getServerReply()
                        .getSuccess();
            }
        });

        Thread.ofPlatform().daemon().start(promotion);

        assertThat(promotion.get(90, TimeUnit.SECONDS)).isTrue();
        assertThat(division.getInfo().isListener()).isFalse();
        group.close(); // would never return after a deadlock
    }

    private static boolean isTimerBlocked(RaftPeer peer) {
        return Thread.getAllStackTraces().keySet().stream()
                .anyMatch(thread -> thread.getName().startsWith(peer.getId().toString())
                        && thread.getName().contains("FollowerState")
                        && thread.getState() == Thread.State.BLOCKED);
    }

    private static AppendEntriesRequestProto promotion(RaftServer.Division division, RaftPeer leader, RaftPeer self) {
        return AppendEntriesRequestProto.newBuilder()
                .setServerRequest(RaftRpcRequestProto.newBuilder()
                        .setRequestorId(leader.getId().toByteString())
                        .setReplyId(self.getId().toByteString())
                        .setRaftGroupId(RaftGroupIdProto.newBuilder()
                                .setId(division.getGroup().getGroupId().toByteString())))
                .setLeaderTerm(1)
                .setLeaderCommit(-1)
                .addEntries(LogEntryProto.newBuilder()
                        .setTerm(1)
                        .setIndex(0)
                        .setConfigurationEntry(RaftConfigurationProto.newBuilder()
                                .addPeers(leader.getRaftPeerProto())
                                .addPeers(self.getRaftPeerProto())))
                .build();
    }
}
