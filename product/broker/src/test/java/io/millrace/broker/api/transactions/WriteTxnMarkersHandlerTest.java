package io.millrace.broker.api.transactions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.millrace.broker.api.BrokerFixture;
import io.millrace.broker.groups.GroupCoordinatorElections;
import io.millrace.broker.groups.InternalTopicLog;
import io.millrace.broker.verification.LocalMarkerWriter;
import io.millrace.coordinator.CoordinatorThreads;
import io.millrace.coordinator.group.GroupConfig;
import io.millrace.coordinator.group.GroupCoordinator;
import io.millrace.coordinator.group.consumer.GroupContextSource;
import io.millrace.coordinator.group.shard.GroupCoordinatorService;
import io.millrace.coordinator.share.ShareStateResult;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarker;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarkerTopic;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class WriteTxnMarkersHandlerTest {
    private static final long PRODUCER = 7;
    private static final int COORDINATOR_EPOCH = 3;

    private BrokerFixture broker;
    private CoordinatorThreads threads;
    private GroupCoordinator groups;
    private WriteTxnMarkersHandler handler;

    @BeforeEach
    void open(@TempDir Path directory) throws IOException {
        broker = new BrokerFixture(directory);
        threads = new CoordinatorThreads(1);
        groups = GroupCoordinatorService.create(
                GroupConfig.DEFAULTS,
                threads.environment(new InternalTopicLog(Topic.GROUP_METADATA_TOPIC_NAME, broker.replicas, 1 << 16)),
                () -> UUID.randomUUID().toString(),
                GroupContextSource.EMPTY,
                _ -> CompletableFuture.completedFuture(ShareStateResult.DONE));
        broker.cluster.metadata.subscribe(new GroupCoordinatorElections(0, groups));
        handler = new WriteTxnMarkersHandler(broker.replicas, new LocalMarkerWriter(groups));
        broker.create("t", 1);
    }

    @AfterEach
    void close() {
        groups.close();
        threads.close();
        broker.close();
    }

    private Errors writeMarker(String topic, int partition, int producerEpoch, int coordinatorEpoch) throws Exception {
        var request = new WriteTxnMarkersRequestData()
                .setMarkers(List.of(new WritableTxnMarker()
                        .setProducerId(PRODUCER)
                        .setProducerEpoch((short) producerEpoch)
                        .setCoordinatorEpoch(coordinatorEpoch)
                        .setTransactionResult(true)
                        .setTopics(List.of(
                                new WritableTxnMarkerTopic().setName(topic).setPartitionIndexes(List.of(partition))))));
        var marker = broker.send(handler, 2, request, WriteTxnMarkersResponseData.class)
                .markers()
                .getFirst();
        assertThat(marker.producerId()).isEqualTo(PRODUCER);
        assertThat(marker.topics().getFirst().name()).isEqualTo(topic);
        var result = marker.topics().getFirst().partitions().getFirst();
        assertThat(result.partitionIndex()).isEqualTo(partition);
        return Errors.forCode(result.errorCode());
    }

    @Test
    void respondsWhenMarkerIsCommitted() throws Exception {
        assertThat(writeMarker("t", 0, 0, COORDINATOR_EPOCH)).isEqualTo(Errors.NONE);

        assertThat(broker.partition("t", 0).highWatermark().offset()).isEqualTo(1);
    }

    @Test
    void rejectsOldCoordinatorAndProducerEpochs() throws Exception {
        assertThat(writeMarker("t", 0, 1, COORDINATOR_EPOCH)).isEqualTo(Errors.NONE);

        assertThat(writeMarker("t", 0, 1, COORDINATOR_EPOCH - 1)).isEqualTo(Errors.TRANSACTION_COORDINATOR_FENCED);
        assertThat(writeMarker("t", 0, 0, COORDINATOR_EPOCH)).isEqualTo(Errors.INVALID_PRODUCER_EPOCH);
        assertThat(writeMarker("t", 0, -1, COORDINATOR_EPOCH)).isEqualTo(Errors.INVALID_PRODUCER_EPOCH);
    }

    @Test
    void rejectsUnknownPartitions() throws Exception {
        assertThat(writeMarker("t", 1, 0, COORDINATOR_EPOCH)).isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION);
        assertThat(writeMarker("none", 0, 0, COORDINATOR_EPOCH)).isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION);
    }

    @Test
    void writesMarkersForGroupsThroughTheirCoordinator() throws Exception {
        broker.create(Topic.GROUP_METADATA_TOPIC_NAME, 2);

        await().untilAsserted(() -> assertThat(writeMarker(Topic.GROUP_METADATA_TOPIC_NAME, 1, 0, COORDINATOR_EPOCH))
                .isEqualTo(Errors.NONE));
        assertThat(broker.partition(Topic.GROUP_METADATA_TOPIC_NAME, 1)
                        .highWatermark()
                        .offset())
                .isEqualTo(1);
        assertThat(writeMarker(Topic.GROUP_METADATA_TOPIC_NAME, 1, 0, COORDINATOR_EPOCH - 1))
                .isEqualTo(Errors.TRANSACTION_COORDINATOR_FENCED);

        groups.onResignation(1);
        assertThat(writeMarker(Topic.GROUP_METADATA_TOPIC_NAME, 1, 0, COORDINATOR_EPOCH))
                .isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
    }
}
