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
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.common.message.AlterReplicaLogDirsRequestData;
import org.apache.kafka.common.message.AlterReplicaLogDirsRequestData.AlterReplicaLogDir;
import org.apache.kafka.common.message.AlterReplicaLogDirsRequestData.AlterReplicaLogDirTopic;
import org.apache.kafka.common.message.AlterReplicaLogDirsRequestData.AlterReplicaLogDirTopicCollection;
import org.apache.kafka.common.message.AlterReplicaLogDirsResponseData;
import org.apache.kafka.common.message.DescribeLogDirsRequestData;
import org.apache.kafka.common.message.DescribeLogDirsResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AlterReplicaLogDirsHandlerTest {
    @TempDir
    Path root;

    private TestCluster cluster;
    private LogStore logs;
    private Replicas replicas;

    @BeforeEach
    void start() throws Exception {
        cluster = TestCluster.start(root.resolve("meta"));
        logs = LogDirectories.open(LogStoreConfig.of(root.resolve("a"), root.resolve("b")), PreviousLogDirs.NONE);
        replicas = new Replicas(0, logs, (image, topic) -> TopicSettings.DEFAULTS);
        cluster.metadata.subscribe(replicas);
    }

    @AfterEach
    void close() {
        logs.close();
        cluster.close();
    }

    private Errors alter(int version, String topic, int partition, String directory) throws Exception {
        AlterReplicaLogDirTopicCollection topics = new AlterReplicaLogDirTopicCollection();
        topics.add(new AlterReplicaLogDirTopic().setName(topic).setPartitions(List.of(partition)));
        AlterReplicaLogDirsRequestData request = new AlterReplicaLogDirsRequestData();
        request.dirs().add(new AlterReplicaLogDir().setPath(directory).setTopics(topics));
        AlterReplicaLogDirsResponseData response = TestCluster.send(
                new AlterReplicaLogDirsHandler(logs.moves(), replicas),
                version,
                request,
                AlterReplicaLogDirsResponseData.class);
        assertThat(response.results()).hasSize(1);
        assertThat(response.results().getFirst().topicName()).isEqualTo(topic);
        var result = response.results().getFirst().partitions().getFirst();
        assertThat(result.partitionIndex()).isEqualTo(partition);
        return Errors.forCode(result.errorCode());
    }

    private List<String> directoriesOf(String topic) throws Exception {
        DescribeLogDirsHandler handler = new DescribeLogDirsHandler(0, cluster.metadata, logs, replicas);
        return TestCluster.send(
                        handler, 5, new DescribeLogDirsRequestData().setTopics(null), DescribeLogDirsResponseData.class)
                .results()
                .stream()
                .filter(directory -> directory.topics().stream()
                        .anyMatch(description -> description.name().equals(topic)))
                .map(directory -> directory.logDir())
                .toList();
    }

    @Test
    void movesPartitionsBetweenLogDirectoriesInAllVersions() throws Exception {
        cluster.create("events", 1);
        for (int version = 1; version <= 2; version++) {
            for (String directory : List.of("b", "a")) {
                String path = root.resolve(directory).toString();
                assertThat(alter(version, "events", 0, path)).isEqualTo(Errors.NONE);
                Awaitility.await().until(() -> directoriesOf("events").equals(List.of(path)));
            }
        }
    }

    @Test
    void rejectsUnknownLogDirectory() throws Exception {
        cluster.create("events", 1);
        assertThat(alter(2, "events", 0, root.resolve("c").toString())).isEqualTo(Errors.LOG_DIR_NOT_FOUND);
        assertThat(alter(2, "events", 0, "")).isEqualTo(Errors.LOG_DIR_NOT_FOUND);
        assertThat(alter(2, "nobody", 0, "/none\0such")).isEqualTo(Errors.LOG_DIR_NOT_FOUND);
    }

    @Test
    void createsLaterReplicaInRequestedLogDirectory() throws Exception {
        String path = root.resolve("b").toString();
        for (int partition = 0; partition < 4; partition++) {
            assertThat(alter(2, "later", partition, path)).isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION);
        }
        cluster.create("later", 4);
        for (int partition = 0; partition < 4; partition++) {
            Objects.requireNonNull(replicas.partition("later", partition)).log().join();
        }
        assertThat(directoriesOf("later")).containsExactly(path);
    }

    @Test
    void rejectsTopicNameTooLongForFutureReplica() throws Exception {
        String topic = "t".repeat(249);
        cluster.create(topic, List.of(List.of(0)), Map.of());
        assertThat(alter(2, topic, 0, root.resolve("b").toString())).isEqualTo(Errors.INVALID_TOPIC_EXCEPTION);
    }
}
