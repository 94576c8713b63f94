package io.millrace.broker.api.topics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.broker.api.TestCluster;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.message.DescribeTopicPartitionsRequestData;
import org.apache.kafka.common.message.DescribeTopicPartitionsRequestData.Cursor;
import org.apache.kafka.common.message.DescribeTopicPartitionsRequestData.TopicRequest;
import org.apache.kafka.common.message.DescribeTopicPartitionsResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DescribeTopicPartitionsHandlerTest {
    private final Set<String> offline = new HashSet<>();

    private TestCluster cluster;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        cluster = TestCluster.start(directory);
        cluster.create("b", 3);
        cluster.create("a", 2);
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void pagesContainAllPartitionsInOrder() throws Exception {
        for (int limit = 1; limit <= 6; limit++) {
            List<String> partitions = new ArrayList<>();
            Cursor cursor = null;
            do {
                DescribeTopicPartitionsResponseData page = send(limit, cursor);
                page.topics()
                        .forEach(topic -> topic.partitions()
                                .forEach(partition -> partitions.add(topic.name() + partition.partitionIndex())));
                cursor = page.nextCursor() == null
                        ? null
                        : new Cursor()
                                .setTopicName(page.nextCursor().topicName())
                                .setPartitionIndex(page.nextCursor().partitionIndex());
            } while (cursor != null);
            assertThat(partitions).as("limit %d", limit).containsExactly("a0", "a1", "b0", "b1", "b2");
        }
    }

    @Test
    void returnsAtLeastOnePartitionPerPage() throws Exception {
        assertThat(send(0, null).topics().find("a").partitions()).hasSize(1);
        assertThat(send(-7, null).topics().find("a").partitions()).hasSize(1);
    }

    @Test
    void reportsUnknownAndInvalidTopicNames() throws Exception {
        DescribeTopicPartitionsResponseData page = send(10, null, "nope", "no spaces");
        assertThat(page.topics().find("nope").errorCode()).isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION.code());
        assertThat(page.topics().find("no spaces").errorCode()).isEqualTo(Errors.INVALID_TOPIC_EXCEPTION.code());
    }

    @Test
    void rejectsInvalidCursor() {
        Cursor unrequested = new Cursor().setTopicName("aa").setPartitionIndex(0);
        assertThatThrownBy(() -> send(10, unrequested, "a", "b")).isInstanceOf(InvalidRequestException.class);
        Cursor negative = new Cursor().setTopicName("a").setPartitionIndex(-1);
        assertThatThrownBy(() -> send(10, negative, "a", "b")).isInstanceOf(InvalidRequestException.class);
    }

    @Test
    void continuesWithNextTopicAfterLastPartition() throws Exception {
        DescribeTopicPartitionsResponseData page =
                send(10, new Cursor().setTopicName("a").setPartitionIndex(20), "a", "b");
        assertThat(page.topics().find("a").partitions()).isEmpty();
        assertThat(page.topics().find("b").partitions()).hasSize(3);
    }

    @Test
    void describesPartitionInFailedLogDirectoryWithoutLeader() throws Exception {
        cluster.create("disks", 1);
        offline.add("disks");

        var partition =
                send(10, null, "disks").topics().find("disks").partitions().getFirst();

        assertThat(partition.errorCode()).isZero();
        assertThat(partition.leaderId()).isEqualTo(-1);
        assertThat(partition.isrNodes()).isEmpty();
        assertThat(partition.eligibleLeaderReplicas()).containsExactly(0);
        assertThat(partition.offlineReplicas()).containsExactly(0);
    }

    private DescribeTopicPartitionsResponseData send(int limit, @Nullable Cursor cursor, String... topics)
            throws Exception {
        DescribeTopicPartitionsRequestData request = new DescribeTopicPartitionsRequestData()
                .setTopics(List.of(topics).stream()
                        .map(name -> new TopicRequest().setName(name))
                        .toList())
                .setResponsePartitionLimit(limit)
                .setCursor(cursor);
        return TestCluster.send(
                new DescribeTopicPartitionsHandler(cluster.metadata, (topic, index) -> offline.contains(topic), 2000),
                0,
                request,
                DescribeTopicPartitionsResponseData.class);
    }
}
