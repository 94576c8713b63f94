package io.millrace.insight.verdict;

import io.millrace.api.standby.PromoteStandbyCall;
import io.millrace.api.standby.StandbyStatus;
import io.millrace.system.Amounts;
import java.util.List;

/** Checks that a standby follows its primary, and that a promoted cluster is the only primary. */
final class StandbyChecks {
    private static final int FINDINGS_MAX = 10;
    private static final long LAG_MS_MAX = 60_000;
    private static final String ACTION = "See 'millrace standby status'.";

    private StandbyChecks() {}

    static String check(Diagnosis diagnosis, StandbyStatus status) {
        if (status.state().equals(StandbyStatus.NONE)) {
            return checkFormerPrimary(diagnosis, status);
        }
        String standby = "The standby of " + status.primaryAddress();
        if (!status.problem().isEmpty()) {
            diagnosis.error(standby + " has stopped. " + status.problem(), ACTION);
        } else if (status.lagMs() == StandbyStatus.UNKNOWN) {
            diagnosis.warning(standby + " has no complete copy yet.", ACTION);
        } else if (status.lagMs() > LAG_MS_MAX) {
            diagnosis.warning(standby + " is " + Amounts.duration(status.lagMs()) + " behind.", ACTION);
        }
        List<StandbyStatus.Topic> stopped = status.stoppedTopics();
        stopped.stream()
                .limit(FINDINGS_MAX)
                .forEach(topic -> diagnosis.error("Topic " + topic.name() + " is not copied.", topic.problem()));
        diagnosis.addForAny(
                Diagnosis.Level.ERROR,
                "Further topics that are not copied",
                stopped.stream().skip(FINDINGS_MAX).map(StandbyStatus.Topic::name),
                ACTION);
        diagnosis.addForAny(
                Diagnosis.Level.WARNING,
                "The primary has deleted topics that this standby still keeps",
                status.topics().stream()
                        .filter(topic -> topic.state().equals(StandbyStatus.DELETED))
                        .map(StandbyStatus.Topic::name),
                "If that was a mistake, run 'millrace topic undelete TOPIC' there.");
        diagnosis.addForAny(
                Diagnosis.Level.WARNING,
                "Groups that do not get the primary's offsets",
                status.groupsBehind().stream(),
                "Stop their members in this cluster. If one has the name of a group of the other type, delete it here, or add it to --exclude-group.");
        if (!status.schemaProblem().isEmpty()) {
            diagnosis.warning("The primary lacks schemas of its standby.", status.schemaProblem());
        }
        status.refusals(new PromoteStandbyCall.Request(true))
                .forEach(
                        refusal -> diagnosis.warning("A failover to this cluster would be refused.", refusal.reason()));
        return standby + " is up to date.";
    }

    private static String checkFormerPrimary(Diagnosis diagnosis, StandbyStatus status) {
        StandbyStatus.Peer peer = status.peer();
        String former = "The former primary " + peer.address();
        String follow = "To make it the standby, run there: millrace standby create --from THIS-CLUSTER --rewind";
        switch (peer.state()) {
            case StandbyStatus.Peer.PRIMARY ->
                diagnosis.error(
                        "There are two primaries. " + former
                                + " takes records too, and this cluster does not get them.",
                        follow);
            case StandbyStatus.Peer.READ_ONLY ->
                diagnosis.warning(former + " is read-only, and does not copy this cluster.", follow);
            case StandbyStatus.Peer.STOPPED ->
                diagnosis.warning(
                        (former + " does not copy everything. " + peer.problem()).strip(),
                        "Run 'millrace standby status' there.");
            case StandbyStatus.Peer.WAITING -> {
                if (status.hasRefusedLogin()) {
                    diagnosis.error(
                            "There may be two primaries, because this cluster cannot make the other one read-only. "
                                    + peer.problem(),
                            "Let clients use only one of them. If the other has taken records, add --rewind to that command.");
                } else if (!peer.problem().isEmpty()) {
                    diagnosis.warning(
                            former + " cannot be reached, so it may take records. " + peer.problem(),
                            "Keep clients away from it. If it is gone for good, run 'millrace standby promote --force --detach' here.");
                }
            }
            default -> {}
        }
        return peer.state().equals(StandbyStatus.Peer.FOLLOWS) ? former + " follows this cluster." : "";
    }
}
