package io.millrace.coordinator.group.consumer;

import io.millrace.protocol.state.BoundedCache;
import io.millrace.protocol.state.HeapSizes;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Remembers which topics the subscribers of a regular expression may see, so that a group does not get partitions that its members cannot
 * read. As in Kafka, the permissions of the last member that sent the expression count. They are not persistent: with a new leader of the
 * shard, members send their subscriptions again. Safe for any thread.
 */
final class RegexSubscribers {
    private static final long MAX_BYTES = Runtime.getRuntime().maxMemory() / 100;
    private static final int ENTRY_BYTES = 300;

    private record Subscription(String groupId, String regex) {}

    private final BoundedCache<Subscription, Predicate<String>> visible = new BoundedCache<>(MAX_BYTES);

    /** Returns whether nothing was known about the topics that subscribers may see. */
    boolean add(String groupId, String regex, Predicate<String> visibleTopics) {
        return visible.put(
                new Subscription(groupId, regex),
                visibleTopics,
                ENTRY_BYTES + HeapSizes.of(groupId) + HeapSizes.of(regex));
    }

    /**
     * The topics that the group may see.
     *
     * @param resolved topics that an earlier subscriber could see
     * @param isRestricted whether the cluster has ACLs. Without them, and without a known subscriber, all topics are visible
     */
    Predicate<String> visibleTopics(String groupId, String regex, List<String> resolved, boolean isRestricted) {
        Predicate<String> known = visible.get(new Subscription(groupId, regex));
        if (known != null) {
            return known;
        }
        Set<String> earlier = new HashSet<>(resolved);
        return isRestricted ? earlier::contains : topic -> true;
    }
}
