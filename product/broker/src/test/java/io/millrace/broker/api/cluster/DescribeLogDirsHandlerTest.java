package io.millrace.broker.api.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.api.TestCluster;
import io.millrace.replication.Replicas;
import io.millrace.replication.partition.TopicSettings;
import io.millrace.storage.LogStore;
import io.millrace.storage.LogStoreConfig;
import io.millrace.storage.PreviousLogDirs;
import io.millrace.storage.store.LogDirectories;
import java.nio.file.Path;
import java.util.List;
import org.apache.kafka.common.message.DescribeLogDirsRequestData;
import org.apache.kafka.common.message.DescribeLogDirsRequestData.DescribableLogDirTopic;
import org.apache.kafka.common.message.DescribeLogDirsResponseData;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsResult;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DescribeLogDirsHandlerTest {
    private TestCluster cluster;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        cluster = TestCluster.start(directory);
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void describesPartitionsWithoutFilesAsEmpty(@TempDir Path data) throws Exception {
        cluster.create("a", 2);
        try (LogStore logs = LogDirectories.open(LogStoreConfig.of(data), PreviousLogDirs.NONE)) {
            DescribeLogDirsResult all = logDirs(logs, new DescribeLogDirsRequestData().setTopics(null));
            assertThat(all.errorCode()).isZero();
            assertThat(all.logDir()).isEqualTo(data.toAbsolutePath().toString());
            assertThat(all.totalBytes()).isPositive();
            assertThat(all.topics()).singleElement().satisfies(topic -> {
                assertThat(topic.name()).isEqualTo("a");
                assertThat(topic.partitions()).hasSize(2).allMatch(partition -> partition.partitionSize() == 0);
            });
        }
    }

    @Test
    void describesOnlyRequestedPartitionsThatExist(@TempDir Path data) throws Exception {
        cluster.create("a", 2);
        try (LogStore logs = LogDirectories.open(LogStoreConfig.of(data), PreviousLogDirs.NONE)) {
            DescribeLogDirsRequestData request = new DescribeLogDirsRequestData();
            assertThat(logDirs(logs, request).topics()).isEmpty();
            request.topics().add(new DescribableLogDirTopic().setTopic("a").setPartitions(List.of(1, 77)));
            request.topics().add(new DescribableLogDirTopic().setTopic("nope").setPartitions(List.of(0)));
            assertThat(logDirs(logs, request).topics())
                    .singleElement()
                    .satisfies(topic -> assertThat(topic.partitions())
                            .singleElement()
                            .satisfies(partition ->
                                    assertThat(partition.partitionIndex()).isEqualTo(1)));
        }
    }

    private DescribeLogDirsResult logDirs(LogStore logs, DescribeLogDirsRequestData request) throws Exception {
        Replicas replicas = new Replicas(0, logs, (image, topic) -> TopicSettings.DEFAULTS);
        DescribeLogDirsHandler handler = new DescribeLogDirsHandler(0, cluster.metadata, logs, replicas);
        return TestCluster.send(handler, 5, request, DescribeLogDirsResponseData.class)
                .results()
                .getFirst();
    }
}
