package io.millrace.compat.faults;

import static io.millrace.compat.JavaClients.done;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.compat.JavaClients;
import io.millrace.compat.RawConnection;
import io.millrace.compat.StartedBroker;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsPartition;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsTopic;
import org.apache.kafka.common.message.DeleteRecordsResponseData;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DeleteTopicsRequestData.DeleteTopicState;
import org.apache.kafka.common.message.DeleteTopicsResponseData;
import org.apache.kafka.common.message.DescribeLogDirsRequestData;
import org.apache.kafka.common.message.DescribeLogDirsResponseData;
import org.apache.kafka.common.message.DescribeTopicPartitionsRequestData;
import org.apache.kafka.common.message.DescribeTopicPartitionsRequestData.TopicRequest;
import org.apache.kafka.common.message.DescribeTopicPartitionsResponseData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderPartition;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderTopic;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

/** Compares responses for a partition in an offline log directory with those of Apache Kafka. */
class OfflineLogDirIT {
    private static final int PARTITIONS = 6;
    private static final Duration LIMIT = Duration.ofSeconds(60);

    @Test
    void respondsLikeApacheKafka() throws Exception {
        MountedVolume.prerequisite();
        List<String> expected = responses(true);

        assertThat(responses(false)).isEqualTo(expected);
    }

    private static List<String> responses(boolean apacheKafka) throws Exception {
        try (var good = MountedVolume.inMemory(200);
                var bad = MountedVolume.thin(256, 12)) {
            var badData = bad.path().resolve("data");
            var settings =
                    Map.of("log.dirs", good.path().resolve("data") + "," + badData, "log.flush.interval.messages", "1");
            var broker = apacheKafka
                    ? StartedBroker.startOracle("OfflineLogDirIT", settings)
                    : StartedBroker.start("OfflineLogDirIT", settings);
            try {
                return responses(broker, badData);
            } finally {
                broker.expectFailures(MountedVolume.DISK_ERRORS);
                broker.killIfAlive();
            }
        }
    }

    private static List<String> responses(StartedBroker broker, Path bad) throws Exception {
        var clients = new JavaClients(broker.bootstrap());
        var name = clients.createTopic("offline", PARTITIONS);
        try (var producer = clients.producer()) {
            for (int partition = 0; partition < PARTITIONS; partition++) {
                assertThat(producer.send(new ProducerRecord<>(name, partition, null, "v"))
                                .get()
                                .offset())
                        .isZero();
            }
        }
        try (var connection = new RawConnection(broker.port())) {
            var partition = new OfflinePartition(connection, clients, name, bad.toString());
            partition.awaitOffline();
            return partition.responses();
        }
    }

    /** Sends requests about a partition on the failed disk, and describes each response in one line. */
    private static final class OfflinePartition {
        private final RawConnection connection;
        private final String topic;
        private final String directory;
        private final Uuid id;
        private final int index;

        OfflinePartition(RawConnection connection, JavaClients clients, String topic, String directory) {
            this.connection = connection;
            this.topic = topic;
            this.directory = directory;
            try (var admin = clients.admin()) {
                id = JavaClients.at(done(admin.describeTopics(List.of(topic)).allTopicNames()), topic)
                        .topicId();
                var log = JavaClients.at(
                        JavaClients.at(done(admin.describeLogDirs(List.of(0)).allDescriptions()), 0), directory);
                index = log.replicaInfos().keySet().stream()
                        .filter(partition -> partition.topic().equals(topic))
                        .findFirst()
                        .orElseThrow()
                        .partition();
            }
        }

        /** Fills the disk, which is smaller than its file system, until the log directory is offline and the partition has no leader. */
        void awaitOffline() {
            Awaitility.await("the log directory to be offline")
                    .atMost(LIMIT)
                    .pollInterval(Duration.ofMillis(20))
                    .until(() -> {
                        produce(new byte[900_000]);
                        return logDirectory().errorCode() == Errors.KAFKA_STORAGE_ERROR.code()
                                && partition().leaderId() < 0;
                    });
        }

        List<String> responses() throws IOException {
            List<String> lines = new ArrayList<>();
            lines.add("produce " + produce("late".getBytes(StandardCharsets.UTF_8)));
            lines.add("fetch " + fetch());
            for (long timestamp : new long[] {-1, -2, -3, 0}) {
                lines.add("list offsets " + timestamp + ' ' + listOffsets(timestamp));
            }
            lines.add("leader epoch " + leaderEpoch());
            lines.add("delete records " + deleteRecords());
            var partition = partition();
            lines.add("metadata " + name(partition.errorCode()) + " leader " + partition.leaderId() + " replicas "
                    + partition.replicaNodes() + " in sync " + partition.isrNodes() + " offline "
                    + partition.offlineReplicas());
            lines.add("describe topic " + describedPartition());
            var described = logDirectory();
            lines.add("directory " + name(described.errorCode()) + " topics "
                    + described.topics().size() + " total " + described.totalBytes() + " usable "
                    + described.usableBytes());
            lines.add("delete topic " + deleteTopic());
            Awaitility.await("the deletion")
                    .until(() -> metadata().errorCode() == Errors.UNKNOWN_TOPIC_OR_PARTITION.code());
            return lines;
        }

        private <T extends ApiMessage> T send(ApiKeys key, ApiMessage request, Class<T> type) throws IOException {
            return type.cast(connection.send(key, key.latestVersion(false), request));
        }

        private static String name(short code) {
            return Errors.forCode(code).name();
        }

