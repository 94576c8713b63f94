package io.millrace.connect.supervision;

import com.google.common.base.Suppliers;
import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import io.millrace.api.connector.ConnectorReport;
import io.millrace.api.report.ActivityQuery;
import io.millrace.api.report.ActivityRows.LagRow;
import io.millrace.api.report.ReportCall;
import io.millrace.client.AdminResponses;
import io.millrace.client.ClusterAdmin;
import io.millrace.client.OffsetReader;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.MemberDescription;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Asks the brokers which workers are in the group, and how far connectors have read. Keeps the last answers. Safe for any thread. */
public final class GroupObservations {
    private static final Logger LOG = LoggerFactory.getLogger(GroupObservations.class);

    /** A worker without a {@code client.id} has this before its id. */
    private static final String CLIENT_ID_PREFIX = "connect-";

    private final ClusterAdmin admin;
    private final String workerGroup;
    private final Map<String, Progress> progress = new ConcurrentHashMap<>();

    /** The ends of assigned partitions without an offset, when they were first seen. */
    private final Cache<List<?>, Long> firstEnds =
            CacheBuilder.newBuilder().expireAfterAccess(Duration.ofSeconds(30)).build();

    /** Empty if they are not known. */
    private volatile Set<String> workers = Set.of();

    /** @param backlog the committed offsets of the partitions in which records wait */
    record Progress(long lag, Map<TopicPartition, Long> backlog) {
        static final Progress UNKNOWN = new Progress(ConnectorReport.UNKNOWN, Map.of());
    }

    /**
     * @param topics those that the connector reads, if its settings name them. A group keeps the offsets of topics that it has read before
     * @param skipsEarlier whether it may skip the records that a partition has when it first gets it
     */
    record Reader(String group, Optional<Predicate<String>> topics, boolean skipsEarlier) {}

    public GroupObservations(ClusterAdmin admin, String workerGroup) {
        this.admin = admin;
        this.workerGroup = workerGroup;
    }

    boolean mayBeMember(String worker) {
        Set<String> known = workers;
        return known.isEmpty() || known.contains(worker);
    }

    Progress of(String group) {
        return progress.getOrDefault(group, Progress.UNKNOWN);
    }

    /** Blocks. */
    void refresh(List<Reader> readers) {
        workers = readWorkers();
        progress.keySet().retainAll(readers.stream().map(Reader::group).collect(Collectors.toSet()));
        Supplier<Set<String>> topics =
                Suppliers.memoize(() -> AdminResponses.await(admin.listTopics().names()));
        readers.forEach(reader -> progress.put(reader.group(), read(reader, topics)));
    }

    private Set<String> readWorkers() {
        try {
            List<String> clients = AdminResponses.await(admin.describeClassicGroups(List.of(workerGroup))
                            .describedGroups()
                            .get(workerGroup))
                    .members()
                    .stream()
                    .map(MemberDescription::clientId)
                    .toList();
            return clients.stream().allMatch(id -> id.matches(CLIENT_ID_PREFIX + ".*:\\d+"))
                    ? clients.stream()
                            .map(id -> id.substring(CLIENT_ID_PREFIX.length()))
                            .collect(Collectors.toSet())
                    : Set.of();
        } catch (KafkaException e) {
            LOG.debug("Cannot list the workers", e);
            return Set.of();
        }
    }

    /** Counts the offsets of the partitions that the brokers do not report, because no task has them and none has committed in them. */
    private long neverCommitted(List<String> topics, List<LagRow> rows) {
        Set<TopicPartition> reported = rows.stream()
                .map(row -> new TopicPartition(row.topic(), row.partition()))
                .collect(Collectors.toSet());
        List<TopicPartition> others =
                AdminResponses.await(admin.describeTopics(topics).allTopicNames()).values().stream()
                        .flatMap(topic -> topic.partitions().stream()
                                .map(each -> new TopicPartition(topic.name(), each.partition())))
                        .filter(partition -> !reported.contains(partition))
                        .toList();
        return others.isEmpty()
                ? 0
                : Math.max(0, -sum(others, OffsetSpec.earliest()) + sum(others, OffsetSpec.latest()));
    }

    private boolean hasGrown(LagRow row) {
        List<?> key = List.of(row.group(), row.topic(), row.partition());
        return row.endOffset() >= 0 && row.endOffset() > firstEnds.asMap().computeIfAbsent(key, _ -> row.endOffset());
    }

    /** A report also lacks the group while its coordinator loads. */
    private boolean hasNoOffsets(String group, Predicate<String> isRead) {
        return new OffsetReader(admin)
                .committed(group).keySet().stream().map(TopicPartition::topic).noneMatch(isRead);
    }

    private long sum(List<TopicPartition> partitions, OffsetSpec spec) {
        return new OffsetReader(admin)
                .list(partitions, spec).values().stream()
                        .mapToLong(Long::longValue)
                        .sum();
    }

    /** The brokers' lag leaves out transaction markers and aborted records, which a comparison of offsets would count for ever. */
    private Progress read(Reader reader, Supplier<Set<String>> topics) {
        try {
            List<LagRow> rows = ReportCall.find(admin, ActivityQuery.Subject.LAG, reader.group(), LagRow.class).stream()
                    .flatMap(report -> report.rows().stream())
                    .filter(row -> reader.topics().orElse(_ -> true).test(row.topic()))
                    .filter(row -> !(reader.skipsEarlier() && row.uncommitted()) || hasGrown(row))
                    .toList();
            Predicate<String> isRead = reader.topics()
                    .orElseGet(() -> rows.stream().map(LagRow::topic).collect(Collectors.toSet())::contains);
            boolean isKnown = rows.isEmpty()
                    ? reader.topics().isPresent() && !reader.skipsEarlier() && hasNoOffsets(reader.group(), isRead)
                    : rows.stream().allMatch(row -> row.lag() >= 0);
            return new Progress(
                    isKnown
                            ? rows.stream().mapToLong(LagRow::lag).sum()
                                    + neverCommitted(
                                            topics.get().stream()
                                                    .filter(name -> !reader.skipsEarlier() && isRead.test(name))
                                                    .toList(),
                                            rows)
                            : ConnectorReport.UNKNOWN,
                    rows.stream()
                            .filter(row -> row.lag() > 0 || row.isLeftOut())
                            .collect(Collectors.toMap(
                                    row -> new TopicPartition(row.topic(), row.partition()),
                                    LagRow::committedOffset,
                                    Math::max)));
        } catch (KafkaException e) {
            LOG.debug("Cannot read the lag of {}", reader.group(), e);
            return Progress.UNKNOWN;
        }
    }
}
