package io.millrace.migration.records;

import static io.millrace.client.AdminResponses.await;

import io.millrace.client.ClusterAdmin;
import io.millrace.client.LargeBatchPermits;
import io.millrace.client.OffsetReader;
import io.millrace.client.Pieces;
import io.millrace.client.RequestClients;
import io.millrace.client.RequestRetries;
import io.millrace.client.ResponseBuffers;
import io.millrace.migration.MigrationException;
import io.millrace.protocol.LeaderClient;
import io.millrace.protocol.RecordImport;
import io.millrace.protocol.records.UnreadableOffsets;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.ProducerState;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.apache.kafka.common.errors.LeaderNotAvailableException;
import org.apache.kafka.common.errors.OffsetOutOfRangeException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.common.requests.ProduceResponse;
import org.jspecify.annotations.Nullable;

/** Reads and imports record batches at the partition leaders of a running cluster. Safe for any thread. */
public final class ClusterLogs implements BatchSource, AutoCloseable {
    private static final int FETCH_WAIT_MS = 500;
    private static final int LONG_FETCH_WAIT_MS_MAX = 10_000;

    /** The last version of both Fetch and Produce with topic names. Brokers before Kafka 2.8 have no topic ids. */
    private static final short VERSION = 12;

    private static final short FETCH_BY_ID_VERSION = 13;

    /** After so many empty responses, fetches give the broker more time to read. */
    private static final int SHORT_FETCHES = 3;

    private final ClusterAdmin admin;
    private final RequestClients clients;
    private final Map<String, Uuid> topicIds;
    private final Map<TopicPartition, Node> leaders = new ConcurrentHashMap<>();

    /** @param properties for Kafka's admin client */
    public ClusterLogs(Map<String, Object> properties) {
        this(new ClusterAdmin(properties), Map.of());
    }

    private ClusterLogs(ClusterAdmin admin, Map<String, Uuid> topicIds) {
        this.admin = admin;
        this.clients = admin.clients();
        this.topicIds = topicIds;
    }

    /**
     * Returns a source that fetches by topic id, so that it does not read another topic that has taken a name.
     *
     * @param ids by name. The caller may add to a concurrent map later
     */
    public BatchSource byTopicIds(Map<String, Uuid> ids) {
        return new ClusterLogs(admin, ids);
    }

    public ClusterAdmin admin() {
        return admin;
    }

    public Map<TopicPartition, Long> offsets(Collection<TopicPartition> partitions, OffsetSpec spec) {
        return new OffsetReader(admin).withRetries().list(partitions, spec);
    }

    @Override
    public long startOffset(TopicPartition partition) {
        return Objects.requireNonNull(
                offsets(List.of(partition), OffsetSpec.earliest()).get(partition));
    }

    @Override
    public long endOffset(TopicPartition partition) {
        return Objects.requireNonNull(
                offsets(List.of(partition), OffsetSpec.latest()).get(partition));
    }

    /** Returns the producers of imported transactions whose markers have not been imported yet. */
    public List<ProducerState> openImportedTransactions(Collection<TopicPartition> partitions) {
        return openTransactions(partitions).values().stream()
                .flatMap(List::stream)
                .filter(producer -> RecordImport.isImported(producer.producerId()))
                .toList();
    }

    /** Returns the producers that have an open transaction, for each partition. */
    public Map<TopicPartition, List<ProducerState>> openTransactions(Collection<TopicPartition> partitions) {
        Map<TopicPartition, List<ProducerState>> open = RequestRetries.call(() -> producers(partitions));
        open.replaceAll((_, producers) -> producers.stream()
                .filter(producer -> producer.currentTransactionStartOffset().isPresent())
                .toList());
        return open;
    }

    /** Makes one attempt to read the producers that each partition remembers. */
    public Map<TopicPartition, List<ProducerState>> producers(Collection<TopicPartition> partitions) {
        Map<TopicPartition, List<ProducerState>> producers = new HashMap<>();
        for (List<TopicPartition> piece : Pieces.of(partitions)) {
            await(admin.describeProducers(piece).all())
                    .forEach((partition, state) -> producers.put(partition, state.activeProducers()));
        }
        return producers;
    }

    /** Sends a fetch that names topics by their ids. It waits as long as bytes of the response keep arriving. */
    public FetchResponseData fetch(Node leader, FetchRequestData request) {
        var builder = new AbstractRequest.Builder<FetchRequest>(ApiKeys.FETCH, FETCH_BY_ID_VERSION) {
            @Override
            public FetchRequest build(short version) {
                return new FetchRequest(request, version);
            }
        };
        return ((FetchResponse) clients.download(leader, builder)).data();
    }

