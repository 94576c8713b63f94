package io.millrace.broker.activity;

import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.kafka.common.message.OffsetCommitRequestData;

/** Recognises and describes resets of offsets for the history of changes. */
public final class OffsetChanges {
    /** The client id of {@code millrace group reset}. */
    public static final String RESET_CLIENT_ID = "millrace-group-reset";

    /** The client id of all requests of the web console. */
    public static final String CONSOLE_CLIENT_ID = "console";
    /** The default of Kafka's admin client, and so of {@code kafka-consumer-groups.sh}. */
    private static final String ADMIN_CLIENT_PREFIX = "adminclient-";

    private OffsetChanges() {}

    /** Only the client id tells a reset from the commit of a consumer that assigns its partitions itself. */
    public static boolean isReset(OffsetCommitRequestData commit, String clientId) {
        return commit.generationIdOrMemberEpoch() < 0
                && (clientId.equals(RESET_CLIENT_ID)
                        || clientId.equals(CONSOLE_CLIENT_ID)
                        || clientId.startsWith(ADMIN_CLIENT_PREFIX));
    }

    /** @param offsets by partition */
    public static String describe(String topic, Map<Integer, Long> offsets) {
        return new TreeMap<>(offsets)
                .entrySet().stream()
                        .map(offset -> topic + '-' + offset.getKey() + " to " + offset.getValue())
                        .collect(Collectors.joining(", ", "offsets reset: ", ""));
    }
}
