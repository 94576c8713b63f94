package io.millrace.broker.api.produce;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.api.BrokerFixture;
import io.millrace.broker.api.ConnectionClosedException;
import io.millrace.broker.api.CountingRequestContext;
import io.millrace.broker.api.TestCluster;
import io.millrace.protocol.RecordBatchFormat;
import io.millrace.replication.partition.Partition;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.assertj.core.data.Offset;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ProduceHandlerTest {
    private static final int VERSION_WITH_NAMES = 12;
    private static final int VERSION_WITH_IDS = 13;

    private BrokerFixture broker;

    @BeforeEach
    void start(@TempDir Path directory) throws IOException {
        broker = new BrokerFixture(directory);
    }

    @AfterEach
    void stop() {
        broker.close();
    }

    @Test
    void returnsOffsetOfFirstRecord() throws Exception {
        broker.create("t", 1);

        assertThat(broker.produce("t", 0, "a", "b").baseOffset()).isZero();
        PartitionProduceResponse second = broker.produce("t", 0, "c");

        assertThat(second.baseOffset()).isEqualTo(2);
        assertThat(second.logAppendTimeMs()).isEqualTo(-1);
        assertThat(second.logStartOffset()).isZero();
    }

    @Test
    void respondsInAllVersions() throws Exception {
        Uuid id = broker.create("t", 1);
        for (int version = 3; version <= VERSION_WITH_IDS; version++) {
            TopicProduceData topic = new TopicProduceData().setName("t").setTopicId(id);
            ProduceResponseData response =
                    send(version, BrokerFixture.produceRequest(topic, 0, BrokerFixture.batch("v")));
            assertThat(BrokerFixture.partitionResponse(response).baseOffset()).isEqualTo(version - 3);
        }
    }

    @Test
    void distinguishesUnknownTopicNamesAndIds() throws Exception {
        Uuid id = broker.create("t", 1);

        assertThat(error(VERSION_WITH_NAMES, BrokerFixture.produceRequest("x", 0, BrokerFixture.batch("v"))))
                .isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION);
        assertThat(error(VERSION_WITH_NAMES, BrokerFixture.produceRequest("t", 1, BrokerFixture.batch("v"))))
                .isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION);
        TopicProduceData byId = new TopicProduceData().setTopicId(id);
        assertThat(error(VERSION_WITH_IDS, BrokerFixture.produceRequest(byId, 0, BrokerFixture.batch("v"))))
                .isEqualTo(Errors.NONE);
        TopicProduceData unknown = new TopicProduceData().setTopicId(new Uuid(9, 9));
        assertThat(error(VERSION_WITH_IDS, BrokerFixture.produceRequest(unknown, 0, BrokerFixture.batch("v"))))
                .isEqualTo(Errors.UNKNOWN_TOPIC_ID);
    }

    @Test
    void returnsCurrentLeaderIfThisBrokerDoesNotLead() throws Exception {
        broker.cluster.register(1, false, TestCluster.LISTENER);
        broker.cluster.create("t", List.of(List.of(1)), Map.of());

        ProduceResponseData response =
                send(VERSION_WITH_NAMES, BrokerFixture.produceRequest("t", 0, BrokerFixture.batch("v")));

        PartitionProduceResponse result = BrokerFixture.partitionResponse(response);
        assertThat(result.errorCode()).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER.code());
        assertThat(result.currentLeader().leaderId()).isEqualTo(1);
        assertThat(response.nodeEndpoints().find(1).port()).isEqualTo(9093);
    }

    @Test
    void returnsResultPerPartition() throws Exception {
        broker.create("t", 2);
        ProduceRequestData request = BrokerFixture.produceRequest("t", 0, BrokerFixture.batch("v"));
        TopicProduceData topic = request.topicData().iterator().next();
        BrokerFixture.produceRequest(topic, 1, BrokerFixture.batch("v").put(60, (byte) 99));
        BrokerFixture.produceRequest(topic, 7, BrokerFixture.batch("v"));

        List<PartitionProduceResponse> results =
                send(VERSION_WITH_NAMES, request).responses().iterator().next().partitionResponses();

        assertThat(results)
                .extracting(result -> Errors.forCode(result.errorCode()))
                .containsExactly(Errors.NONE, Errors.CORRUPT_MESSAGE, Errors.UNKNOWN_TOPIC_OR_PARTITION);
    }

    @Test
    void rejectsRequestWithInvalidAcks() throws Exception {
        broker.create("t", 1);

        assertThat(error(
                        VERSION_WITH_NAMES,
                        BrokerFixture.produceRequest("t", 0, BrokerFixture.batch("v"))
                                .setAcks((short) 2)))
                .isEqualTo(Errors.INVALID_REQUIRED_ACKS);
        assertThat(broker.produce("t", 0, "v").baseOffset()).isZero();
    }

    @Test
    void rejectsInternalTopicsWithAnyClientId() throws Exception {
        broker.create("__consumer_offsets", 1);
        ProduceRequestData request = BrokerFixture.produceRequest("__consumer_offsets", 0, BrokerFixture.batch("v"));

        assertThat(error(VERSION_WITH_NAMES, request)).isEqualTo(Errors.INVALID_TOPIC_EXCEPTION);
        CountingRequestContext admin = new CountingRequestContext(broker, (short) VERSION_WITH_NAMES, "__admin_client");
        ApiMessage response =
                broker.sendAsync(broker.produceHandler(), admin, request).get(60, TimeUnit.SECONDS);
        assertThat(BrokerFixture.partitionResponse((ProduceResponseData) response)
                        .errorCode())
                .isEqualTo(Errors.INVALID_TOPIC_EXCEPTION.code());
    }

    @Test
    void rejectsMissingRecords() throws Exception {
        broker.create("t", 1);

        assertThat(error(VERSION_WITH_NAMES, BrokerFixture.produceRequest("t", 0, null)))
                .isEqualTo(Errors.INVALID_RECORD);
        assertThat(error(VERSION_WITH_NAMES, BrokerFixture.produceRequest("t", 0, ByteBuffer.allocate(0))))
                .isEqualTo(Errors.INVALID_RECORD);
    }

    @Test
    void returnsErrorsOfSingleRecords() throws Exception {
        broker.create("t", 1);
        broker.configure("t", Map.of("cleanup.policy", "compact"));

        PartitionProduceResponse result = broker.produce("t", 0, "no", "keys");

        assertThat(result.errorCode()).isEqualTo(Errors.INVALID_RECORD.code());
        assertThat(result.recordErrors())
                .extracting(ProduceResponseData.BatchIndexAndErrorMessage::batchIndex)
                .containsExactly(0, 1);
        assertThat(result.errorMessage()).isNotBlank();
    }

    @Test
    void sendsNoResponseForAcksNone() throws Exception {
        broker.create("t", 1);

        CompletableFuture<@Nullable ApiMessage> result = broker.sendAsync(
                broker.produceHandler(),
                VERSION_WITH_NAMES,
                BrokerFixture.produceRequest("t", 0, BrokerFixture.batch("v")).setAcks((short) 0));

        assertThat(result.get(60, TimeUnit.SECONDS)).isNull();
        assertThat(broker.produce("t", 0, "next").baseOffset()).isEqualTo(1);
    }

    @Test
    void closesConnectionOnErrorWithAcksNone() {
        CompletableFuture<@Nullable ApiMessage> result = broker.sendAsync(
                broker.produceHandler(),
                VERSION_WITH_NAMES,
                BrokerFixture.produceRequest("x", 0, BrokerFixture.batch("v")).setAcks((short) 0));

        assertThat(result)
                .failsWithin(60, TimeUnit.SECONDS)
                .withThrowableThat()
                .withCauseInstanceOf(ConnectionClosedException.class);
    }

    @Test
    void recompressesBatchWithCompressionOfTopic() throws Exception {
        broker.create("t", 1);
        broker.configure("t", Map.of("compression.type", "gzip"));

        assertThat(broker.produce("t", 0, "one", "two").errorCode()).isZero();

        Partition partition = broker.partition("t", 0);
        var slice = partition.read(0, 1 << 20, partition.highWatermark(), true);
        ByteBuffer stored = ByteBuffer.allocate(slice.sizeInBytes());
        slice.copyTo(stored, 0);
        assertThat(RecordBatchFormat.compressionId(stored, 0)).isEqualTo(CompressionType.GZIP.id);
        assertThat(BrokerFixture.values(slice)).containsExactly("one", "two");
    }

    @Test
    void keepsOrderOfBatchesDuringRecompression() throws Exception {
        broker.create("t", 1);
        broker.configure("t", Map.of("compression.type", "gzip"));
        var producer = broker.produceHandler();
        List<CompletableFuture<@Nullable ApiMessage>> results = new ArrayList<>();
        for (int i = 0; i < 60; i++) {
            Compression compression =
                    i % 3 == 0 ? Compression.NONE : Compression.gzip().build();
            ByteBuffer batch = BrokerFixture.batch(compression, System.currentTimeMillis(), "v" + i);
            results.add(broker.sendAsync(producer, VERSION_WITH_NAMES, BrokerFixture.produceRequest("t", 0, batch)));
        }
        for (int i = 0; i < 60; i++) {
            ProduceResponseData response = (ProduceResponseData) results.get(i).get(60, TimeUnit.SECONDS);
            assertThat(BrokerFixture.partitionResponse(response).baseOffset()).isEqualTo(i);
        }
    }

    @Test
    void passesOnlyAFewConversionsOfOneUserToThePool() throws Exception {
        int partitions = Runtime.getRuntime().availableProcessors() + 4;
        broker.create("t", partitions);
        broker.configure("t", Map.of("compression.type", "gzip"));
        var producer = broker.produceHandler();
        var pool = new LinkedBlockingQueue<Runnable>();
        List<CompletableFuture<@Nullable ApiMessage>> results = new ArrayList<>();
        for (int i = 0; i < partitions; i++) {
            var context =
                    new CountingRequestContext(broker, (short) VERSION_WITH_NAMES, "test").withBlocking(pool::add);
            results.add(broker.sendAsync(
                    producer, context, BrokerFixture.produceRequest("t", i, BrokerFixture.batch("v"))));
            context.eventLoop().submit(() -> {}).get();
        }

        assertThat(pool).hasSizeBetween(4, partitions - 1);

        for (int i = 0; i < partitions; i++) {
            pool.take().run();
        }
        for (var result : results) {
            var response = (ProduceResponseData) result.get(60, TimeUnit.SECONDS);
            assertThat(BrokerFixture.partitionResponse(response).errorCode()).isZero();
        }
    }

    @Test
    void rejectsCompressedBatchThatConsumersCannotRead() throws Exception {
        broker.create("t", 1);
        ByteBuffer batch = BrokerFixture.batch("v").putShort(RecordBatchFormat.ATTRIBUTES, CompressionType.GZIP.id);
        batch.putInt(RecordBatchFormat.CRC, RecordBatchFormat.computeCrc(batch, 0));

        PartitionProduceResponse refused = broker.produce("t", 0, batch);

        assertThat(Errors.forCode(refused.errorCode())).isEqualTo(Errors.UNKNOWN_SERVER_ERROR);
        assertThat(refused.errorMessage()).contains("Not in GZIP format");
        assertThat(broker.produce("t", 0, "next").baseOffset()).isZero();
    }

    @Test
    void checksInflatingBatchOutsideTheEventLoopAndKeepsTheOrderOfItsPartition() throws Exception {
        broker.create("t", 2);
        var producer = broker.produceHandler();
        var pool = new LinkedBlockingQueue<Runnable>();
        BiFunction<Integer, String, CompletableFuture<@Nullable ApiMessage>> send = (partition, value) -> {
            var context =
                    new CountingRequestContext(broker, (short) VERSION_WITH_NAMES, "test").withBlocking(pool::add);
            ByteBuffer batch = BrokerFixture.batch(Compression.zstd().build(), System.currentTimeMillis(), value);
            return broker.sendAsync(producer, context, BrokerFixture.produceRequest("t", partition, batch));
        };

        var inflating = send.apply(0, "0".repeat(5_000_000));
        var behind = send.apply(0, "v");

        assertThat(baseOffset(send.apply(1, "v"))).isZero();
        assertThat(inflating).isNotDone();
        assertThat(behind).isNotDone();
        pool.take().run();
        pool.take().run();
        assertThat(baseOffset(inflating)).isZero();
        assertThat(baseOffset(behind)).isEqualTo(1);
    }

    private static long baseOffset(CompletableFuture<@Nullable ApiMessage> response) throws Exception {
        return BrokerFixture.partitionResponse((ProduceResponseData) response.get(60, TimeUnit.SECONDS))
                .baseOffset();
    }

    @Test
    void returnsLogAppendTime() throws Exception {
        broker.create("t", 1);
        broker.configure("t", Map.of("message.timestamp.type", "LogAppendTime"));

        assertThat(broker.produce("t", 0, "v").logAppendTimeMs())
                .isCloseTo(System.currentTimeMillis(), Offset.offset(60_000L));
    }

    @Test
    void returnsOriginalOffsetForDuplicateBatch() throws Exception {
        broker.create("t", 1);
        broker.produce("t", 0, "before");
        for (int attempt = 0; attempt < 3; attempt++) {
            ByteBuffer batch = BrokerFixture.copy(MemoryRecords.withIdempotentRecords(
                            Compression.NONE, 7, (short) 0, 0, new SimpleRecord(new byte[] {1}))
                    .buffer());
            assertThat(broker.produce("t", 0, batch).baseOffset()).isEqualTo(1);
        }
    }

    private ProduceResponseData send(int version, ProduceRequestData request) throws Exception {
        return broker.send(broker.produceHandler(), version, request, ProduceResponseData.class);
    }

    private Errors error(int version, ProduceRequestData request) throws Exception {
        return Errors.forCode(
                BrokerFixture.partitionResponse(send(version, request)).errorCode());
    }
}