    /** Sends a request that Kafka's admin client cannot build. */
    public AbstractResponse send(Node broker, AbstractRequest.Builder<?> request) {
        return clients.send(broker, request);
    }

    @Override
    public List<ByteBuffer> read(PartitionRange range) {
        AtomicInteger emptyFetches = new AtomicInteger();
        PartitionRange rest = range;
        while (rest.offsets() > 0) {
            PartitionRange wanted = rest;
            try {
                return RequestRetries.call(
                        () -> atLeader(range.partition(), leader -> read(leader, wanted, emptyFetches)));
            } catch (ResponseBuffers.Refused e) {
                LargeBatchPermits.reserve(e.bytes);
            } catch (CorruptRecordException e) {
                // The retries have made a leader of Millrace check this place, and have waited for a repair.
                throw MigrationException.ofTopic(
                        e.getMessage() + ". Repair it ('millrace cluster verify'; with Kafka, elect a replica with an"
                                + " intact log), or leave the topic out with --exclude.",
                        e);
            } catch (OffsetOutOfRangeException e) {
                rest = wanted.from(startOffset(range.partition())); // retention has deleted records meanwhile
                if (rest.equals(wanted)) {
                    throw MigrationException.ofTopic(
                            range.partition() + " no longer has offset " + wanted.start()
                                    + ": its log was truncated or created again. Run the command again.",
                            e);
                }
            }
        }
        return List.of();
    }

    /**
     * Fetches once, and returns the first batches in the response that match their checksums but cannot be read.
     *
     * @throws CorruptRecordException if a batch has a wrong checksum
     */
    public Optional<UnreadableOffsets> firstUnreadable(TopicPartition partition, long fromOffset) {
        var range = new PartitionRange(partition, fromOffset, Long.MAX_VALUE, false);
        Optional<UnreadableOffsets> found = Optional.empty();
        for (ByteBuffer batch : atLeader(partition, leader -> fetch(leader, range, FETCH_WAIT_MS))
                .batches()) {
            Optional<UnreadableOffsets> next = UnreadableOffsets.ofBatch(partition, batch);
            if (found.isPresent()) {
                next = next.flatMap(found.get()::joinedWith);
                if (next.isEmpty()) {
                    break;
                }
            }
            found = next;
        }
        return found;
    }

    private List<ByteBuffer> read(Node leader, PartitionRange range, AtomicInteger emptyFetches) {
        boolean patient = emptyFetches.get() >= SHORT_FETCHES;
        Fetched fetched = fetch(
                leader, range, patient ? Math.min(clients.timeoutMs() / 2, LONG_FETCH_WAIT_MS_MAX) : FETCH_WAIT_MS);
        if (!fetched.batches().isEmpty()) {
            return fetched.batches().stream()
                    .filter(batch -> RawBatches.baseOffset(batch) < range.end())
                    .toList();
        }
        emptyFetches.incrementAndGet();
        if (patient && range.compacted() && fetched.mayBeGap() && isGap(leader, range)) {
            return List.of();
        }
        throw new TimeoutException(range.partition() + " returns no records at offset " + range.start()
                + ", although it ends at " + range.end());
    }

    private boolean isGap(Node leader, PartitionRange range) {
        TopicPartition partition = range.partition();
        return CompactedEnd.isGap(
                range.start(),
                time -> Optional.of(await(new OffsetReader(admin)
                                .request(
                                        List.of(partition),
                                        OffsetSpec.forTimestamp(time),
                                        IsolationLevel.READ_UNCOMMITTED)
                                .get(partition)))
                        .filter(found -> found.offset() >= 0)
                        .map(found -> new CompactedEnd.Found(found.offset(), found.timestamp())),
                offset -> {
                    var earlier = new PartitionRange(partition, offset, range.end(), true);
                    List<ByteBuffer> batches =
                            fetch(leader, earlier, FETCH_WAIT_MS).batches();
                    return !batches.isEmpty() && RawBatches.endOffset(batches.getLast()) <= range.start();
                });
    }

    /**
     * @param batches from the start of the range on, also those behind its end
     * @param mayBeGap false if the response shows another reason for having no batches
     */
    private record Fetched(List<ByteBuffer> batches, boolean mayBeGap) {}

