package io.millrace.compat.conversation;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.millrace.compat.BrokerUnderTest;
import io.millrace.compat.JavaClients;
import io.millrace.compat.RawConnection;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.ListOffsetsRequest;

/** One conversation with one broker, in a topic of its own. */
final class Run {
    private static final short PRODUCE_VERSION = 9;
    private static final short LIST_OFFSETS_VERSION = 7;

    private final Conversation conversation;
    private final int port;
    private final Admin admin;
    private final Transcript transcript;
    private final String topic = BrokerUnderTest.unique("conversation");
    private final long startMs = System.currentTimeMillis();
    private Uuid topicId = Uuid.ZERO_UUID;

    Run(Conversation conversation, int port, Admin admin, Transcript transcript) {
        this.conversation = conversation;
        this.port = port;
        this.admin = admin;
        this.transcript = transcript;
    }

    /** Returns the lines of the transcript. */
    List<String> perform() throws IOException {
        // Apache Kafka applies metadata in order, so the quotas are in force when the topic has its leaders.
        setQuotas();
        createTopic();
        for (int i = 0; i < conversation.steps().size() && !transcript.hasWaitedLong(); i++) {
            transcript.begin(i);
            conversation.steps().get(i).perform(this, clientId(i));
        }
        JavaClients.done(admin.deleteTopics(List.of(topic)).all());
        return transcript.lines();
    }

    private String clientId(int step) {
        return topic + "-" + step;
    }

    private void setQuotas() {
        var changes = new ArrayList<ClientQuotaAlteration>();
        for (int i = 0; i < conversation.steps().size(); i++) {
            var entity = new ClientQuotaEntity(Map.of(ClientQuotaEntity.CLIENT_ID, clientId(i)));
            conversation
                    .steps()
                    .get(i)
                    .quotas()
                    .forEach((key, rate) -> changes.add(new ClientQuotaAlteration(
                            entity, List.of(new ClientQuotaAlteration.Op(key, rate.doubleValue())))));
        }
        if (!changes.isEmpty()) {
            JavaClients.done(admin.alterClientQuotas(changes).all());
            until(
                    () -> JavaClients.done(
                            admin.describeClientQuotas(ClientQuotaFilter.all()).entities()),
                    known -> changes.stream().allMatch(change -> known.containsKey(change.entity())));
        }
    }

    private void createTopic() {
        var wanted = new NewTopic(topic, partitions(), (short) 1)
                .configs(conversation.topic().configs());
        topicId = JavaClients.done(admin.createTopics(List.of(wanted)).topicId(topic));
        until(
                () -> listOffsets(ListOffsetsRequest.LATEST_TIMESTAMP, (byte) 0),
                all -> all.stream().allMatch(partition -> partition.errorCode() == 0));
    }

    /** Asks until the answer meets a condition, and returns that answer. */
    static <T> T until(Callable<T> question, Predicate<T> condition) {
        return await().atMost(JavaClients.LIMIT)
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(10))
                .pollInSameThread()
                .dontCatchUncaughtExceptions()
                .until(question, condition);
    }

    Transcript transcript() {
        return transcript;
    }

    TopicSettings settings() {
        return conversation.topic();
    }

    int partitions() {
        return conversation.topic().partitions();
    }

    String topic() {
        return topic;
    }

    Uuid topicId() {
        return topicId;
    }

    /** The timestamps of all records are relative to this time. */
    long startMs() {
        return startMs;
    }

    /** Opens a connection and asks for the versions, as clients do. */
    RawConnection connect(String clientId) throws IOException {
        var connection = new RawConnection(port);
        connection.clientId(clientId);
        connection.send(ApiKeys.API_VERSIONS, (short) 0, new ApiVersionsRequestData());
        return connection;
    }

    /** Sends a request of a client without quotas. */
    ApiMessage ask(ApiKeys key, short version, ApiMessage request) throws IOException {
        try (var connection = new RawConnection(port)) {
            return connection.send(key, version, request);
        }
    }

    List<Long> startOffsets() throws IOException {
        return offsets(ListOffsetsRequest.EARLIEST_TIMESTAMP, (byte) 0);
    }

    List<Long> endOffsets() throws IOException {
        return offsets(ListOffsetsRequest.LATEST_TIMESTAMP, (byte) 0);
    }

    /** Returns an offset for each partition. */
    List<Long> offsets(long timestamp, byte isolation) throws IOException {
        var all = listOffsets(timestamp, isolation);
        assertThat(all).allMatch(partition -> partition.errorCode() == 0);
        return all.stream().map(ListOffsetsPartitionResponse::offset).toList();
    }

    private List<ListOffsetsPartitionResponse> listOffsets(long timestamp, byte isolation) throws IOException {
        var wanted = IntStream.range(0, partitions())
                .mapToObj(index ->
                        new ListOffsetsPartition().setPartitionIndex(index).setTimestamp(timestamp))
                .toList();
        var request = new ListOffsetsRequestData()
                .setReplicaId(-1)
                .setIsolationLevel(isolation)
                .setTopics(List.of(new ListOffsetsTopic().setName(topic).setPartitions(wanted)));
        var response = (ListOffsetsResponseData) ask(ApiKeys.LIST_OFFSETS, LIST_OFFSETS_VERSION, request);
        return response.topics().getFirst().partitions().stream()
                .sorted(Comparator.comparingInt(ListOffsetsPartitionResponse::partitionIndex))
                .toList();
    }

    /** @param batches by partition */
    ProduceRequestData produceRequest(Map<Integer, MemoryRecords> batches) {
        var data = new TopicProduceData().setName(topic).setTopicId(topicId);
        batches.forEach((index, batch) -> data.partitionData()
                .add(new PartitionProduceData().setIndex(index).setRecords(batch)));
        var request = new ProduceRequestData().setAcks((short) -1).setTimeoutMs((int) JavaClients.LIMIT.toMillis());
        request.topicData().add(data);
        return request;
    }

    /** Returns the results of a request by partition: an offset or an error. */
    static Map<Integer, String> outcome(ApiMessage response) {
        var results = new TreeMap<Integer, String>();
        for (PartitionProduceResponse result : results(response)) {
            results.put(
                    result.index(),
                    result.errorCode() == 0
                            ? "at " + result.baseOffset()
                            : Errors.forCode(result.errorCode()).name());
        }
        return results;
    }

    static List<PartitionProduceResponse> results(ApiMessage response) {
        return ((ProduceResponseData) response).responses().iterator().next().partitionResponses();
    }

    /** A request with one record for each of the first partitions. */
    ProduceRequestData oneRecordEach(int partitionCount, byte[] value) {
        var batches = new TreeMap<Integer, MemoryRecords>();
        for (int index = 0; index < partitionCount; index++) {
            batches.put(
                    index,
                    MemoryRecords.withRecords(
                            Compression.NONE, new SimpleRecord(startMs, "key".getBytes(UTF_8), value)));
        }
        return produceRequest(batches);
    }

    /** Appends a record to each partition with acks=all. Consumers then see all that the broker has handled before. */
    void appendToAll(byte[] value) throws IOException {
        transcript.add(
                "appended " + outcome(ask(ApiKeys.PRODUCE, PRODUCE_VERSION, oneRecordEach(partitions(), value))));
    }
}
