package io.millrace.compat.oracle;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.compat.JavaClients;
import io.millrace.compat.RawConnection;
import java.io.EOFException;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ResponseHeaderData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.jspecify.annotations.Nullable;

/**
 * Sends the requests of one scenario at one version to one broker and records the responses that are to be compared.
 */
final class Exchange implements AutoCloseable {
    /** Names of the API keys that group coordinators answer. */
    private static final Pattern GROUP_KEYS = Pattern.compile("Group|Share|Offset(Commit|Fetch|Delete)");

    /** Values of delete.retention.ms that have not been used yet. */
    private static final AtomicLong MARKERS = new AtomicLong(86_400_000);

    private static final Uuid UNKNOWN_ID = new Uuid(7, 7);

    private final Scenario scenario;
    private final short version;
    private final int port;
    private final RawConnection connection;
    private final ArrayNode transcript = JsonNodeFactory.instance.arrayNode();
    private final Map<String, Uuid> topicIds;

    /** @param topicIds ids of the topics that the scenario has created on this broker so far. New topics are added */
    Exchange(Scenario scenario, short version, int port, Map<String, Uuid> topicIds) throws IOException {
        this.scenario = scenario;
        this.version = version;
        this.topicIds = topicIds;
        this.port = port;
        this.connection = new RawConnection(port);
    }

    short version() {
        return version;
    }

    boolean atLeast(int other) {
        return version >= other;
    }

    /** Returns a topic, group or user name that is unique to the scenario and version, and the same on both brokers. */
    String name(String suffix) {
        return name(suffix, version);
    }

    private String name(String suffix, short at) {
        return scenario.slug() + "-v" + at + "-" + suffix;
    }

    /** Sends a request of the scenario's API key at the version under test and records the response. */
    ApiMessage send(ApiMessage request) throws IOException {
        return sendAndRecord(scenario.key(), version, request);
    }

    /** Sends a batch, and again after NOT_ENOUGH_REPLICAS, as a producer does. Records the last response. */
    void sendWithRetry(ProduceRequestData request) throws IOException {
        var response = (ProduceResponseData) connection.send(scenario.key(), version, request);
        var result = response.responses().iterator().next().partitionResponses().getFirst();
        if (result.errorCode() == Errors.NOT_ENOUGH_REPLICAS.code()) {
            send(request);
        } else {
            transcript.add(MessageJson.of(response, version));
        }
    }

    /** Sends a request of another API key at its latest version and records the response. */
    ApiMessage send(ApiKeys key, ApiMessage request) throws IOException {
        return sendAndRecord(key, key.latestVersion(false), request);
    }

    /**
     * Sends a request at the version under test and records the response after {@code removeOthers} has deleted the
     * entries of other scenarios from it.
     */
    <T extends ApiMessage> void sendAndRecordOwn(ApiMessage request, Class<T> type, Consumer<T> removeOthers)
            throws IOException {
        var response = type.cast(connection.send(scenario.key(), version, request));
        removeOthers.accept(response);
        transcript.add(MessageJson.of(response, version));
    }

    /** Returns whether {@link #name} created the name for this scenario and version. */
    boolean owns(String name) {
        return name.startsWith(name(""));
    }

    private ApiMessage sendAndRecord(ApiKeys key, short at, ApiMessage request) throws IOException {
        var response = connection.send(key, at, request);
        transcript.add(MessageJson.of(response, at));
        return response;
    }

    /** Sends a request behind a fetch on a connection of their own, runs steps that end the fetch, and records the second response. */
    void sendBehind(FetchRequestData fetch, ApiMessage request, Scenario.Steps meanwhile) throws IOException {
        try (var pipeline = new RawConnection(port)) {
            pipeline.sendOnly(ApiKeys.FETCH, ApiKeys.FETCH.latestVersion(false), fetch);
            pipeline.sendOnly(scenario.key(), version, request);
            meanwhile.run(this);
            pipeline.receive();
            var body = new ByteBufferAccessor(pipeline.receive());
            new ResponseHeaderData().read(body, scenario.key().responseHeaderVersion(version));
            var response = scenario.key().messageType.newResponse();
            response.read(body, version);
            transcript.add(MessageJson.of(response, version));
        }
    }

