package io.millrace.coordinator.group.consumer;

import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Remembers which topics the subscribers of a regular expression may see, so that a group does not get partitions that its members cannot
 * read. As in Kafka, the permissions of the last member that sent the expression count. They are not persistent: with a new leader of the
 * shard, members send their subscriptions again. Safe for any thread.
 */
final class RegexSubscribers {
    private static final int MAX_ENTRIES = 10_000;

    private record Subscription(String groupId, String regex) {}

    /** In order of last use. Guarded by itself. */
    private final Map<Subscription, Predicate<String>> visible = new LinkedHashMap<>(16, 0.75f, true) {
        private static final long serialVersionUID = 1;

        @Override
        protected boolean removeEldestEntry(Map.Entry<Subscription, Predicate<String>> eldest) {
            return size() > MAX_ENTRIES;
        }
    };

    /** Returns whether nothing was known about the topics that subscribers may see. */
    boolean add(String groupId, String regex, Predicate<String> visibleTopics) {
        synchronized (visible) {
            return visible.put(new Subscription(groupId, regex), visibleTopics) == null;
        }
    }

    /**
     * The topics that the group may see.
     *
     * @param resolved topics that an earlier subscriber could see
     * @param isRestricted whether the cluster has ACLs. Without them, and without a known subscriber, all topics are visible
     */
    Predicate<String> visibleTopics(String groupId, String regex, List<String> resolved, boolean isRestricted) {
        @Nullable Predicate<String> known;
        synchronized (visible) {
            known = visible.get(new Subscription(groupId, regex));
        }
        if (known != null) {
            return known;
        }
        Set<String> earlier = new HashSet<>(resolved);
        return isRestricted ? earlier::contains : topic -> true;
    }
}
