package io.millrace.standby.machine;

import io.millrace.api.standby.StandbyStatus;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.StandbyMarks;
import io.millrace.metadata.standby.CopyGap;
import io.millrace.metadata.state.ClusterState;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;

/**
 * The latest observations of both clusters, from which the status follows. No step compares with them to spare a change. Each field is replaced
 * and never modified, so another thread can read a {@link #copy}.
 */
public final class Findings {
    SavedCut saved = SavedCut.NONE;
    Map<TopicPartition, Long> ownEnds = Map.of();

    /** Counts the measurements of {@link #ownEnds}. */
    long ownEndsNumber;

    Map<TopicPartition, Long> primaryEnds = Map.of();

    /** By name. */
    Map<String, UncopiedTopic> uncopied = Map.of();

    /** Empty until the topics have been compared with the primary's. The stored rows count until then. */
    Optional<Map<String, TopicNote>> notes = Optional.empty();

    /** The topics that are not copied, also those that a leader has stopped. */
    Set<String> stopped = Set.of();

    List<String> groupsBehind = List.of();

    List<String> refusedVersions = List.of();

    /** See {@link PurgedRecords}. */
    Map<TopicPartition, CopyGap> purged = Map.of();

    String peerState = StandbyStatus.Peer.WAITING;
    String peerProblem = "";

    /** The parts of the state that feature level 11 cannot store. They are lost with the director. */
    ClusterState unstored = ClusterState.EMPTY;

    /** Of the last round, or empty. */
    String failure = "";

    boolean isFailureOfLogin;

    /** See {@link StandbyStateMachine#foundLogins}. */
    String refusedLogin = "";

    boolean hasSucceeded;

    /** The end of the last round without a failure, or the start of the machine, by the monotonic clock. */
    long succeededMs;

    /** The end of the last step, by the same clock. */
    long activeMs;

    public Findings(long steadyMs) {
        succeededMs = steadyMs;
        activeMs = steadyMs;
    }

    ClusterState state(ClusterImage image) {
        return StandbyMarks.storesRoles(image) ? image.state() : unstored;
    }

    public void measured(Map<TopicPartition, Long> ends) {
        ownEnds = ends;
        ownEndsNumber++;
    }

    public long ownEndsNumber() {
        return ownEndsNumber;
    }

    public Map<TopicPartition, Long> ownEnds() {
        return ownEnds;
    }

    /** Returns a copy for the status. A partition that lacks a later end keeps its own. */
    public Findings withLaterOwnEnds(Map<TopicPartition, Long> later) {
        Findings copy = copy();
        copy.ownEnds = new HashMap<>(ownEnds);
        copy.ownEnds.putAll(later);
        return copy;
    }

    Findings copy() {
        var copy = new Findings(succeededMs);
        copy.saved = saved;
        copy.ownEnds = ownEnds;
        copy.ownEndsNumber = ownEndsNumber;
        copy.primaryEnds = primaryEnds;
        copy.uncopied = uncopied;
        copy.notes = notes;
        copy.stopped = stopped;
        copy.groupsBehind = groupsBehind;
        copy.refusedVersions = refusedVersions;
        copy.purged = purged;
        copy.peerState = peerState;
        copy.peerProblem = peerProblem;
        copy.unstored = unstored;
        copy.failure = failure;
        copy.isFailureOfLogin = isFailureOfLogin;
        copy.refusedLogin = refusedLogin;
        copy.hasSucceeded = hasSucceeded;
        copy.activeMs = activeMs;
        return copy;
    }
}