    /** Sends a request that makes the broker close the connection, and records whether it does. */
    void sendExpectingClose(ApiMessage request) throws IOException {
        ObjectNode step = transcript.addObject();
        try {
            connection.send(scenario.key(), version, request);
            step.put("connection", "answered");
        } catch (EOFException | java.net.SocketException e) {
            step.put("connection", "closed");
        }
    }

    /** Sends a request that prepares the scenario, at its latest version. The response is not compared. */
    ApiMessage sendUnrecorded(ApiKeys key, ApiMessage request) throws IOException {
        return connection.send(key, key.latestVersion(false), request);
    }

    /** Records a value for the comparison. */
    void record(String name, long value) {
        transcript.addObject().put(name, value);
    }

    /** Records the batches of a partition and their records. */
    void recordLog(String topic, int partition) throws IOException {
        LogContents.describe(fetched(topic, partition), true, transcript);
    }

    /** Records the batches of a partition without their records. */
    void recordBatches(String topic, int partition) throws IOException {
        LogContents.describe(fetched(topic, partition), false, transcript);
    }

    private MemoryRecords fetched(String topic, int partition) throws IOException {
        var asked = new FetchRequestData.FetchTopic()
                .setTopicId(id(topic))
                .setPartitions(List.of(new FetchRequestData.FetchPartition()
                        .setPartition(partition)
                        .setPartitionMaxBytes(1 << 20)));
        var request = new FetchRequestData().setMaxWaitMs(0).setTopics(List.of(asked));
        var answer = (FetchResponseData) sendUnrecorded(ApiKeys.FETCH, request);
        var data = answer.responses().getFirst().partitions().getFirst();
        return data.records() instanceof MemoryRecords records ? records : MemoryRecords.EMPTY;
    }

    ArrayNode transcript() {
        return transcript;
    }

    /**
     * Creates a topic for this scenario and version, waits for its leaders and returns its name. The first call creates
     * the topics of all versions with one request, because separate requests would take most of the test's time.
     */
    String createTopic(String suffix, int partitions, Map<String, String> configs) throws IOException {
        if (!hasId(name(suffix))) {
            var request = new CreateTopicsRequestData().setTimeoutMs(30_000);
            for (short each = scenario.since(); each <= scenario.until(); each++) {
                request.topics().mustAdd(creatable(name(suffix, each), partitions, configs));
            }
            sendUnrecorded(ApiKeys.CREATE_TOPICS, request);
            for (var topic : request.topics()) {
                awaitLeaders(topic.name(), partitions);
            }
            if (GROUP_KEYS.matcher(scenario.key().name).find()) {
                awaitMarker();
            }
        }
        return name(suffix);
    }

    /**
     * Waits until all parts of the broker have the changes so far. Apache Kafka responds first, then shows a change, and then passes it to its
     * coordinators. The first marker may be applied together with the change, but the second one only after it.
     */
    void awaitMetadata() throws IOException {
        awaitMarker();
        awaitMarker();
    }

    /** Changes a value that no scenario compares, and waits until the broker shows it. */
    private void awaitMarker() throws IOException {
        ConfigScenarios.setAndAwait(
                this, Topic.GROUP_METADATA_TOPIC_NAME, "delete.retention.ms", Long.toString(MARKERS.incrementAndGet()));
    }

    private static CreateTopicsRequestData.CreatableTopic creatable(
            String name, int partitions, Map<String, String> configs) {
        var topic = new CreateTopicsRequestData.CreatableTopic()
                .setName(name)
                .setNumPartitions(partitions)
                .setReplicationFactor((short) 1);
        configs.forEach((key, value) -> topic.configs()
                .add(new CreateTopicsRequestData.CreatableTopicConfig()
                        .setName(key)
                        .setValue(value)));
        return topic;
    }

    String createTopic(String suffix) throws IOException {
        return createTopic(suffix, 1, Map.of());
    }

    void awaitLeaders(String topic, int partitions) throws IOException {
        for (long end = deadline(); System.nanoTime() < end; ) {
            var found = metadata(topic);
            if (found.errorCode() == 0
                    && found.partitions().size() == partitions
                    && found.partitions().stream().allMatch(p -> p.errorCode() == 0)) {
                topicIds.put(topic, found.topicId());
                awaitLeadersAnswer(topic, partitions);
                return;
            }
            pause(end);
        }
        throw new AssertionError("Topic " + topic + " still has partitions without a leader");
    }