    private Fetched fetch(Node leader, PartitionRange range, int waitMs) {
        var request = LeaderClient.fetchRequest(
                        Map.of(range.partition(), range.start()), LargeBatchPermits.READ_BYTES, waitMs)
                .setMinBytes(1);
        Uuid topicId = topicIds.getOrDefault(range.partition().topic(), Uuid.ZERO_UUID);
        request.topics().getFirst().setTopicId(topicId);
        short latest = topicId.equals(Uuid.ZERO_UUID) ? VERSION : FETCH_BY_ID_VERSION;
        var response = (FetchResponse) clients.send(
                leader,
                new BuiltRequest(
                        ApiKeys.FETCH,
                        ApiKeys.FETCH.oldestVersion(),
                        latest,
                        version -> new FetchRequest(request, version)));
        requireNone(response.error(), range.partition(), null);
        var results = LeaderClient.results(response.data());
        if (results.isEmpty()) {
            return new Fetched(List.of(), false);
        }
        var data = results.firstEntry().getValue();
        requireNone(Errors.forCode(data.errorCode()), range.partition(), null);
        return new Fetched(
                RawBatches.split(LeaderClient.records(data), range.until(Long.MAX_VALUE)),
                response.throttleTimeMs() == 0 && data.highWatermark() >= range.end());
    }

    /**
     * Makes one attempt to import batches.
     *
     * @return false if the log does not end where the batches begin
     */
    public boolean append(TopicPartition partition, ByteBuffer batches) {
        var records = Map.of(partition.partition(), MemoryRecords.readableRecords(batches));
        var request = LeaderClient.produceRequest(partition.topic(), records, clients.timeoutMs())
                .setAcks(RecordImport.ACKS);
        var builder =
                new BuiltRequest(ApiKeys.PRODUCE, VERSION, VERSION, version -> new ProduceRequest(request, version));
        return atLeader(partition, leader -> {
            var result = LeaderClient.onlyResult(((ProduceResponse) clients.send(leader, builder)).data());
            Errors error = Errors.forCode(result.errorCode());
            if (error == Errors.OFFSET_OUT_OF_RANGE) {
                return false;
            }
            requireNone(error, partition, result.errorMessage());
            return true;
        });
    }

    private static void requireNone(Errors error, TopicPartition partition, @Nullable String message) {
        switch (error) {
            case NONE -> {}
            case INVALID_REQUIRED_ACKS ->
                throw new MigrationException("The leader of " + partition
                        + " cannot append records at given offsets. Upgrade all brokers of the target.");
            case CLUSTER_AUTHORIZATION_FAILED ->
                throw error.exception(
                        "appending records at given offsets needs the operation Alter on the cluster. Log in as an administrator with --client-config");
            default -> throw error.exception(partition + ": " + Objects.requireNonNullElse(message, error.message()));
        }
    }

    private <T> T atLeader(TopicPartition partition, Function<Node, T> request) {
        if (!leaders.containsKey(partition)) {
            String topic = partition.topic();
            TopicDescription described =
                    await(admin.describeTopics(List.of(topic)).topicNameValues().get(topic));
            Uuid expected = topicIds.getOrDefault(topic, Uuid.ZERO_UUID);
            if (!expected.equals(Uuid.ZERO_UUID) && !expected.equals(described.topicId())) {
                throw MigrationException.ofTopic(
                        "Topic " + topic + " was deleted and created again while it was read: its id is now "
                                + described.topicId() + " instead of " + expected + ". Run the command again.");
            }
            described.partitions().stream()
                    .filter(info -> info.leader() != null && !info.leader().isEmpty())
                    .forEach(info -> leaders.put(new TopicPartition(topic, info.partition()), info.leader()));
        }
        Node leader = leaders.get(partition);
        if (leader == null) {
            throw new LeaderNotAvailableException(partition + " has no leader");
        }
        try {
            return request.apply(leader);
        } catch (RetriableException e) {
            leaders.remove(partition);
            throw e;
        }
    }

    @Override
    public void close() {

        admin.close(Duration.ZERO);
    }

    /** Hands a finished request to Kafka's network client. Kafka's own builder rejects several batches for a partition. */
    private static final class BuiltRequest extends AbstractRequest.Builder<AbstractRequest> {
        private final Function<Short, AbstractRequest> inVersion;

        BuiltRequest(
                ApiKeys key, short oldestVersion, short latestVersion, Function<Short, AbstractRequest> inVersion) {
            super(key, oldestVersion, latestVersion);
            this.inVersion = inVersion;
        }

        @Override
        public AbstractRequest build(short version) {
            return inVersion.apply(version);
        }
    }
}
