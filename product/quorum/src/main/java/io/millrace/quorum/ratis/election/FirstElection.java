package io.millrace.quorum.ratis.election;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;

/**
 * Raises the term of an election whose candidate or voter has seen no leader since its start. Thread-safe.
 *
 * <p>Such a broker may run on an older copy of its data directory. The metadata then gets a second history, and counting on from the stored
 * term would use the terms of the first again. So the election skips to the number of seconds since 2026, which elections do not outrun.
 * The later history then has the higher terms: a broker with the earlier one cannot depose its leader, and notices the difference. Raft is
 * safe with any rising terms, whatever the clock says.
 */
public final class FirstElection {
    private static final Instant TERM_ZERO = Instant.parse("2026-01-01T00:00:00Z");

    /** Kafka's protocol has 32 bits for the term, and a clock that is far ahead must leave room for later elections. */
    private static final long MAX_SKIPPED_TERM = 1 << 30;

    private final InstantSource clock;
    private final long termAtStart;
    private volatile boolean hasSeenLeader;

    public FirstElection(InstantSource clock) {
        this.clock = clock;
        termAtStart = termOfNow();
    }

    public void leaderSeen() {
        hasSeenLeader = true;
    }

    /**
     * Puts the higher term into a granted pre-vote, which this broker sends or receives. Ratis takes a term only from a peer, and the
     * candidate stands again after a timeout. A refused pre-vote stays as it is, because its voter may have a leader.
     */
    public RequestVoteReplyProto withSkip(RequestVoteRequestProto request, RequestVoteReplyProto reply) {
        return request.getPreVote() && reply.getServerReply().getSuccess()
                ? reply.toBuilder()
                        .setTerm(Math.max(reply.getTerm(), termFrom(request.getCandidateTerm())))
                        .build()
                : reply;
    }

    /** One skip is enough for all brokers that have started before it. */
    long termFrom(long currentTerm) {
        return hasSeenLeader || currentTerm >= termAtStart ? currentTerm : Math.max(termAtStart, termOfNow());
    }

    private long termOfNow() {
        return Math.min(Duration.between(TERM_ZERO, clock.instant()).toSeconds(), MAX_SKIPPED_TERM);
    }
}
