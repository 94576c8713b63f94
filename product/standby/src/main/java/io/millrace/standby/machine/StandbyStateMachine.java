package io.millrace.standby.machine;

import io.millrace.metadata.StandbyMarks;
import io.millrace.metadata.config.EffectiveConfig;
import io.millrace.metadata.standby.PairRole;
import io.millrace.metadata.standby.StandbyLink;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Decides the work of a cluster that is a standby, or has been promoted. The caller begins a round, executes the step that it gets, and resumes
 * with that step's continuation, until the round ends. Deterministic, and used by one thread.
 */
public final class StandbyStateMachine {
    private final EffectiveConfig config;
    private Situation at;
    private Following following;
    private boolean hasLink;

    /** @param link see {@link StandbyMarks#linkOrFormer}. The machine is for this link, in all its phases */
    public StandbyStateMachine(EffectiveConfig config, StandbyLink link, Moment now) {
        this.config = config;
        this.at = new Situation(config, link, now);
        this.following = new Following(at);
    }

    /** Whether a machine goes on after a change of the link. A forced promotion gets a new one, because this one may be waiting for the primary. */
    public static boolean continues(StandbyLink before, StandbyLink after) {
        return after.in(before.phase()).equals(before)
                && (after.phase() != StandbyLink.Phase.FORCED || before.phase() == StandbyLink.Phase.FORCED);
    }

    public Step begin(Moment now) {
        Optional<StandbyLink> link = StandbyMarks.linkOrFormer(now.image())
                .filter(present -> continues(at.link.in(present.phase()), present));
        if (link.isEmpty()) {
            return Step.End.after(Step.End.PAUSE_MS);
        }
        PairRole role = StandbyMarks.role(now.image(), link.get().primaryId());
        if (role.kind() != at.role.kind()) {
            at = new Situation(config, link.get(), now);
            following = new Following(at);
        }
        at.link = link.get();
        at.role = role;
        hasLink = StandbyMarks.link(now.image()).isPresent();
        return resume(now, this::firstStep);
    }

    private Step firstStep() {
        if (!hasLink) {
            return PeerWatch.round(at);
        }
        if (at.link.phase() == StandbyLink.Phase.PROMOTED) {
            return Promotion.finish(at);
        }
        if (PairRules.hasBegun(at.link, at.role)) {
            return Promotion.release(at);
        }
        return at.role.refusesClients()
                ? PeerContact.describe(
                        at, false, _ -> Step.End.blocked(StatusReport.refusalOfClients(at.link, at.role)))
                : following.round();
    }

    /**
     * Returns the next step. The round ends if the link or the role has changed, so a decision holds only for the epoch in which it began.
     *
     * @param now has all changes of the last step
     * @param next the continuation of the last step, with its result
     */
    public Step resume(Moment now, Supplier<Step> next) {
        at.now = now;
        at.found.activeMs = now.steadyMs();
        boolean isCurrent =
                StandbyMarks.link(now.image()).equals(Optional.of(at.link).filter(_ -> hasLink))
                        && StandbyMarks.role(now.image(), at.link.primaryId()).equals(at.role);
        Step step = isCurrent ? next.get() : Step.End.AGAIN;
        if (step instanceof Step.End end && !end.equals(Step.End.AGAIN)) {
            at.found.failure = end.problem();
            at.found.isFailureOfLogin = end.isOfLogin();
            if (end.problem().isEmpty()) {
                at.found.hasSucceeded = true;
                at.found.succeededMs = now.steadyMs();
            }
        }
        return step;
    }

    /** Ends the round after a step has failed. */
    public Step fail(Moment now, String problem) {
        return resume(now, () -> Step.End.blocked(problem));
    }

    /** The same if a cluster has refused the login of the link. */
    public Step failAtLogin(Moment now, String problem) {
        return resume(now, () -> new Step.End(problem, true, Step.End.PAUSE_MS));
    }

    /** @param refusal sentences if a cluster refuses new connections of the link, or empty text */
    public void foundLogins(String refusal) {
        at.found.refusedLogin = refusal;
    }

    /** Returns a copy, for {@link StatusReport}. */
    public Findings findings() {
        return at.found.copy();
    }
}
