package io.millrace.storage.log;

import java.util.Optional;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;

/**
 * The names of logs' directories, which are Kafka's: {@code topic-partition}, with {@code .<unique>-future} for the future log of
 * a move, and with {@code .<unique>-delete} for a deleted log. Only {@code topic-partition+<number>} is not Kafka's; see
 * {@link LogDirectoryNames}.
 */
public final class LogNames {
    private static final String DELETE_SUFFIX = "-delete";
    private static final String FUTURE_SUFFIX = "-future";
    private static final Pattern LOG = Pattern.compile("(.+)-(\\d{1,9})");
    private static final Pattern NUMBERED = Pattern.compile("(.+-\\d{1,9})\\+\\d{1,9}");
    private static final Pattern FUTURE = Pattern.compile("(.+)-(\\d{1,9})\\.[0-9a-f]{32}-future");

    /** Longest name of a file, in bytes. */
    private static final int MAX_NAME = 255;

    private static final int DELETE_SUFFIX_LENGTH = 33 + DELETE_SUFFIX.length();

    private LogNames() {}

    public static String of(TopicIdPartition partition) {
        return partition.topic() + "-" + partition.partition();
    }

    /** Returns another name for a log. No topic's name has a plus sign. */
    static String numbered(String name, int number) {
        return name + "+" + number;
    }

    /** Returns the name that {@link #of} gives the log in a directory. Returns other names unchanged. */
    public static String withoutNumber(String name) {
        Matcher parts = NUMBERED.matcher(name);
        return parts.matches() ? parts.group(1) : name;
    }

    /** Returns a new name for the future log of a move. */
    static String ofFutureLog(TopicPartition partition) {
        return partition.topic() + "-" + partition.partition() + "." + unique() + FUTURE_SUFFIX;
    }

    /** Returns a new name for a deleted log. */
    static String ofDeleted(String name) {
        return deletedPrefix(withoutNumber(name)) + "." + unique() + DELETE_SUFFIX;
    }

    /** Returns the part of a log's name that the name of the deleted log still has. */
    public static String deletedPrefix(String name) {
        return name.substring(0, Math.min(name.length(), MAX_NAME - DELETE_SUFFIX_LENGTH));
    }

    private static String unique() {
        return UUID.randomUUID().toString().replace("-", "");
    }

    public static boolean isDeleted(String name) {
        return name.endsWith(DELETE_SUFFIX);
    }

    public static boolean isFutureLog(String name) {
        return name.endsWith(FUTURE_SUFFIX);
    }

    /** Whether the name of a partition's future log would be too long for a file. */
    public static boolean isTooLongToMove(TopicPartition partition) {
        return ofFutureLog(partition).length() > MAX_NAME;
    }

    /** Returns the {@link #deletedPrefix} that a deleted log's name has. Empty for other names. */
    public static Optional<String> prefixOfDeleted(String name) {
        return isDeleted(name) && name.length() > DELETE_SUFFIX_LENGTH
                ? Optional.of(name.substring(0, name.length() - DELETE_SUFFIX_LENGTH))
                : Optional.empty();
    }

    /** Returns the partition of a log or future log. Empty for other names. */
    public static Optional<TopicPartition> partition(String name) {
        Matcher parts = (isFutureLog(name) ? FUTURE : LOG).matcher(withoutNumber(name));
        return parts.matches()
                ? Optional.of(new TopicPartition(parts.group(1), Integer.parseInt(parts.group(2))))
                : Optional.empty();
    }
}
