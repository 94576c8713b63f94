package io.millrace.coordinator.group.consumer;

import io.millrace.coordinator.BoundedRegex;
import io.millrace.metadata.ClusterImage;
import io.millrace.protocol.state.BoundedCache;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;
import org.pcollections.PMap;

/**
 * Resolves the regular expressions that consumers subscribe to, and caches the matching topics. So they can be computed
 * on another thread before a shard needs them. The syntax is that of RE2/J, which matches in linear time. Safe for any
 * thread.
 */
public final class TopicRegexCache {
    private static final long MAX_BYTES = Runtime.getRuntime().maxMemory() / 100;
    private static final int ENTRY_BYTES = 1_000;

    private final RegexSubscribers subscribers = new RegexSubscribers();

    /** By expression. */
    private final BoundedCache<String, CachedRegex> entries = new BoundedCache<>(MAX_BYTES);

    /**
     * A compiled expression with its last result.
     *
     * @param topicNames all topics of the cluster at that time; null if the expression was not resolved yet
     * @param matches the names that match, sorted
     */
    private record CachedRegex(TopicRegex regex, @Nullable PMap<Uuid, String> topicNames, List<String> matches) {}

    /**
     * Resolves the expression in advance. Ignores an invalid one, which the shard rejects when it handles the request.
     */
    public void prepare(String regex, ClusterImage image) {
        if (TopicRegex.error(regex).isEmpty()) {
            matchingTopics(regex, image);
        }
    }

    RegexSubscribers subscribers() {
        return subscribers;
    }

    /** The topics whose whole name matches, sorted. */
    List<String> matchingTopics(String regex, ClusterImage image) {
        CachedRegex entry = entry(regex);
        if (!image.topicNames().equals(entry.topicNames())) {
            List<String> matches = image.topicNames().values().stream()
                    .filter(entry.regex()::matches)
                    .sorted()
                    .toList();
            entry = new CachedRegex(entry.regex(), image.topicNames(), matches);
            put(regex, entry);
        }
        return entry.matches();
    }

    boolean matches(String regex, String topic) {
        return entry(regex).regex().matches(topic);
    }

    private CachedRegex entry(String regex) {
        CachedRegex known = entries.get(regex);
        if (known != null) {
            return known;
        }
        CachedRegex created = new CachedRegex(new TopicRegex(regex), null, List.of());
        put(regex, created);
        return created;
    }

    private void put(String regex, CachedRegex entry) {
        entries.put(
                regex,
                entry,
                ENTRY_BYTES
                        + BoundedRegex.heapBytes(regex)
                        + (long) Long.BYTES * entry.matches().size());
    }
}
