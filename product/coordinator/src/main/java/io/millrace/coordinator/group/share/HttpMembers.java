package io.millrace.coordinator.group.share;

/**
 * The member ids that stand for workers of the HTTP API. In a group, such a member has all partitions of its topic, and takes none from other members.
 * At a partition's leader it has no session of its own, so its locks outlast its connection.
 */
public final class HttpMembers {
    private static final String PREFIX = "millrace-http-";

    private HttpMembers() {}

    public static String id(String suffix) {
        return PREFIX + suffix;
    }

    public static boolean contains(String memberId) {
        return memberId.startsWith(PREFIX);
    }
}
