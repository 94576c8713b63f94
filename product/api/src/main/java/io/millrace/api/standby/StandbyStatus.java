package io.millrace.api.standby;

import io.millrace.protocol.operation.OperationType;
import java.util.List;
import java.util.function.ToLongFunction;

/**
 * The state of a standby, for the command, {@code doctor} and metrics. The component names are JSON fields.
 *
 * @param state one of the constants
 * @param lagMs the age of the primary's state that a forced promotion keeps for certain; {@link #UNKNOWN} before the first
 * @param problem a sentence about the whole link, or empty
 * @param groupsBehind the groups that do not get the primary's offsets, usually because they have members in this cluster
 */
public record StandbyStatus(
        String state,
        String primaryId,
        String primaryAddress,
        Selection selection,
        long lagMs,
        String problem,
        List<Topic> topics,
        List<String> groupsBehind) {
    public static final OperationType<OperationType.Empty, StandbyStatus> TYPE =
            OperationType.json("DescribeStandby", OperationType.Empty.class, StandbyStatus.class);

    public static final long UNKNOWN = -1;

    /** The cluster is no standby. */
    public static final String NONE = "none";

    public static final String STARTING = "starting";
    public static final String FOLLOWING = "following";
    public static final String PROMOTING = "promoting";

    /** Of the link or of a topic. The problem has the reason. */
    public static final String STOPPED = "stopped";

    /** The primary has deleted the topic, and this cluster still keeps it. */
    public static final String DELETED = "deleted";

    public static final StandbyStatus NO_STANDBY =
            new StandbyStatus(NONE, "", "", new Selection(List.of(), List.of()), UNKNOWN, "", List.of(), List.of());

    /** The patterns of {@code --topic} and {@code --exclude}. */
    public record Selection(List<String> included, List<String> excluded) {}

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
        return new StandbyStatus(state, primaryId, primaryAddress, selection, lagMs, problem, otherTopics, otherGroups);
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
