package io.millrace.quorum.ratis.state;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.CommandResult;
import io.millrace.metadata.MetadataCommand;
import io.millrace.metadata.MetadataLog.Applied;
import io.millrace.metadata.UnsupportedFeatureLevelException;
import io.millrace.metadata.codec.CommandCodec;
import io.millrace.metadata.codec.MetadataFormatException;
import io.millrace.metadata.command.CommandProcessor;
import io.millrace.quorum.ratis.peer.PeerPosition;
import java.nio.ByteBuffer;
import java.util.Map;
import org.apache.kafka.common.protocol.Errors;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;

/**
 * The state after the entries of the Raft log so far. Immutable. Applying an entry is deterministic, so all brokers have the same state.
 *
 * @param sessions detects submissions that are sent again
 * @param positions for each peer, the last entry it is known to have confirmed. Reveals a data directory that was replaced by an older copy
 */
public record QuorumLogState(ClusterImage image, SubmissionSessions sessions, PMap<String, PeerPosition> positions) {
    public static QuorumLogState of(ClusterImage image) {
        return new QuorumLogState(image, SubmissionSessions.EMPTY, HashTreePMap.empty());
    }

    /** The state after an entry, and the outcome for the broker that submitted it. */
    public record Step(QuorumLogState after, Outcome outcome) {}

    /** What became of an entry. */
    public sealed interface Outcome {
        /** The command was applied or refused, or there was none. */
        record Completed(Applied applied) implements Outcome {}

        /** The submission was applied before. */
        record Duplicate() implements Outcome {}

        /** The submission belongs to an earlier session of its peer. */
        record StaleSession(long newestSession) implements Outcome {}

        /** A bug: applying the command threw an exception. It changed nothing, on any broker. */
        record Failed(RuntimeException exception) implements Outcome {}

        /** The entry was a heartbeat. */
        record Heartbeat() implements Outcome {}
    }

    /**
     * @param term of the leader that ordered the entry
     * @throws MetadataFormatException if this version of Millrace does not know the command. The broker cannot continue without it
     * @throws UnsupportedFeatureLevelException if this version of Millrace does not support the feature level that the command sets
     */
    public Step apply(QuorumEntry entry, long term) {
        return switch (entry) {
            case QuorumEntry.Submission submission -> apply(submission, term);
            case QuorumEntry.Heartbeat heartbeat -> new Step(after(heartbeat), new Outcome.Heartbeat());
        };
    }

    private Step apply(QuorumEntry.Submission submission, long term) {
        return switch (sessions.check(submission)) {
            case STALE ->
                new Step(
                        this,
                        new Outcome.StaleSession(sessions.of(submission.peer()).id()));
            case DUPLICATE -> new Step(this, new Outcome.Duplicate());
            case NEW -> {
                boolean isFromOtherTerm = submission.term() != QuorumEntry.ANY_TERM && submission.term() != term;
                Outcome outcome = isFromOtherTerm ? refuse(submission, term) : apply(submission.command());
                ClusterImage after = outcome instanceof Outcome.Completed completed
                        ? completed.applied().image()
                        : image;
                yield new Step(new QuorumLogState(after, sessions.with(submission), positions), outcome);
            }
        };
    }

    private Outcome refuse(QuorumEntry.Submission submission, long term) {
        String reason = "The change was decided by the controller of term " + submission.term()
                + ", but the current term is " + term;
        return new Outcome.Completed(new Applied(image, new CommandResult.Refused(Errors.NOT_CONTROLLER, reason)));
    }

    private Outcome apply(ByteBuffer encoded) {
        if (!encoded.hasRemaining()) {
            return new Outcome.Completed(new Applied(image, new CommandResult.Done()));
        }
        MetadataCommand command = CommandCodec.decode(encoded.duplicate());
        try {
            return new Outcome.Completed(CommandProcessor.apply(image, command));
        } catch (UnsupportedFeatureLevelException e) {
            throw e;
        } catch (RuntimeException e) {
            return new Outcome.Failed(e);
        }
    }

    private QuorumLogState after(QuorumEntry.Heartbeat heartbeat) {
        PMap<String, PeerPosition> confirmed = HashTreePMap.empty();
        for (Map.Entry<String, PeerPosition> peer : heartbeat.positions().entrySet()) {
            PeerPosition known = positions.getOrDefault(peer.getKey(), PeerPosition.NONE);
            confirmed = confirmed.plus(peer.getKey(), known.max(peer.getValue()));
        }
        return new QuorumLogState(image, sessions.retain(heartbeat.positions().keySet()), confirmed);
    }
}
