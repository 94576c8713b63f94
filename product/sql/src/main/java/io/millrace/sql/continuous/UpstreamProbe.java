package io.millrace.sql.continuous;

import io.millrace.client.OffsetReader;
import io.millrace.sql.continuous.chain.UpstreamQuery;
import io.millrace.sql.continuous.chain.UpstreamWatermark;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeTopicsOptions;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.ListGroupsOptions;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.GroupAuthorizationException;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.errors.RetriableException;

/** Finds the continuous queries that write into a topic, and those before them, and reads their progress once a second. */
final class UpstreamProbe {
    private static final long OBSERVE_INTERVAL_MS = 1_000;
    private static final long SEARCH_INTERVAL_MS = 60_000;
    private static final int TIMEOUT_MS = 10_000;

    private final Admin admin;
    private final String topic;
    private final Notices notices;
    private final UpstreamWatermark watermark;

    /** By their groups. */
    private Map<String, UpstreamQuery> queries = Map.of();

    private long searchedAtMs;
    private long observedAtMs;

    UpstreamProbe(Admin admin, String topic, WindowRules rules, Notices notices) {
        this.admin = admin;
        this.topic = topic;
        this.notices = notices;
        this.watermark = new UpstreamWatermark(topic, rules.graceMs(), rules.idleMs());
    }

    /**
     * Reads the offsets of all groups, at most once a minute. A query commits offsets before its first row, so a search after a fetch finds the
     * writers of the fetched records.
     *
     * @throws RetriableException if the first search fails, because the records could be taken for late ones
     */
    void search(long nowMs) {
        if (Math.abs(nowMs - searchedAtMs) < SEARCH_INTERVAL_MS) {
            return;
        }
        try {
            Set<String> groups = new HashSet<>(queries.keySet());
            ContinuousClients.await(admin.listGroups(new ListGroupsOptions().timeoutMs(TIMEOUT_MS))
                            .all())
                    .stream()
                    .filter(group -> group.type().orElse(GroupType.CLASSIC) == GroupType.CLASSIC)
                    .map(GroupListing::groupId)
                    .forEach(groups::add);
            queries = upstreamOf(read(groups));
            watermark.expect(queries.values());
        } catch (RetriableException e) {
            if (searchedAtMs == 0) {
                throw e;
            }
            notices.add(
                    Notices.Kind.UPSTREAM,
                    () -> "Cannot look for new queries that write into '" + topic + "': " + e.getMessage());
        }
        searchedAtMs = nowMs;
    }

    /** Returns the time before which a reader at these offsets has seen all rows, or {@link UpstreamWatermark#UNLIMITED}. */
    long completeUntil(Map<Integer, Long> offsets, long nowMs) {
        if (watermark.completeUntil(offsets) != UpstreamWatermark.UNLIMITED
                && Math.abs(nowMs - observedAtMs) >= OBSERVE_INTERVAL_MS) {
            observedAtMs = nowMs;
            try {
                queries = upstreamOf(read(queries.keySet()));
                watermark.observe(queries.values(), ends(), nowMs);
            } catch (RetriableException e) {
                notices.add(
                        Notices.Kind.UPSTREAM,
                        () -> "Windows wait, because the progress of the groups " + groups() + " is unknown: "
                                + e.getMessage());
            }
        }
        return watermark.completeUntil(offsets);
    }

    List<String> groups() {
        return List.copyOf(queries.keySet());
    }

    private Collection<UpstreamQuery> read(Set<String> groups) {
        return reader().requestCommitted(groups).entrySet().stream()
                .flatMap(answer -> describe(answer.getKey(), answer.getValue()).stream())
                .toList();
    }

    private OffsetReader reader() {
        return new OffsetReader(admin).withTimeoutMs(TIMEOUT_MS);
    }

    private Optional<UpstreamQuery> describe(
            String group, KafkaFuture<Map<TopicPartition, OffsetAndMetadata>> offsets) {
        try {
            return GroupCheckpoints.describe(group, ContinuousClients.await(offsets), queries.get(group));
        } catch (GroupAuthorizationException | GroupIdNotFoundException invisible) {
            return Optional.empty();
        }
    }

    private Map<String, UpstreamQuery> upstreamOf(Collection<UpstreamQuery> all) {
        Map<String, UpstreamQuery> chain = new TreeMap<>();
        Deque<String> outputs = new ArrayDeque<>(List.of(topic));
        while (!outputs.isEmpty()) {
            String output = outputs.removeFirst();
            for (UpstreamQuery query : all) {
                // A query that reads the topic itself closes a cycle, in which each would wait for the other.
                if (query.output().equals(output)
                        && !query.input().equals(topic)
                        && chain.put(query.group(), query) == null) {
                    outputs.add(query.input());
                }
            }
        }
        return chain;
    }

    private Map<String, Map<Integer, Long>> ends() {
        Set<String> topics = new HashSet<>(List.of(topic));
        queries.values().forEach(query -> topics.add(query.input()));
        List<TopicPartition> partitions = new ArrayList<>();
        ContinuousClients.await(admin.describeTopics(topics, new DescribeTopicsOptions().timeoutMs(TIMEOUT_MS))
                        .allTopicNames())
                .forEach((name, description) -> description
                        .partitions()
                        .forEach(each -> partitions.add(new TopicPartition(name, each.partition()))));
        Map<String, Map<Integer, Long>> ends = new HashMap<>();
        reader().list(partitions, OffsetSpec.latest())
                .forEach((partition, end) -> ends.computeIfAbsent(partition.topic(), _ -> new HashMap<>())
                        .put(partition.partition(), end));
        return ends;
    }
}
