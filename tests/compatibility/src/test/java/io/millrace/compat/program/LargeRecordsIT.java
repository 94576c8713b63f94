package io.millrace.compat.program;

import static io.millrace.compat.JavaClients.done;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.millrace.compat.FreePort;
import io.millrace.compat.Host;
import io.millrace.compat.JavaClients;
import io.millrace.compat.RawConnection;
import io.millrace.compat.StartedBroker;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionReplica;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Two brokers with a heap of 256 MB work on many records of 50 MB at a time. The first leads all partitions. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class LargeRecordsIT {
    private static final Host SMALL_MACHINE = new Host(
            Host.LOCAL.address(),
            List.of("env", "MILLRACE_JAVA_OPTS=-Xmx256m -XX:MaxDirectMemorySize=256m -XX:TieredStopAtLevel=1"));
    private static final int VALUE_BYTES = 50_000_000;
    private static final int PARTITIONS = 6;
    private static final String TOPIC = "large";
    private static final Duration LIMIT = Duration.ofMinutes(3);

    private final long startMs = System.currentTimeMillis();
    private final List<StartedBroker> brokers = new ArrayList<>();
    private final List<Integer> consolePorts = List.of(FreePort.next(), FreePort.next());

    /** In even partitions the batches are uncompressed, in odd ones LZ4 cannot make them smaller. */
    @BeforeAll
    void startAndProduce() throws Exception {
        for (int port : consolePorts) {
            var settings = new HashMap<>(Map.of(
                    "console.listen", Integer.toString(port), "log.cleaner.backoff.ms", "100", "log.dirs", "a,b"));
            if (!brokers.isEmpty()) {
                settings.put("join", brokers.getFirst().bootstrap());
            }
            brokers.add(StartedBroker.start(SMALL_MACHINE, "LargeRecordsIT-" + brokers.size(), settings));
        }
        createTopic(TOPIC, Map.of(), List.of(0, 1));
        byte[] value = new byte[VALUE_BYTES];
        new Random(1).nextBytes(value);
        produce(TOPIC, batch(Compression.NONE, value), 0, 2, 4);
        produce(TOPIC, batch(Compression.lz4().build(), value), 1, 3, 5);
    }

    @BeforeEach
    void brokersHaveSurvived() {
        assertThat(brokers).allMatch(StartedBroker::isAlive);
    }

    @AfterAll
    void stop() {
        try {
            brokers.reversed().forEach(StartedBroker::close);
        } finally {
            brokers.forEach(StartedBroker::killIfAlive);
        }
    }

    @Test
    void findsRecordsByTime() {
        assertThat(offsets(TOPIC, OffsetSpec.forTimestamp(startMs + 1))).containsOnly(1L);
        assertThat(offsets(TOPIC, OffsetSpec.maxTimestamp())).containsOnly(2L);
    }

    @Test
    void consoleShowsRecordsOfItsOwnAndAnotherBroker() {
        try (var http = HttpClient.newHttpClient()) {
            var pages = new ArrayList<CompletableFuture<HttpResponse<String>>>();
            for (int port : consolePorts) {
                await().atMost(LIMIT)
                        .ignoreExceptions()
                        .untilAsserted(() -> new Socket(InetAddress.getLoopbackAddress(), port).close());
                for (int partition = 0; partition < PARTITIONS; partition += 2) {
                    var page = URI.create(
                            "http://127.0.0.1:%d/api/records?topic=%s&partition=%d&from=offset&value=1&limit=1"
                                    .formatted(port, TOPIC, partition));
                    pages.add(http.sendAsync(
                            HttpRequest.newBuilder(page).timeout(LIMIT).build(), HttpResponse.BodyHandlers.ofString()));
                }
            }

            assertThat(pages).allSatisfy(page -> assertThat(page.join().body()).contains("\"size\":" + VALUE_BYTES));
        }
    }

    @Test
    void movesPartitionsToAnotherDirectory() {
        Path target = brokers.getFirst().home().resolve("b");
        var moves = IntStream.range(0, PARTITIONS)
                .mapToObj(partition -> new TopicPartitionReplica(TOPIC, partition, 0))
                .collect(Collectors.toMap(Function.identity(), _ -> target.toString()));
        try (var admin = clients().admin()) {
            done(admin.alterReplicaLogDirs(moves).all());

            await().atMost(LIMIT)
                    .untilAsserted(() -> assertThat(done(admin.describeReplicaLogDirs(moves.keySet())
                                            .all())
                                    .values())
                            .allMatch(dirs -> target.toString().equals(dirs.getCurrentReplicaLogDir())));
        }
    }

    @Test
    void decompressesAllBatchesOfOneRequestAndCompactsThem() throws Exception {
        String topic = "compacted";
        createTopic(
                topic,
                Map.of(
                        "compression.type",
                        "uncompressed",
                        "cleanup.policy",
                        "compact",
                        "segment.ms",
                        "1",
                        "min.cleanable.dirty.ratio",
                        "0"),
                List.of(0));
        byte[] value = new byte[VALUE_BYTES];
        Arrays.fill(value, (byte) 'x');
        int[] all = IntStream.range(0, PARTITIONS).toArray();
        produce(topic, batch(Compression.zstd().build(), value), all);
        produce(
                topic,
                MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(startMs + 9, new byte[3], new byte[1])),
                all);

        await().atMost(LIMIT)
                .untilAsserted(() -> assertThat(offsets(topic, OffsetSpec.forTimestamp(startMs)))
                        .containsOnly(1L));
        try (var consumer = clients().consumer()) {
            consumer.assign(List.of(new TopicPartition(topic, 0)));
            assertThat(JavaClients.poll(consumer, 3))
                    .extracting(entry -> entry.value().length())
                    .containsExactly(VALUE_BYTES, 1, 1);
        }
    }

    /** The last record replaces the first, which has the same key. */
    private MemoryRecords batch(Compression compression, byte[] value) {
        return MemoryRecords.withRecords(
                compression,
                new SimpleRecord(startMs, new byte[1], new byte[1]),
                new SimpleRecord(startMs + 1, new byte[2], value),
                new SimpleRecord(startMs + 2, new byte[1], new byte[1]));
    }

    private void createTopic(String name, Map<String, String> settings, List<Integer> brokerIds) {
        var replicas =
                IntStream.range(0, PARTITIONS).boxed().collect(Collectors.toMap(Function.identity(), _ -> brokerIds));
        var config = new HashMap<>(settings);
        config.put("max.message.bytes", "60000000");
        try (Admin admin = clients().admin()) {
            done(admin.createTopics(List.of(new NewTopic(name, replicas).configs(config)))
                    .all());
            JavaClients.awaitLeaders(admin, name, PARTITIONS);
        }
    }

    /** Sends small batches in one request, and large ones in one each. */
    private void produce(String topic, MemoryRecords batch, int... partitions) throws Exception {
        if (batch.sizeInBytes() > VALUE_BYTES && partitions.length > 1) {
            for (int partition : partitions) {
                produce(topic, batch, partition);
            }
            return;
        }
        var request = new ProduceRequestData().setAcks((short) -1).setTimeoutMs((int) LIMIT.toMillis());
        request.topicData()
                .add(new TopicProduceData()
                        .setName(topic)
                        .setPartitionData(Arrays.stream(partitions)
                                .mapToObj(index -> new PartitionProduceData()
                                        .setIndex(index)
                                        .setRecords(batch))
                                .toList()));
        try (var connection = new RawConnection(brokers.getFirst().port())) {
            connection.timeoutMs((int) LIMIT.toMillis());
            var response = (ProduceResponseData) connection.send(ApiKeys.PRODUCE, (short) 9, request);
            assertThat(response.responses().iterator().next().partitionResponses())
                    .allMatch(partition -> partition.errorCode() == Errors.NONE.code());
        }
    }

    private List<Long> offsets(String topic, OffsetSpec spec) {
        var searches = IntStream.range(0, PARTITIONS)
                .mapToObj(partition -> new TopicPartition(topic, partition))
                .collect(Collectors.toMap(Function.identity(), _ -> spec));
        try (var admin = clients().admin()) {
            return done(admin.listOffsets(searches).all()).values().stream()
                    .map(found -> found.offset())
                    .toList();
        }
    }

    private JavaClients clients() {
        return new JavaClients(brokers.getFirst().bootstrap());
    }
}
