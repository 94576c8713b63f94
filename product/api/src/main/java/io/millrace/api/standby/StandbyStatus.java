package io.millrace.api.standby;

import io.millrace.metadata.standby.StandbyLink;
import io.millrace.protocol.operation.OperationType;
import java.util.List;
import java.util.Optional;
import java.util.function.ToLongFunction;

/**
 * The state of a standby, for the command, {@code doctor} and metrics. The component names are JSON fields.
 *
 * @param state one of the constants
 * @param lagMs the age of the primary's state that a forced promotion keeps for certain; {@link #UNKNOWN} before the first
 * @param problem a sentence about the whole link, or empty
 * @param hasRefusedLogin whether that problem, or that of the peer, is a cluster that runs but does not let the link in
 * @param hasGivenUpRole whether that problem is that this cluster was the primary, and now neither takes nor copies records. It still has all of its own
 * @param groupsBehind the groups that do not get the primary's offsets, usually because they have members in this cluster
 * @param schemaProblem sentences about the schemas of this cluster that the primary lacks, or empty
 * @param refusals the reasons for which the brokers refuse a promotion now
 * @param peer the former primary, if this cluster has been promoted
 */
public record StandbyStatus(
        String state,
        String primaryId,
        String primaryAddress,
        Selection selection,
        long lagMs,
        String problem,
        boolean hasRefusedLogin,
        boolean hasGivenUpRole,
        List<Topic> topics,
        List<String> groupsBehind,
        String schemaProblem,
        List<Refusal> refusals,
        Peer peer) {
    public static final OperationType<OperationType.Empty, StandbyStatus> TYPE =
            OperationType.json("DescribeStandby", OperationType.Empty.class, StandbyStatus.class);

    public static final long UNKNOWN = -1;

    /** The cluster is no standby. */
    public static final String NONE = "none";

    /** Of the link, or of a topic whose copy has not begun. */
    public static final String STARTING = "starting";

    public static final String FOLLOWING = "following";
    public static final String PROMOTING = "promoting";

    /** Of the link or of a topic. The problem has the reason. */
    public static final String STOPPED = "stopped";

    /** The primary has deleted the topic, and this cluster still keeps it. */
    public static final String DELETED = "deleted";

    /** Of a topic that neither takes nor copies records, as in a former primary before its rewind. */
    public static final String READ_ONLY = "read-only";

    /** The problem of a topic names this option if a rewind would truncate the topic. */
    public static final String REWIND_OPTION = "--rewind";

    /** The problem of a link whose primary has started from older disks. */
    public static final String LOST_HISTORY =
            "The primary has lost metadata, and perhaps records, as after a start from an older copy of its disks. The standby may have the only copy of them, so it copies and deletes nothing."
                    + " To keep the records, topics, users and ACLs of the standby, run 'millrace standby promote --force' on the standby."
                    + " To keep the primary's, save the standby with 'millrace backup PATH', start the standby's brokers with empty data directories, and set it up again.";

    public static final StandbyStatus NO_STANDBY = ofPrimary(new Peer(Peer.NONE, "", ""));

    /**
     * @param alsoIfForced false if it concerns only a planned switch
     * @param endsByItself whether it usually ends within seconds
     * @param reason sentences with the next step
     */
    public record Refusal(boolean alsoIfForced, boolean endsByItself, String reason) {
        /** A reason that names this option does not apply to a request that allows partial transactions. */
        public static final String PARTIAL_OPTION = "--allow-partial-transactions";
    }

    /**
     * @param state one of the constants
     * @param problem sentences, or empty
     */
    public record Peer(String state, String address, String problem) {
        /** There is none, or the feature level does not let this cluster remember it. */
        public static final String NONE = "";

        /** It does not answer, or does not follow yet. */
        public static final String WAITING = "waiting";

        public static final String FOLLOWS = "follows";

        /** It has learned of the forced promotion, refuses records, and waits for {@code standby create}. */
        public static final String READ_ONLY = "read-only";

        /** It is a standby, but its link or a topic has stopped. */
        public static final String STOPPED = "stopped";

        /** It takes records too. */
        public static final String PRIMARY = "primary";
    }

    public static StandbyStatus ofPrimary(Peer peer) {
        return ofPrimary(peer, false);
    }

    public static StandbyStatus ofPrimary(Peer peer, boolean hasRefusedLogin) {
        return new StandbyStatus(
                NONE,
                "",
                "",
                new Selection(List.of(), List.of(), Optional.empty()),
                UNKNOWN,
                "",
                hasRefusedLogin,
                false,
                List.of(),
                List.of(),
                "",
                List.of(),
                peer);
    }

    /** Returns the refusals that apply to a request. */
    public List<Refusal> refusals(PromoteStandbyCall.Request request) {
        return refusals.stream()
                .filter(refusal -> refusal.alsoIfForced() || !request.isForced())
                .filter(refusal -> !request.allowsPartialTransactions()
                        || !refusal.reason().contains(Refusal.PARTIAL_OPTION))
                .toList();
    }

    /** The patterns of {@code --topic}, {@code --exclude} and {@code --exclude-group}. See {@link StandbyLink}. */
    public record Selection(List<String> included, List<String> excluded, Optional<List<String>> excludedGroups) {
        public static Selection of(StandbyLink link) {
            return new Selection(link.included(), link.excluded(), link.ownGroups());
        }
    }

    /**
     * @param lag the records that the primary had at the last contact, and this cluster lacks
     * @param atRisk the most of those records that a forced promotion loses. It includes copied ones whose transactions may be incomplete
     * @param heldBack sentences about the changes of the primary that this cluster delays, and that a promotion undoes. May be empty
     */
    public record Topic(String name, String state, long lag, long atRisk, String problem, String heldBack) {
        public static Topic stopped(String name, String reason) {
            return new Topic(name, STOPPED, UNKNOWN, UNKNOWN, reason, "");
        }
    }

    public StandbyStatus with(List<Topic> otherTopics, List<String> otherGroups) {
        return new StandbyStatus(
                state,
                primaryId,
                primaryAddress,
                selection,
                lagMs,
                problem,
                hasRefusedLogin,
                hasGivenUpRole,
                otherTopics,
                otherGroups,
                schemaProblem,
                refusals,
                peer);
    }

    public List<Topic> stoppedTopics() {
        return topics.stream().filter(topic -> topic.state().equals(STOPPED)).toList();
    }

    public long lag() {
        return sum(Topic::lag);
    }

    public long atRisk() {
        return sum(Topic::atRisk);
    }

    private long sum(ToLongFunction<Topic> records) {
        return (lagMs == UNKNOWN && topics.isEmpty())
                        || topics.stream().anyMatch(topic -> records.applyAsLong(topic) == UNKNOWN)
                ? UNKNOWN
                : topics.stream().mapToLong(records).sum();
    }
}
