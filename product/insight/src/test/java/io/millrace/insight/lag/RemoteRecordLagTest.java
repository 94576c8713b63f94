package io.millrace.insight.lag;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.broker.api.BrokerFixture;
import io.millrace.broker.api.TestCluster;
import io.millrace.protocol.BrokerRequests;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.FetchableTopicResponse;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsTopicResponse;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Another broker leads both partitions. The records of partition 0 are in tiered storage, where searches fail. */
class RemoteRecordLagTest implements BrokerRequests {
    private final List<String> fetches = new ArrayList<>();
    private final BrokerFixture broker;
    private final LeaderLogs logs;
    private boolean isRemote = true;
    private MemoryRecords batch = MemoryRecords.readableRecords(BrokerFixture.batch(Compression.NONE, 1_000, "a"));

    RemoteRecordLagTest(@TempDir Path directory) throws IOException {
        broker = new BrokerFixture(directory);
        broker.cluster.register(1, false, TestCluster.LISTENER);
        broker.cluster.create("t", List.of(List.of(1), List.of(1)), Map.of());
        logs = new LeaderLogs(broker.cluster.metadata::image, broker.replicas, this);
    }

    @AfterEach
    void stop() {
        broker.close();
    }

    @Test
    void downloadsAfterTheLocalReadsAndOnlyOnceForAGroupThatDoesNotMove() {
        Map<TopicPartition, GroupPosition> positions = new LinkedHashMap<>();
        positions.put(new TopicPartition("t", 0), GroupPosition.committed(3));
        positions.put(new TopicPartition("t", 1), GroupPosition.committed(3));
        ConsumerLag lag = new ConsumerLag(logs, Duration.ofMinutes(1));

        for (int scrape = 0; scrape < 2; scrape++) {
            assertThat(lag.of(Map.of("g", positions), 5_000).get("g"))
                    .extracting(ConsumerLag.PartitionLag::behindMs)
                    .containsExactly(4_000L, 4_000L);
        }

        assertThat(fetches).containsExactly("[0, 1] at once", "[0] with a wait");
    }

    @Test
    void noticesCompactionOfTheOldestUnreadBatchWithoutAnotherDownload() {
        Map<TopicPartition, GroupPosition> positions = new LinkedHashMap<>();
        positions.put(new TopicPartition("t", 0), GroupPosition.committed(3));
        positions.put(new TopicPartition("t", 1), GroupPosition.committed(3));
        ConsumerLag lag = new ConsumerLag(logs, Duration.ofMinutes(1));
        assertThat(lag.of(Map.of("g", positions), 5_000).get("g"))
                .extracting(ConsumerLag.PartitionLag::records)
                .containsExactly(7L, 7L);

        try (var compacted =
                MemoryRecords.builder(ByteBuffer.allocate(256), Compression.NONE, TimestampType.CREATE_TIME, 0)) {
            compacted.appendWithOffset(8, 2_000, new byte[1], new byte[1]);
            batch = compacted.build();
        }

        assertThat(lag.of(Map.of("g", positions), 200_000).get("g"))
                .extracting(ConsumerLag.PartitionLag::records)
                .containsExactly(7L, 2L);
        assertThat(fetches).containsOnlyOnce("[0] with a wait");
    }

    @Test
    void totalIsIncompleteIfALeaderDoesNotAnswerButNotIfAPartitionDoesNotExist() {
        broker.cluster.register(2, false, TestCluster.LISTENER);
        broker.cluster.create("split", List.of(List.of(1), List.of(2)), Map.of());
        assertThat(total("split", 0, 1)).isEqualTo(new LagTotal(7, ConsumerLag.UNKNOWN, 0, 1));
        assertThat(total("split", 0, 9)).isEqualTo(new LagTotal(7, 4_000, 0, 0));
    }

    private LagTotal total(String topic, int... partitions) {
        Map<TopicPartition, GroupPosition> positions = new LinkedHashMap<>();
        IntStream.of(partitions)
                .forEach(index -> positions.put(new TopicPartition(topic, index), GroupPosition.committed(3)));
        return LagTotal.of(new ConsumerLag(logs, Duration.ofMinutes(1))
                .of(Map.of("g", positions), 5_000)
                .getOrDefault("g", List.of()));
    }

    @Test
    void failedSearchIsNotTakenForTheEndOfThePartition() {
        assertThatThrownBy(() -> logs.offsetAt(new TopicPartition("t", 0), 1))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("Broker 1 cannot search t-0");
    }

    @Override
    public <T extends ApiMessage> CompletableFuture<T> send(
            int brokerId, ApiKeys key, short version, ApiMessage request, T response) {
        if (brokerId != 1) {
            return CompletableFuture.failedFuture(new IOException("Connection refused"));
        }
        if (request instanceof FetchRequestData fetch) {
            ((FetchResponseData) response).responses().add(read(fetch));
        } else {
            ((ListOffsetsResponseData) response).topics().add(offsets((ListOffsetsRequestData) request));
        }
        return CompletableFuture.completedFuture(response);
    }

    private FetchableTopicResponse read(FetchRequestData fetch) {
        var topic =
                new FetchableTopicResponse().setTopic(fetch.topics().getFirst().topic());
        List<Integer> partitions = fetch.topics().getFirst().partitions().stream()
                .map(FetchRequestData.FetchPartition::partition)
                .toList();
        fetches.add(partitions + (fetch.maxWaitMs() == 0 ? " at once" : " with a wait"));
        for (int partition : partitions) {
            var data = new PartitionData().setPartitionIndex(partition);
            if (isRemote && partition == 0 && fetch.maxWaitMs() == 0) {
                data.setErrorCode(Errors.OFFSET_NOT_AVAILABLE.code());
            } else {
                data.setRecords(batch);
            }
            topic.partitions().add(data);
        }
        return topic;
    }

    private static ListOffsetsTopicResponse offsets(ListOffsetsRequestData request) {
        var topic = new ListOffsetsTopicResponse()
                .setName(request.topics().getFirst().name());
        for (var requested : request.topics().getFirst().partitions()) {
            Errors error = requested.timestamp() >= 0 ? Errors.NOT_LEADER_OR_FOLLOWER : Errors.NONE;
            topic.partitions()
                    .add(new ListOffsetsPartitionResponse()
                            .setPartitionIndex(requested.partitionIndex())
                            .setErrorCode(error.code())
                            .setOffset(requested.timestamp() == -1 ? 10 : 0));
        }
        return topic;
    }
}
