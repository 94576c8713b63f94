package io.millrace.protocol.released;

import org.apache.kafka.common.message.OffsetCommitRequestData;

/**
 * Recognises the commands that send a plain request of Kafka, which only their client id tells from the same request of another client.
 * Any client can use these ids, so they grant no permission and hide nothing from the audit log.
 */
public final class ReleasedClientIds {
    /** Drains and rebalances of released commands, and of all commands below feature level 9. */
    public static final String PLANNED_MOVES = "millrace-cluster-moves";

    public static final String GROUP_RESET = "millrace-group-reset";
    public static final String CONSOLE = "console";

    /** The default of Kafka's admin client, and so of {@code kafka-consumer-groups.sh}. */
    private static final String ADMIN_CLIENT_PREFIX = "adminclient-";

    private ReleasedClientIds() {}

    /** Tells a planned move from a manual assignment. If it pinned its partitions, one drain would end their automatic balancing. */
    public static boolean isPlannedMove(String clientId) {
        return clientId.equals(PLANNED_MOVES);
    }

    /** Tells a reset from the commit of a consumer that assigns its partitions itself. Both can move an offset in either direction. */
    public static boolean isReset(OffsetCommitRequestData commit, String clientId) {
        return commit.generationIdOrMemberEpoch() < 0
                && (clientId.equals(GROUP_RESET)
                        || clientId.equals(CONSOLE)
                        || clientId.startsWith(ADMIN_CLIENT_PREFIX));
    }
}
