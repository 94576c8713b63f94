package io.millrace.quorum.ratis.role;

import io.millrace.quorum.ratis.election.EarlyElection;
import io.millrace.quorum.ratis.peer.PeerPosition;
import io.millrace.quorum.ratis.role.RoleEffect.BeginChange;
import io.millrace.quorum.ratis.role.RoleEffect.ChangeTimeouts;
import io.millrace.quorum.ratis.role.RoleEffect.DeleteObserverLog;
import io.millrace.quorum.ratis.role.RoleEffect.MarkAsLeft;
import io.millrace.quorum.ratis.role.RoleEffect.StartElection;
import io.millrace.quorum.ratis.role.RoleEffect.StartObserver;
import io.millrace.quorum.ratis.role.RoleEffect.StartRatis;
import io.millrace.quorum.ratis.role.RoleEffect.StopBroker;
import io.millrace.quorum.ratis.role.RoleEffect.StopObserver;
import io.millrace.quorum.ratis.role.RoleEffect.StopRatis;
import io.millrace.quorum.ratis.role.RoleEvent.CandidateCalled;
import io.millrace.quorum.ratis.role.RoleEvent.ChangeBegun;
import io.millrace.quorum.ratis.role.RoleEvent.ChangeEnded;
import io.millrace.quorum.ratis.role.RoleEvent.Checked;
import io.millrace.quorum.ratis.role.RoleEvent.Closed;
import io.millrace.quorum.ratis.role.RoleEvent.LeaderAnnounced;
import io.millrace.quorum.ratis.role.RoleEvent.LeaderCalled;
import io.millrace.quorum.ratis.role.RoleEvent.Loaded;
import io.millrace.quorum.ratis.role.RoleEvent.RatisLogRead;
import io.millrace.quorum.ratis.role.RoleEvent.RatisStarted;
import io.millrace.quorum.ratis.role.RoleEvent.RatisStopped;
import io.millrace.quorum.ratis.role.RoleEvent.ShutdownBegun;
import io.millrace.quorum.ratis.role.RoleStatus.Observer;
import io.millrace.quorum.ratis.role.RoleStatus.Ratis;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Decides when Ratis and the observer start and stop on this broker, and when it starts an election early. An event goes in, and effects come
 * out. It has no lock, thread, clock or I/O, and only reads the state of the connections to peers. Not thread-safe.
 *
 * <pre>
 *           a leader or candidate calls                    Ratis is a voter, and has caught up
 * observer ------------------------------> both run ----------------------------------------> voter
 *          <------------------------------          <----------------------------------------
 *           the leader says that it is out                 Ratis is no voter, or a leader announces itself
 * </pre>
 *
 * <p>Safety does not depend on these decisions. To the group, a stopped Ratis is a peer that is down: its term, vote and log stay on the disk, and
 * it starts with them when a leader or a candidate calls.
 */
public final class RoleStateMachine {
    private final EarlyElection earlyElection;

    /** The last start of Ratis. Empty if the broker would start without it. */
    private OptionalLong inGroupSinceNanos = OptionalLong.empty();

    private PeerPosition stoppedPosition = PeerPosition.NONE;
    private Map<String, PeerPosition> loggedPositions = Map.of();

    /** The last term whose leader this broker has tried to replace early. */
    private long earlyElectionTerm = -1;

    private boolean isAnnounced;
    private boolean isChanging;
    private boolean isShuttingDown;
    private boolean isClosed;

    /** Those of the present event. */
    private List<RoleEffect> effects = List.of();

    public RoleStateMachine(EarlyElection earlyElection) {
        this.earlyElection = earlyElection;
    }

    /** Applies an event, and returns its effects. */
    public List<RoleEffect> step(RoleEvent event) {
        List<RoleEffect> result = new ArrayList<>();
        effects = result;
        switch (event) {
            case Checked(RoleStatus status) -> check(status);
            case ChangeBegun(RoleStatus status) -> change(status);
            case ChangeEnded _ -> isChanging = false;
            case Loaded loaded -> loaded(loaded);
            case LeaderCalled _ -> called();
            case CandidateCalled(boolean observesLeader) -> {
                if (!observesLeader) {
                    called();
                }
            }
            case LeaderAnnounced(RoleStatus status) -> announced(status);
            case RatisLogRead(Map<String, PeerPosition> confirmed) -> loggedPositions = confirmed;
            case RatisStarted(long nowNanos) -> inGroupSinceNanos = OptionalLong.of(nowNanos);
            case RatisStopped(PeerPosition position) -> stoppedPosition = position;
            case ShutdownBegun _ -> isShuttingDown = true;
            case Closed _ -> isClosed = true;
        }
        effects = List.of();
        return result;
    }

