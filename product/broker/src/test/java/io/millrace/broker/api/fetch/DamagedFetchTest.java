package io.millrace.broker.api.fetch;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.millrace.broker.api.BrokerFixture;
import io.millrace.broker.api.FetchRequests;
import io.millrace.broker.api.TestCluster;
import io.millrace.broker.api.records.ListOffsetsHandler;
import io.millrace.metadata.FeatureLevel;
import io.millrace.metadata.MetadataCommand.CreateTopic;
import io.millrace.metadata.MetadataCommand.DeleteTopic;
import io.millrace.metadata.MetadataCommand.RaiseFeatureLevel;
import io.millrace.protocol.state.StateBudget;
import io.millrace.protocol.state.StateKind;
import io.millrace.replication.follower.ReplicationEnvironment;
import io.millrace.replication.repair.DamageRepairs;
import io.millrace.storage.PartitionLog;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;

class DamagedFetchTest {
    private static final int VERSION = 12;

    /** The second replica is on a broker that is down. */
    @ParameterizedTest
    @CsvSource({"1, CORRUPT_MESSAGE", "2, NOT_LEADER_OR_FOLLOWER"})
    void returnsTheRecordsAroundDamageAndAnErrorAtIt(int replicas, Errors expected, @TempDir Path directory)
            throws Exception {
        try (BrokerFixture broker = new BrokerFixture(directory)) {
            createDamagedTopic(broker, directory, replicas);

            assertThat(BrokerFixture.values(fetch(broker, 0).records())).containsExactly("a");
            Awaitility.await()
                    .atMost(Duration.ofMinutes(1))
                    .until(() -> Errors.forCode(fetch(broker, 1).errorCode()) == expected);
            assertThat(BrokerFixture.values(fetch(broker, 2).records())).containsExactly("c");
        }
    }

    @Test
    void logsNoWarningIfTheTopicIsDeletedDuringARepair(@TempDir Path directory) throws Exception {
        ListAppender<ILoggingEvent> logged = new ListAppender<>();
        logged.start();
        Logger logger = (Logger) LoggerFactory.getLogger(DamageRepairs.class.getPackageName());
        logger.addAppender(logged);
        logger.setLevel(Level.WARN);
        try (BrokerFixture broker = new BrokerFixture(directory)) {
            Uuid id = createDamagedTopic(broker, directory, 2);
            CompletableFuture<Void> deleted = new CompletableFuture<>();
            var environment = new ReplicationEnvironment(
                    (_, _) -> {
                        broker.cluster.apply(new DeleteTopic(id));
                        deleted.complete(null);
                        return CompletableFuture.failedFuture(Errors.NOT_LEADER_OR_FOLLOWER.exception());
                    },
                    broker.eventLoop,
                    System::nanoTime,
                    broker.cluster.metadata);

            new DamageRepairs(0, (_, _) -> broker.replicas.partition("t", 0), environment, Optional::empty)
                    .start(broker.logs);
            deleted.get(1, TimeUnit.MINUTES);
            CompletableFuture.runAsync(() -> {}, broker.eventLoop).join(); // the round is one task of the event loop

            assertThat(logged.list).isEmpty();
        } finally {
            logger.setLevel(null);
            logger.detachAppender(logged);
        }
    }

    /** Creates the topic t with the records a, b and c, of which b is damaged. */
    private static Uuid createDamagedTopic(BrokerFixture broker, Path directory, int replicas) throws Exception {
        broker.cluster.apply(new RaiseFeatureLevel(FeatureLevel.LATEST));
        broker.cluster.register(1, true, TestCluster.LISTENER);
        Uuid id = broker.cluster.create("t", List.of(List.of(0, 1).subList(0, replicas)), Map.of());
        for (String value : List.of("a", "b", "c")) {
            broker.produce("t", 0, value);
        }
        PartitionLog log = broker.partition("t", 0).log().join();
        Path segment = directory.resolve("data/topics/t-0/00000000000000000000.log");
        try (FileChannel file = FileChannel.open(segment, StandardOpenOption.WRITE)) {
            file.write(ByteBuffer.wrap(new byte[] {'x'}), log.sizeInBytes() / 3 * 2 - 2);
        }
        log.suspect(1, 1).get(1, TimeUnit.MINUTES);
        return id;
    }

    @Test
    void doesNotReportALostSegmentAsTheEndToReadCommittedConsumers(@TempDir Path directory) throws Exception {
        var create = new CreateTopic("t", Uuid.randomUuid(), List.of(List.of(0)), Map.of("segment.bytes", "100"));
        try (BrokerFixture broker = new BrokerFixture(directory)) {
            broker.cluster.apply(create);
            for (String value : List.of("a", "b", "c")) {
                broker.produce("t", 0, value);
            }
        }
        Path log = directory.resolve("data/topics/t-0");
        Files.delete(log.resolve("00000000000000000000.log"));
        Files.deleteIfExists(log.resolve("sealed-segments"));
        Files.move(directory.resolve("meta"), directory.resolve("first-meta")); // the fixture creates a cluster
        try (BrokerFixture broker = new BrokerFixture(directory)) {
            broker.cluster.apply(create);
            byte committed = IsolationLevel.READ_COMMITTED.id();
            var latest = new ListOffsetsTopic()
                    .setName("t")
                    .setPartitions(List.of(new ListOffsetsPartition().setTimestamp(-1)));
            var request = new ListOffsetsRequestData()
                    .setReplicaId(-1)
                    .setIsolationLevel(committed)
                    .setTopics(List.of(latest));

            var offsets =
                    broker.send(new ListOffsetsHandler(broker.replicas), 7, request, ListOffsetsResponseData.class);
            PartitionData fetched = fetch(broker, FetchRequests.of("t", 0, 0).setIsolationLevel(committed));

            assertThat(broker.partition("t", 0)
                            .limit(IsolationLevel.READ_COMMITTED)
                            .offset())
                    .isZero();
            assertThat(offsets.topics().getFirst().partitions().getFirst().offset())
                    .isEqualTo(3);
            assertThat(Errors.forCode(fetched.errorCode())).isEqualTo(Errors.CORRUPT_MESSAGE);
        }
    }

    private static PartitionData fetch(BrokerFixture broker, long offset) throws Exception {
        return fetch(broker, FetchRequests.of("t", 0, offset));
    }

    private static PartitionData fetch(BrokerFixture broker, FetchRequestData request) throws Exception {
        FetchHandler handler = new FetchHandler(
                broker.replication,
                new FetchSessions(1, StateBudget.unlimited(StateKind.FETCH_SESSIONS)),
                broker.cluster.metadata::image,
                1 << 20);
        return FetchRequests.only(broker.send(handler, VERSION, request.setMaxWaitMs(10), FetchResponseData.class));
    }
}
