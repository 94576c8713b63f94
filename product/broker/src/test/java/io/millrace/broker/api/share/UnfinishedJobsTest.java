package io.millrace.broker.api.share;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.api.TestCluster;
import io.millrace.metadata.MetadataCommand.ChangeConfigs;
import io.millrace.metadata.MetadataCommand.ConfigChange;
import io.millrace.metadata.config.keys.GroupConfigs;
import io.millrace.protocol.BrokerRequests;
import io.millrace.storage.LogStore.RetentionHold;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponseGroup;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponsePartition;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponseTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class UnfinishedJobsTest {
    private static final long START = 7;

    /** Has the group {@code workers}, which reads one topic. */
    private static final class Coordinator implements BrokerRequests {
        private final Uuid topicId;
        private Errors error = Errors.NONE;

        Coordinator(Uuid topicId) {
            this.topicId = topicId;
        }

        @Override
        public <T extends ApiMessage> CompletableFuture<T> send(
                int brokerId, ApiKeys key, short version, ApiMessage request, T response) {
            if (error == Errors.NETWORK_EXCEPTION) {
                return CompletableFuture.failedFuture(error.exception());
            }
            var topic = new DescribeShareGroupOffsetsResponseTopic()
                    .setTopicId(topicId)
                    .setPartitions(List.of(new DescribeShareGroupOffsetsResponsePartition().setStartOffset(START)));
            ((DescribeShareGroupOffsetsResponseData) response)
                    .setGroups(List.of(new DescribeShareGroupOffsetsResponseGroup()
                            .setGroupId("workers")
                            .setErrorCode(error.code())
                            .setTopics(error == Errors.NONE ? List.of(topic) : List.of())));
            return CompletableFuture.completedFuture(response);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"NETWORK_EXCEPTION", "COORDINATOR_LOAD_IN_PROGRESS"})
    void holdsAllTopicsUntilTheCoordinatorHasAnsweredAndThenItsLastOffsets(Errors failure, @TempDir Path directory)
            throws IOException {
        try (var cluster = TestCluster.start(directory)) {
            cluster.create(Topic.GROUP_METADATA_TOPIC_NAME, 1);
            var jobs = new TopicIdPartition(cluster.create("jobs", 1), 0, "jobs");
            var other = new TopicIdPartition(cluster.create("other", 1), 0, "other");
            var coordinator = new Coordinator(jobs.topicId());
            var hold = new UnfinishedJobs(cluster.metadata::image, Runnable::run);
            hold.askWith(coordinator);
            coordinator.error = failure;
            assertThat(hold.heldFrom(other)).as("without a queue").isCompletedWithValue(RetentionHold.NOTHING);

            cluster.apply(new ChangeConfigs(List.of(new ConfigChange(
                    new ConfigResource(ConfigResource.Type.GROUP, "workers"),
                    Map.of(GroupConfigs.DEAD_LETTER_TOPIC, "dlq.workers"),
                    List.of()))));
            assertThat(hold.heldFrom(jobs)).isCompletedWithValue(0L);
            assertThat(hold.heldFrom(other)).isCompletedWithValue(0L);

            for (Errors error : List.of(Errors.NONE, failure)) {
                coordinator.error = error;
                assertThat(hold.heldFrom(jobs)).isCompletedWithValue(START);
                assertThat(hold.heldFrom(other)).isCompletedWithValue(RetentionHold.NOTHING);
            }
        }
    }
}
