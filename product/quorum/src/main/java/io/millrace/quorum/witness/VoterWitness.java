package io.millrace.quorum.witness;

import java.io.IOException;
import java.nio.LongBuffer;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The file {@code witness} beside the Raft group: the term, entries and voters that this broker has confirmed to others. A voter that
 * has less must not vote, because it could elect a leader that lacks committed entries. The file never claims more than is durable.
 * Thread-safe.
 *
 * <pre>
 * {@link WitnessFile} MRMETVOT: term, index of the last entry, index of the last committed configuration, hash of its voters
 * </pre>
 */
public final class VoterWitness {
    private final WitnessFile file;
    private long term;
    private long index = -1;
    private Voters voters = Voters.NONE;
    private long newestLeaderTerm;

    /** A configuration of the group, which Ratis stores without a checksum. */
    public record Voters(long index, long hash) {
        public static final Voters NONE = new Voters(-1, 0);
    }

    public VoterWitness(Path directory) throws IOException {
        file = new WitnessFile(directory.resolve("witness"), "MRMETVOT");
        Optional<LongBuffer> found = file.read(4);
        if (found.isPresent()) {
            LongBuffer in = found.get();
            term = in.get();
            index = in.get();
            voters = new Voters(in.get(), in.get());
        }
    }

    /** Describes what the files of the group have lost. Empty if they are complete. */
    public synchronized Optional<String> loss(long foundTerm, long foundIndex, Voters foundVoters) {
        if (foundIndex < index) {
            return Optional.of(
                    "the log ends at entry " + foundIndex + ", but this broker has confirmed entry " + index);
        }
        if (foundTerm < term) {
            return Optional.of("raft-meta has term " + foundTerm + ", but this broker has confirmed term " + term);
        }
        return foundVoters.index > voters.index || foundVoters.equals(voters)
                ? Optional.empty()
                : Optional.of("raft-meta.conf lacks the voters of entry " + voters.index);
    }

    /** To be called before a leader may replace the entries from an index on. Returns when they are no longer claimed. */
    public synchronized void mayTruncate(long leaderTerm, long fromIndex) throws IOException {
        newestLeaderTerm = Math.max(newestLeaderTerm, leaderTerm);
        if (fromIndex <= index) {
            file.write(new long[] {term, fromIndex - 1, voters.index, voters.hash}, true);
            index = fromIndex - 1;
        }
    }

    /** Records a durable term and entry. Ignores them if a later leader may be replacing the entry. */
    public synchronized void confirm(long newTerm, long newIndex) {
        if (newTerm >= newestLeaderTerm && (newTerm > term || newIndex > index)) {
            term = Math.max(term, newTerm);
            index = Math.max(index, newIndex);
            file.raise(term, index, voters.index, voters.hash);
        }
    }

    /** Records a committed configuration. */
    public synchronized void confirm(Voters committed) {
        if (committed.index > voters.index) {
            voters = committed;
            file.raise(term, index, voters.index, voters.hash);
        }
    }
}
