package io.millrace.remote.restore;

import java.util.Locale;
import java.util.OptionalLong;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;

/**
 * Names the objects of one cluster's restore points.
 *
 * <pre>
 * CLUSTER/restore-points/roots/NUMBER
 * CLUSTER/restore-points/packs/NUMBER-RANDOM    NUMBER is that of the point that has written the pack
 * CLUSTER/restore-points/removed/TOPIC_ID       empty: a later point lacks the topic, and packs may still have its records
 * CLUSTER/restore-points/erased/NUMBER-TOPIC_ID empty: the topic is no longer part of that point
 * </pre>
 */
public record PointKeys(Uuid clusterId) {
    private static final Pattern TOPIC_ID = Pattern.compile("[\\w-]{22}");
    private static final Pattern NUMBER =
            Pattern.compile(".*/restore-points/(?:roots|packs|erased)/(0\\d{18})(?:-[^/]+)?");

    String folder() {
        return clusterId + "/restore-points/";
    }

    public String roots() {
        return folder() + "roots/";
    }

    public String root(long number) {
        return roots() + digits(number);
    }

    String newPack(long number) {
        return folder() + "packs/" + digits(number) + "-" + Uuid.randomUuid();
    }

    /** Returns the start of the keys that end with the id of a removed topic. */
    public String removed() {
        return folder() + "removed/";
    }

    /** Returns the start of the keys that end with the id of a topic that was erased from a point. */
    public String erased(long number) {
        return folder() + "erased/" + digits(number) + "-";
    }

    /** Returns the topic ids of the keys with a start from {@link #removed} or {@link #erased}. */
    public static Set<Uuid> topicIds(Set<String> keys, String start) {
        return keys.stream()
                .filter(key -> key.startsWith(start))
                .map(key -> key.substring(start.length()))
                .filter(TOPIC_ID.asMatchPredicate())
                .map(Uuid::fromString)
                .collect(Collectors.toSet());
    }

    private static String digits(long number) {
        return String.format(Locale.ROOT, "%019d", number);
    }

    /** Returns empty for the key of a foreign object. */
    public static OptionalLong number(String key) {
        Matcher matcher = NUMBER.matcher(key);
        return matcher.matches() ? OptionalLong.of(Long.parseLong(matcher.group(1))) : OptionalLong.empty();
    }
}
