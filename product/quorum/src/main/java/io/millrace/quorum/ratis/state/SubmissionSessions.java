package io.millrace.quorum.ratis.state;

import java.util.Set;
import org.pcollections.HashTreePMap;
import org.pcollections.HashTreePSet;
import org.pcollections.PMap;
import org.pcollections.PSet;

/**
 * Detects submissions that were applied before. Part of the replicated state, because the retry cache of Ratis forgets them after a minute and
 * at each snapshot. Bounded by the pending commands of each peer, because each submission says which sequences are completed.
 */
public record SubmissionSessions(PMap<String, Session> byPeer) {
    static final SubmissionSessions EMPTY = new SubmissionSessions(HashTreePMap.empty());

    /**
     * The newest session of a peer.
     *
     * @param firstPending all lower sequences are completed
     * @param applied sequences from {@code firstPending} on that were applied
     */
    public record Session(long id, long firstPending, PSet<Long> applied) {
        static final Session NONE = new Session(Long.MIN_VALUE, Long.MIN_VALUE, HashTreePSet.empty());

        public boolean isCompleted(long sequence) {
            return sequence < firstPending || applied.contains(sequence);
        }

        private Session withFirstPending(long newFirstPending) {
            if (newFirstPending <= firstPending) {
                return this;
            }
            PSet<Long> rest = applied;
            for (long sequence : applied) {
                if (sequence < newFirstPending) {
                    rest = rest.minus(sequence);
                }
            }
            return new Session(id, newFirstPending, rest);
        }
    }

    /** Result of {@link #check}. */
    enum Check {
        NEW,
        DUPLICATE,
        /** The submission is from before its peer's last start. */
        STALE
    }

    public Session of(String peer) {
        return byPeer.getOrDefault(peer, Session.NONE);
    }

    Check check(QuorumEntry.Submission submission) {
        Session newest = of(submission.peer());
        if (submission.session() != newest.id) {
            return submission.session() < newest.id ? Check.STALE : Check.NEW;
        }
        return newest.isCompleted(submission.sequence()) ? Check.DUPLICATE : Check.NEW;
    }

    /** Records a submission that is {@link Check#NEW} as applied. */
    SubmissionSessions with(QuorumEntry.Submission submission) {
        Session newest = of(submission.peer());
        Session session = newest.id == submission.session()
                ? newest.withFirstPending(submission.firstPending())
                : new Session(submission.session(), submission.firstPending(), HashTreePSet.empty());
        session = new Session(session.id, session.firstPending, session.applied.plus(submission.sequence()));
        return new SubmissionSessions(byPeer.plus(submission.peer(), session));
    }

    /** Removes the sessions of all other peers. */
    SubmissionSessions retain(Set<String> peers) {
        PMap<String, Session> rest = byPeer;
        for (String peer : byPeer.keySet()) {
            if (!peers.contains(peer)) {
                rest = rest.minus(peer);
            }
        }
        return new SubmissionSessions(rest);
    }
}
