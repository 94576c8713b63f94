package io.millrace.quorum.ratis.election;

import io.millrace.quorum.ratis.state.QuorumMember;
import io.millrace.quorum.ratis.state.QuorumView;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/** Decides when a broker warns that it has no controller, and names the likely cause. Times are nanoseconds. Not thread-safe. */
public final class ControllerAbsence {
    private static final long FIRST_WARNING_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final long WARNING_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final Predicate<String> isConnected;
    private List<QuorumMember> voters = List.of();
    private OptionalLong since = OptionalLong.empty();
    private long warnings;

    /** @param isConnected whether this broker has a connection to a peer; it tries to connect if not */
    public ControllerAbsence(Predicate<String> isConnected) {
        this.isConnected = isConnected;
    }

    /**
     * Returns the message to log now, if there is one. A new broker that knows no voters yet has none.
     *
     * @param appliedTerm of the last applied entry. A leader is no controller before it has committed an entry
     */
    public Optional<String> update(QuorumView view, long appliedTerm, boolean areRequestsSlow, long nowNanos) {
        if (!view.members().isEmpty()) {
            voters = view.members();
        }
        long absentNanos = nowNanos - since.orElse(nowNanos);
        long seconds = TimeUnit.NANOSECONDS.toSeconds(absentNanos);
        if (voters.isEmpty() || (view.leader().isPresent() && appliedTerm >= view.term())) {
            boolean hasWarned = warnings > 0;
            since = OptionalLong.empty();
            warnings = 0;
            return hasWarned
                    ? Optional.of("This broker has a controller again, after " + seconds + " s")
                    : Optional.empty();
        }
        since = OptionalLong.of(nowNanos - absentNanos);
        if (absentNanos < FIRST_WARNING_NANOS / 2) {
            return Optional.empty();
        }
        // Asked before the first warning, so that missing connections are open by then.
        List<String> unreachable = voters.stream()
                .filter(voter -> !isConnected.test(voter.peer()))
                .map(QuorumMember::address)
                .toList();
        long due = Math.floorDiv(absentNanos - FIRST_WARNING_NANOS, WARNING_INTERVAL_NANOS) + 1;
        if (due == warnings) {
            return Optional.empty();
        }
        warnings = due;
        return Optional.of("This broker has had no controller for " + seconds
                + " s, so partitions get no new leaders and topics cannot change. "
                + cause(unreachable, areRequestsSlow));
    }

    private String cause(List<String> unreachable, boolean areRequestsSlow) {
        if (2 * unreachable.size() >= voters.size()) {
            return "An election needs " + (voters.size() / 2 + 1) + " of " + voters.size() + " voters, but "
                    + unreachable
                    + " cannot be reached, or refuse this broker. Start them, or check the network and their logs";
        }
        return areRequestsSlow
                ? "Votes take longer than controller.quorum.election.timeout.ms. Look for slow disks or overloaded machines among the voters"
                : "A majority of the voters can be reached. Look for pauses, slow disks or errors in their logs";
    }
}