        private String produce(byte[] value) throws IOException {
            var records = MemoryRecords.withRecords(
                    Compression.NONE, new SimpleRecord(System.currentTimeMillis(), null, value));
            var data = new TopicProduceData()
                    .setTopicId(id)
                    .setPartitionData(
                            List.of(new PartitionProduceData().setIndex(index).setRecords(records)));
            var request = new ProduceRequestData().setAcks((short) -1).setTimeoutMs(5_000);
            request.topicData().add(data);
            var response = send(ApiKeys.PRODUCE, request, ProduceResponseData.class)
                    .responses()
                    .iterator()
                    .next()
                    .partitionResponses()
                    .getFirst();
            return name(response.errorCode()) + " base " + response.baseOffset() + " errors "
                    + response.recordErrors().size();
        }

        private String fetch() throws IOException {
            var topicRequest = new FetchTopic()
                    .setTopicId(id)
                    .setPartitions(
                            List.of(new FetchPartition().setPartition(index).setPartitionMaxBytes(1_000)));
            var response = send(
                            ApiKeys.FETCH,
                            new FetchRequestData().setMaxWaitMs(100).setTopics(List.of(topicRequest)),
                            FetchResponseData.class)
                    .responses()
                    .getFirst()
                    .partitions()
                    .getFirst();
            return name(response.errorCode()) + " high watermark " + response.highWatermark() + " start "
                    + response.logStartOffset();
        }

        private String listOffsets(long timestamp) throws IOException {
            var topicRequest = new ListOffsetsTopic()
                    .setName(topic)
                    .setPartitions(List.of(
                            new ListOffsetsPartition().setPartitionIndex(index).setTimestamp(timestamp)));
            var response = send(
                            ApiKeys.LIST_OFFSETS,
                            new ListOffsetsRequestData().setReplicaId(-1).setTopics(List.of(topicRequest)),
                            ListOffsetsResponseData.class)
                    .topics()
                    .getFirst()
                    .partitions()
                    .getFirst();
            return name(response.errorCode()) + " offset " + response.offset() + " timestamp " + response.timestamp();
        }

        private String leaderEpoch() throws IOException {
            var request = new OffsetForLeaderEpochRequestData().setReplicaId(-1);
            request.topics()
                    .add(new OffsetForLeaderTopic()
                            .setTopic(topic)
                            .setPartitions(List.of(new OffsetForLeaderPartition()
                                    .setPartition(index)
                                    .setLeaderEpoch(0))));
            var response = send(ApiKeys.OFFSET_FOR_LEADER_EPOCH, request, OffsetForLeaderEpochResponseData.class)
                    .topics()
                    .iterator()
                    .next()
                    .partitions()
                    .getFirst();
            return name(response.errorCode()) + " end " + response.endOffset();
        }

        private String deleteRecords() throws IOException {
            var topicRequest = new DeleteRecordsTopic()
                    .setName(topic)
                    .setPartitions(List.of(new DeleteRecordsPartition()
                            .setPartitionIndex(index)
                            .setOffset(1)));
            var response = send(
                            ApiKeys.DELETE_RECORDS,
                            new DeleteRecordsRequestData()
                                    .setTopics(List.of(topicRequest))
                                    .setTimeoutMs(5_000),
                            DeleteRecordsResponseData.class)
                    .topics()
                    .iterator()
                    .next()
                    .partitions()
                    .iterator()
                    .next();
            return name(response.errorCode()) + " low watermark " + response.lowWatermark();
        }

        private MetadataResponseData.MetadataResponseTopic metadata() throws IOException {
            var request = new MetadataRequestData()
                    .setAllowAutoTopicCreation(false)
                    .setTopics(List.of(new MetadataRequestTopic().setName(topic)));
            return send(ApiKeys.METADATA, request, MetadataResponseData.class)
                    .topics()
                    .iterator()
                    .next();
        }

        private MetadataResponseData.MetadataResponsePartition partition() throws IOException {
            return metadata().partitions().stream()
                    .filter(each -> each.partitionIndex() == index)
                    .findFirst()
                    .orElseThrow();
        }

        private String describedPartition() throws IOException {
            var request =
                    new DescribeTopicPartitionsRequestData().setTopics(List.of(new TopicRequest().setName(topic)));
            var found = send(ApiKeys.DESCRIBE_TOPIC_PARTITIONS, request, DescribeTopicPartitionsResponseData.class)
                    .topics()
                    .iterator()
                    .next()
                    .partitions()
                    .stream()
                    .filter(each -> each.partitionIndex() == index)
                    .findFirst()
                    .orElseThrow();
            return name(found.errorCode()) + " leader " + found.leaderId() + " in sync " + found.isrNodes()
                    + " eligible " + found.eligibleLeaderReplicas() + " before " + found.lastKnownElr() + " offline "
                    + found.offlineReplicas();
        }

        private DescribeLogDirsResponseData.DescribeLogDirsResult logDirectory() throws IOException {
            return send(
                            ApiKeys.DESCRIBE_LOG_DIRS,
                            new DescribeLogDirsRequestData().setTopics(null),
                            DescribeLogDirsResponseData.class)
                    .results()
                    .stream()
                    .filter(each -> each.logDir().equals(directory))
                    .findFirst()
                    .orElseThrow();
        }

        private String deleteTopic() throws IOException {
            var request = new DeleteTopicsRequestData()
                    .setTopics(List.of(new DeleteTopicState().setName(topic)))
                    .setTimeoutMs(30_000);
            return name(send(ApiKeys.DELETE_TOPICS, request, DeleteTopicsResponseData.class)
                    .responses()
                    .iterator()
                    .next()
                    .errorCode());
        }
    }
}