    /**
     * Waits until the leaders answer. In Apache Kafka the metadata name a leader before that broker acts as the leader.
     */
    private void awaitLeadersAnswer(String topic, int partitions) throws IOException {
        var asked = new ListOffsetsRequestData.ListOffsetsTopic().setName(topic);
        for (int p = 0; p < partitions; p++) {
            asked.partitions()
                    .add(new ListOffsetsRequestData.ListOffsetsPartition()
                            .setPartitionIndex(p)
                            .setTimestamp(-1));
        }
        sendUntil(
                ApiKeys.LIST_OFFSETS,
                new ListOffsetsRequestData().setReplicaId(-1).setTopics(List.of(asked)),
                ListOffsetsResponseData.class,
                r -> r.topics().getFirst().partitions().stream().allMatch(p -> p.errorCode() == 0));
    }

    /** Waits until the broker's metadata no longer contain a deleted topic. */
    void awaitDeleted(String topic) throws IOException {
        for (long end = deadline(); System.nanoTime() < end; ) {
            if (metadata(topic).errorCode() == Errors.UNKNOWN_TOPIC_OR_PARTITION.code()) {
                return;
            }
            pause(end);
        }
        throw new AssertionError("Topic " + topic + " has not been deleted");
    }

    private MetadataResponseData.MetadataResponseTopic metadata(String topic) throws IOException {
        var request = new MetadataRequestData()
                .setAllowAutoTopicCreation(false)
                .setTopics(List.of(new MetadataRequestData.MetadataRequestTopic().setName(topic)));
        var response = (MetadataResponseData) sendUnrecorded(ApiKeys.METADATA, request);
        return response.topics().iterator().next();
    }

    boolean hasId(String topic) {
        return topicIds.containsKey(topic);
    }

    /** Returns the topic's id, or an id that no topic has if the scenario has not created the topic. */
    Uuid idOrUnknown(String topic) {
        return topicIds.getOrDefault(topic, UNKNOWN_ID);
    }

    Uuid id(String topic) {
        return Objects.requireNonNull(topicIds.get(topic), topic);
    }

    /** Appends records to prepare the scenario and returns their base offset. */
    long append(String topic, int partition, MemoryRecords records) throws IOException {
        return append(topic, partition, null, records);
    }

    /** As {@link #append(String, int, MemoryRecords)}, in a transaction, to which the broker adds the partition. */
    long append(String topic, int partition, @Nullable String transactionalId, MemoryRecords records)
            throws IOException {
        var data = new ProduceRequestData.TopicProduceData()
                .setTopicId(id(topic))
                .setPartitionData(List.of(new ProduceRequestData.PartitionProduceData()
                        .setIndex(partition)
                        .setRecords(records)));
        var request = new ProduceRequestData()
                .setTransactionalId(transactionalId)
                .setAcks((short) -1)
                .setTimeoutMs(30_000);
        request.topicData().add(data);
        for (long end = deadline(); System.nanoTime() < end; ) {
            var response = (ProduceResponseData) sendUnrecorded(ApiKeys.PRODUCE, request);
            var answer =
                    response.responses().iterator().next().partitionResponses().getFirst();
            if (answer.errorCode() == 0) {
                return answer.baseOffset();
            }
            pause(end);
        }
        throw new AssertionError("Cannot append to " + topic + "-" + partition);
    }

    /** Repeats a request until its response satisfies the condition. The responses are not compared. */
    <T extends ApiMessage> T sendUntil(ApiKeys key, ApiMessage request, Class<T> type, Condition<T> condition)
            throws IOException {
        for (long end = deadline(); System.nanoTime() < end; ) {
            var response = type.cast(sendUnrecorded(key, request));
            if (condition.holds(response)) {
                return response;
            }
            pause(end);
        }
        throw new AssertionError("No response to " + key + " satisfied the condition within " + JavaClients.LIMIT);
    }

    interface Condition<T> {
        boolean holds(T response);
    }

    private static long deadline() {
        return System.nanoTime() + JavaClients.LIMIT.toNanos();
    }

    /** Pauses for a third of the time waited so far, so that short waits end soon and long ones cost the broker little. */
    private static void pause(long end) {
        LockSupport.parkNanos(Math.clamp((deadline() - end) / 3, 2_000_000, 200_000_000));
    }

    @Override
    public void close() throws IOException {
        connection.close();
    }
}
