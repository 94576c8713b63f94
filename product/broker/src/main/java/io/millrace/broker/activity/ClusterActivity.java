package io.millrace.broker.activity;

import io.millrace.broker.activity.ActivityQuery.Subject;
import io.millrace.broker.activity.ActivityRows.BrokerRow;
import io.millrace.broker.activity.ActivityRows.ChangeRow;
import io.millrace.broker.activity.ActivityRows.ClientRow;
import io.millrace.broker.activity.ActivityRows.DiskRow;
import io.millrace.broker.activity.ActivityRows.LagRow;
import io.millrace.broker.activity.ActivityRows.LoadRow;
import io.millrace.broker.activity.ActivityRows.TopicRow;
import io.millrace.broker.activity.ActivityRows.TrafficRow;
import io.millrace.broker.activity.ActivityRows.WriterRow;
import io.millrace.broker.lag.Await;
import io.millrace.broker.lag.ConsumerLag;
import io.millrace.broker.tiering.StoreRow;
import io.millrace.broker.tiering.TieredRow;
import io.millrace.metadata.BrokerRegistration;
import io.millrace.metadata.FeatureLevel;
import io.millrace.protocol.BrokerRequests;
import io.millrace.remote.verify.ObjectLoss;
import io.millrace.security.acl.ClientAccess;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Adds up the rows of all brokers, as far as a client may see them. The methods wait, so they must not run on an event loop. They
 * throw an {@link org.apache.kafka.common.errors.AuthorizationException} if the client may not ask. An empty topic or
 * group stands for all.
 */