    /** The end of the files of Ratis while it does not run. */
    public PeerPosition stoppedPosition() {
        return stoppedPosition;
    }

    /**
     * The position that a peer has confirmed according to the log at the start of Ratis. Once a later term is applied, the entry with that
     * position has been applied too, or another history has replaced it.
     */
    public PeerPosition loggedPosition(String peer, long appliedTerm) {
        PeerPosition logged = loggedPositions.getOrDefault(peer, PeerPosition.NONE);
        return appliedTerm > logged.term() ? PeerPosition.NONE : logged;
    }

    /** Starts Ratis if the broker may be in the group. A new broker waits until the leader calls. */
    private void loaded(Loaded files) {
        stoppedPosition = files.leftAt().orElse(PeerPosition.NONE);
        if (files.hasRatisFiles() && (files.leftAt().isEmpty() || files.observerIndex() < 0)) {
            effects.add(new StartRatis());
        }
    }

    private void called() {
        if (!isClosed) {
            effects.add(new StartRatis());
        }
    }

    private void announced(RoleStatus status) {
        if (!status.observer().isRunning()) {
            isAnnounced = true;
            check(status);
        }
    }

    private void check(RoleStatus status) {
        if (!isChanging && !dueChange(status).isEmpty()) {
            isChanging = true;
            effects.add(new BeginChange());
        }
    }

    private void change(RoleStatus status) {
        for (RoleEffect effect : dueChange(status)) {
            effects.add(effect);
            if (effect instanceof StartObserver) {
                isAnnounced = false;
            } else if (effect instanceof MarkAsLeft) {
                inGroupSinceNanos = OptionalLong.empty();
            } else if (effect instanceof StartElection) {
                earlyElectionTerm = status.view().term();
            }
        }
    }

    /** Returns the most urgent change, and changes no state. */
    private List<RoleEffect> dueChange(RoleStatus status) {
        if (isClosed) {
            return List.of();
        }
        if (status.ratis() instanceof Ratis.Ended ended && !isShuttingDown) {
            // Ratis shuts down when it loses its leader while its configuration does not make it a voter.
            return List.of(ended.isVoter() || !ended.isMember() ? new StopBroker() : new StopRatis());
        }
        Observer observer = status.observer();
        Optional<Ratis.Running> voter = status.ratis() instanceof Ratis.Running running && running.isVoter()
                ? Optional.of(running)
                : Optional.empty();
        if (!observer.isRunning() && (isAnnounced || voter.isEmpty())) {
            return List.of(new StartObserver());
        }
        if (isOutsideGroup(observer)) {
            return List.of(new StopRatis(), new MarkAsLeft());
        }
        return voter.map(running -> dueChangeOfVoter(running, status)).orElse(List.of());
    }

    /** The leader must have said so after the start of Ratis: it may have started to add this broker since. */
    private boolean isOutsideGroup(Observer observer) {
        return inGroupSinceNanos.isPresent()
                && observer.outsideGroupAtNanos().isPresent()
                && observer.outsideGroupAtNanos().getAsLong() - inGroupSinceNanos.getAsLong() > 0;
    }

    private List<RoleEffect> dueChangeOfVoter(Ratis.Running voter, RoleStatus status) {
        Observer observer = status.observer();
        // A running observer can still get ahead, so its files are deleted in a change of their own.
        boolean hasCaughtUp = voter.hasLeader() && voter.appliedIndex() >= Math.max(0, observer.index());
        if (hasCaughtUp && observer.isRunning()) {
            return List.of(new StopObserver());
        }
        if (hasCaughtUp && observer.index() >= 0) {
            return List.of(new DeleteObserverLog());
        }
        if (isShuttingDown) {
            return List.of();
        }
        if (voter.hasOutdatedTimeouts()) {
            return List.of(new ChangeTimeouts());
        }
        return status.view().term() != earlyElectionTerm && earlyElection.isDue(status.view())
                ? List.of(new StartElection(status.view().leader().orElseThrow()))
                : List.of();
    }
}
