package io.millrace.quorum.ratis.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.CommandResult;
import io.millrace.metadata.MetadataCommand;
import io.millrace.metadata.MetadataCommand.AllocateProducerIds;
import io.millrace.metadata.RandomCommands;
import io.millrace.metadata.TestSeed;
import io.millrace.metadata.codec.CommandCodec;
import io.millrace.metadata.codec.MetadataFormatException;
import io.millrace.quorum.ratis.peer.PeerPosition;
import io.millrace.quorum.ratis.state.QuorumEntry.Heartbeat;
import io.millrace.quorum.ratis.state.QuorumEntry.Submission;
import io.millrace.quorum.ratis.state.QuorumLogState.Outcome;
import io.millrace.quorum.ratis.state.QuorumLogState.Step;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Map;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class QuorumLogStateTest {
    private static final long TERM = 5;

    private QuorumLogState state = QuorumLogState.of(ClusterImage.EMPTY);

    private static Submission submission(
            String peer, long session, long sequence, long firstPending, MetadataCommand command) {
        return new Submission(
                peer,
                session,
                sequence,
                firstPending,
                QuorumEntry.ANY_TERM,
                ByteBuffer.wrap(CommandCodec.encode(command)));
    }

    /** Allocates ten producer ids. */
    private static Submission ids(String peer, long session, long sequence, long firstPending) {
        return submission(peer, session, sequence, firstPending, new AllocateProducerIds(0, 10));
    }

    private Outcome apply(QuorumEntry entry) {
        Step step = state.apply(entry, TERM);
        state = step.after();
        return step.outcome();
    }

    private long allocated() {
        return state.image().nextProducerId();
    }

    @BeforeEach
    void createCluster() {
        long sequence = 0;
        for (MetadataCommand command : RandomCommands.newCluster()) {
            apply(submission("founder", 1, sequence++, 0, command));
        }
        assertThat(state.image().brokers()).hasSize(1);
    }

    @Test
    void refusesADecisionOfAnEarlierController() {
        ByteBuffer ids = ids("a", 1, 1, 1).command();
        long before = allocated();

        assertThat(apply(new Submission("a", 1, 1, 1, TERM - 1, ids)))
                .isInstanceOfSatisfying(
                        Outcome.Completed.class,
                        completed -> assertThat(completed.applied().result())
                                .isInstanceOfSatisfying(
                                        CommandResult.Refused.class,
                                        refused -> assertThat(refused.error()).isEqualTo(Errors.NOT_CONTROLLER)));
        assertThat(allocated()).isEqualTo(before);
        apply(new Submission("a", 1, 2, 2, TERM, ids));
        assertThat(allocated()).isGreaterThan(before);
    }

    @Test
    void appliesARepeatedSubmissionOnce() {
        assertThat(apply(ids("a", 1, 1, 1))).isInstanceOf(Outcome.Completed.class);
        assertThat(apply(ids("a", 1, 2, 1))).isInstanceOf(Outcome.Completed.class);
        assertThat(apply(ids("a", 1, 1, 1))).isEqualTo(new Outcome.Duplicate());
        assertThat(apply(ids("a", 1, 2, 2))).isEqualTo(new Outcome.Duplicate());
        assertThat(allocated()).isEqualTo(20);
    }

    @Test
    void appliesSubmissionsInAnyOrder() {
        apply(ids("a", 1, 3, 1));
        apply(ids("a", 1, 1, 1));
        apply(ids("a", 1, 2, 1));
        assertThat(allocated()).isEqualTo(30);
    }

    @Test
    void ignoresAndForgetsCompletedSequences() {
        apply(ids("a", 1, 2, 1));
        apply(ids("a", 1, 5, 5));
        assertThat(apply(ids("a", 1, 1, 1))).isEqualTo(new Outcome.Duplicate());
        assertThat(apply(ids("a", 1, 4, 1))).isEqualTo(new Outcome.Duplicate());
        assertThat(allocated()).isEqualTo(20);
        assertThat(state.sessions().of("a").applied()).containsExactly(5L);
    }

    @Test
    void rejectsAnEarlierSession() {
        apply(ids("a", 1, 1, 1));
        apply(ids("a", 2, 1, 1));
        assertThat(apply(ids("a", 1, 2, 1))).isEqualTo(new Outcome.StaleSession(2));
        assertThat(apply(ids("b", 1, 1, 1))).isInstanceOf(Outcome.Completed.class);
        assertThat(allocated()).isEqualTo(30);
    }

    @Test
    void completesARefusedCommand() {
        Outcome outcome = apply(submission("a", 1, 1, 1, new AllocateProducerIds(0, -1)));
        assertThat(outcome).isInstanceOf(Outcome.Completed.class);
        assertThat(state.sessions().of("a").applied()).contains(1L);
        assertThat(allocated()).isZero();
    }

    @Test
    void keepsTheHighestPositionsAndForgetsRemovedPeers() {
        apply(ids("a", 1, 1, 1));
        apply(new Heartbeat(
                Map.of("a", new PeerPosition(3, 100), "b", new PeerPosition(3, 90), "founder", PeerPosition.NONE)));
        apply(new Heartbeat(Map.of("a", new PeerPosition(4, 80), "founder", PeerPosition.NONE)));
        assertThat(state.positions().get("a")).isEqualTo(new PeerPosition(4, 100));
        assertThat(state.positions()).doesNotContainKey("b");
        apply(new Heartbeat(Map.of("founder", PeerPosition.NONE)));
        assertThat(state.sessions().byPeer()).containsOnlyKeys("founder");
    }

    @Test
    void failsOnACommandOfANewerVersion() {
        Submission unknown = new Submission("a", 1, 1, 1, QuorumEntry.ANY_TERM, ByteBuffer.wrap(new byte[] {99, 1}));
        assertThatThrownBy(() -> state.apply(unknown, TERM)).isInstanceOf(MetadataFormatException.class);
    }

    @Test
    void decodesEncodedEntries() {
        Submission submission = ids("a", 5, 7, 6);
        assertThat(QuorumEntryCodec.decode(QuorumEntryCodec.encode(submission))).isEqualTo(submission);
        Heartbeat heartbeat = new Heartbeat(Map.of("a", new PeerPosition(1, 2)));
        assertThat(QuorumEntryCodec.decode(QuorumEntryCodec.encode(heartbeat))).isEqualTo(heartbeat);
        assertThatThrownBy(() -> QuorumEntryCodec.decode(new byte[] {1, 9})).hasMessageContaining("newer Millrace");
        assertThatThrownBy(() -> QuorumEntryCodec.decode(new byte[] {1, 1, 0})).hasMessageContaining("incomplete");
    }

    @Test
    void restoresTheStateFromASnapshot() {
        long seed = TestSeed.next();
        RandomCommands commands = new RandomCommands(seed);
        for (int i = 1; i < 100; i++) {
            apply(submission("peer-" + i % 3, 1, i, Math.max(1, i - 10), commands.next(state.image())));
        }
        apply(new Heartbeat(Map.of("peer-1", new PeerPosition(3, 100), "peer-2", PeerPosition.NONE)));
        assertThat(SnapshotFormatV1.decode(SnapshotFormatV1.encode(state)))
                .as("-Dseed=%d", seed)
                .isEqualTo(state);
    }

    @Test
    void rejectsADamagedSnapshot() {
        apply(ids("a", 1, 1, 1));
        byte[] good = SnapshotFormatV1.encode(state);
        for (int at = 0; at < good.length; at++) {
            byte[] damaged = good.clone();
            damaged[at] ^= 0x20;
            assertThatThrownBy(() -> SnapshotFormatV1.decode(damaged))
                    .as("bit flipped at %d", at)
                    .isInstanceOf(MetadataFormatException.class);
            byte[] truncated = Arrays.copyOf(good, at);
            assertThatThrownBy(() -> SnapshotFormatV1.decode(truncated)).isInstanceOf(MetadataFormatException.class);
        }
    }
}