public record ClusterActivity(BrokerActivity local, BrokerRequests requests, ConsumerLag consumerLag) {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterActivity.class);
    private static final short VERSION = 4;
    private static final long RESPONSE_SECONDS_MAX = 5;

    /** Returns sizes and rates, the topic that receives most first. */
    public ActivityReport<TopicRow> topics(ClientAccess access, String topic) {
        return collect(
                access,
                Subject.TOPICS,
                topic,
                TopicRow.class,
                rows -> sum(rows, TopicRow::topic, TopicRow::plus).sorted(TopicRow.FASTEST_FIRST));
    }

    /** Returns the writers of a topic, the latest first. */
    public ActivityReport<WriterRow> writers(ClientAccess access, String topic) {
        Function<WriterRow, Object> key = row -> List.of(row.topic(), row.principal(), row.clientId(), row.address());
        Comparator<WriterRow> order = Comparator.comparingLong(WriterRow::lastWriteMs);
        return collect(
                access,
                Subject.WRITERS,
                topic,
                WriterRow.class,
                rows -> sum(rows, key, WriterRow::plus).sorted(order.reversed()));
    }

    /** Returns the clients, the one with the highest byte rate first. */
    public ActivityReport<ClientRow> clients(ClientAccess access) {
        Function<ClientRow, Object> key = row -> List.of(row.principal(), row.clientId(), row.address());
        Comparator<ClientRow> order = Comparator.<ClientRow>comparingDouble(
                        row -> row.bytesInPerSecond() + row.bytesOutPerSecond())
                .thenComparingLong(row -> row.bytesIn() + row.bytesOut());
        return collect(
                access,
                Subject.CLIENTS,
                "",
                ClientRow.class,
                rows -> sum(rows, key, ClientRow::plus).sorted(order.reversed()));
    }

    /** Returns the log directories, ordered by broker. */
    public ActivityReport<DiskRow> disks(ClientAccess access) {
        return collect(access, Subject.DISKS, "", DiskRow.class, List::stream);
    }

    /** Returns the logs that the metadata does not know. */
    public ActivityReport<UnknownLogRow> unknownLogs(ClientAccess access, String topicId) {
        return collect(access, Subject.UNKNOWN, topicId, UnknownLogRow.class, List::stream);
    }

    /** Returns the changes from a time on, the newest first. */
    public ActivityReport<ChangeRow> changes(ClientAccess access, long sinceMs) {
        Comparator<ChangeRow> order = Comparator.comparingLong(ChangeRow::timeMs);
        return collect(
                access,
                Subject.CHANGES,
                Long.toString(sinceMs),
                ChangeRow.class,
                rows -> ObservedChanges.withoutRequested(rows).sorted(order.reversed()));
    }

    /** Answers a query that has arrived on the Kafka port. */
    public ActivityReport<?> answer(ClientAccess access, ActivityQuery query) throws IOException {
        if (query.local()) {
            ActivityAccess.require(access, query);
            return localReport(access, query, Record.class);
        }
        return switch (query.subject()) {
            case TOPICS -> topics(access, query.argument());
            case DELETED ->
                collect(
                        access,
                        Subject.DELETED,
                        query.argument(),
                        DeletedTopicRow.class,
                        rows -> sum(rows, DeletedTopicRow::topicId, DeletedTopicRow::plus)
                                .sorted(DeletedTopicRow.NEWEST_FIRST));
            case UNKNOWN -> unknownLogs(access, query.argument());
            case WRITERS -> writers(access, query.argument());
            case CLIENTS -> clients(access);
            case DISKS -> disks(access);
            case CHANGES -> changes(access, query.sinceMs());
            case LAG ->
                collect(
                        access,
                        Subject.LAG,
                        query.argument(),
                        LagRow.class,
                        rows -> LagRows.withLag(rows, consumerLag));
            case REPAIR -> answer(access, new ActivityQuery(true, Subject.REPAIR, ""));
            case TRAFFIC -> collect(access, Subject.TRAFFIC, query.argument(), TrafficRow.class, List::stream);
            case BALANCE -> {
                ActivityReport<LoadRow> load = collect(access, Subject.BALANCE, "", LoadRow.class, List::stream);
                boolean keepPinned = query.argument().equals(BalanceRows.KEEP_PINNED);
                yield ActivityReport.of(
                        BalanceRows.plan(local.image(), load.rows(), keepPinned), load.missingBrokers(), false);
            }
            case PINS -> answer(access, new ActivityQuery(true, Subject.PINS, query.argument()));
            case FILES -> collect(access, Subject.FILES, "", LogFileRow.class, List::stream);
            case DAMAGE, SUSPECT -> collect(access, query.subject(), query.argument(), DamageRow.class, List::stream);
            case LOST_OBJECTS ->
                collect(
                        access,
                        query.subject(),
                        query.argument(),
                        ObjectLoss.class,
                        rows -> rows.stream().distinct());
            case VERIFY, READ_OBJECTS, FIND_OBJECTS ->
                collect(access, query.subject(), query.argument(), VerifyRow.class, List::stream);
            case TIERED -> tiered(access, query.argument());
            case STORE -> store(access, query.argument());
            case MEMORY -> collect(access, Subject.MEMORY, "", MemoryRow.class, List::stream);
            case BROKERS -> collect(access, Subject.BROKERS, "", BrokerRow.class, List::stream);
        };
    }

    /** All brokers report the partitions without a leader. A broker without an object store has no tiered topics to ask about. */
    private ActivityReport<?> tiered(ClientAccess access, String topic) throws IOException {
        if (isBeforeTieredStorage() || local.tiering().sources().isEmpty()) {
            return answer(access, new ActivityQuery(true, Subject.TIERED, topic));
        }
        Function<TieredRow, Object> key = row -> List.of(row.topic(), row.partition());
        Comparator<TieredRow> order = Comparator.comparing(TieredRow::topic).thenComparingInt(TieredRow::partition);
        return collect(
                access,
                Subject.TIERED,
                topic,
                TieredRow.class,
                rows -> sum(rows, key, (one, other) -> one.localBytes() < 0 ? other : one)
                        .sorted(order));
    }

    /**
     * Asks no other broker below the feature level, because older programs do not know the query. Neither does a broker without an object
     * store ask for the console, which sends the query without a check every few seconds.
     */
    private ActivityReport<?> store(ClientAccess access, String argument) throws IOException {
        return isBeforeTieredStorage()
                        || (argument.isEmpty() && local.tiering().sources().isEmpty())
                ? answer(access, new ActivityQuery(true, Subject.STORE, argument))
                : collect(access, Subject.STORE, argument, StoreRow.class, List::stream);
    }

    private <R extends Record> ActivityReport<R> localReport(ClientAccess access, ActivityQuery query, Class<R> type)
            throws IOException {
        List<Integer> missing = new ArrayList<>();
        Stream<R> rows = local.rows(query, () -> missing.add(local.brokerId())).map(type::cast);
        return ActivityReport.of(rows.filter(row -> ActivityAccess.isVisible(access, row)), missing, false);
    }

    private boolean isBeforeTieredStorage() {
        return local.image().featureLevel() < FeatureLevel.TIERED_STORAGE;
    }

    private static <R> Stream<R> sum(List<R> rows, Function<R, Object> key, BinaryOperator<R> plus) {
        return rows.stream().collect(Collectors.toMap(key, row -> row, plus)).values().stream();
    }

    private <R extends Record> ActivityReport<R> collect(
            ClientAccess access,
            Subject subject,
            String argument,
            Class<R> type,
            Function<List<R>, Stream<R>> combine) {
        ActivityQuery query = new ActivityQuery(true, subject, argument);
        ActivityAccess.require(access, query);
        Map<Integer, BrokerRegistration> brokers = new TreeMap<>(local.image().brokers());
        Map<Integer, CompletableFuture<DescribeConfigsResponseData>> responses = new HashMap<>();
        brokers.values().stream()
                .filter(broker -> broker.id() != local.brokerId())
                .forEach(broker -> responses.put(broker.id(), ask(broker, query)));
        List<R> rows = new ArrayList<>();
        List<Integer> missing = new ArrayList<>();
        boolean truncated = false;
        for (int broker : brokers.keySet()) {
            try {
                var response = responses.remove(broker);
                ActivityReport<R> part =
                        response == null ? localReport(access, query, type) : parse(type, Await.response(response));
                part.rows().stream()
                        .filter(row -> ActivityAccess.isVisible(access, row))
                        .forEach(rows::add);
                truncated |= part.truncated();
                missing.addAll(part.missingBrokers());
            } catch (IOException e) {
                LOG.debug("Broker {} does not answer {}", broker, query, e);
                missing.add(broker);
            }
        }
        return ActivityReport.of(combine.apply(rows), missing, truncated);
    }

    private CompletableFuture<DescribeConfigsResponseData> ask(BrokerRegistration broker, ActivityQuery query) {
        if (broker.fenced()) {
            return CompletableFuture.failedFuture(new IOException("The broker is fenced"));
        }
        var request = new DescribeConfigsRequestData()
                .setResources(List.of(new DescribeConfigsResource()
                        .setResourceType(ConfigResource.Type.TOPIC.id())
                        .setResourceName(query.resourceName())));
        return requests.send(broker.id(), ApiKeys.DESCRIBE_CONFIGS, VERSION, request, new DescribeConfigsResponseData())
                .copy()
                .orTimeout(RESPONSE_SECONDS_MAX, TimeUnit.SECONDS);
    }

    private static <R extends Record> ActivityReport<R> parse(Class<R> type, DescribeConfigsResponseData response)
            throws IOException {
        var result = response.results().getFirst();
        if (result.errorCode() != Errors.NONE.code()) {
            throw new IOException(Errors.forCode(result.errorCode()) + ": " + result.errorMessage());
        }
        Map<String, String> entries = new HashMap<>();
        result.configs().forEach(entry -> entries.put(entry.name(), entry.value()));
        return ActivityReport.parse(type, entries);
    }
}
