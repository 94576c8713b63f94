package io.millrace.queues.retention;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.api.TestCluster;
import io.millrace.metadata.MetadataCommand.ChangeConfigs;
import io.millrace.metadata.MetadataCommand.ConfigChange;
import io.millrace.metadata.config.keys.GroupConfigs;
import io.millrace.protocol.OperationTransport;
import io.millrace.protocol.operation.OperationCall;
import io.millrace.protocol.operation.OperationReply;
import io.millrace.protocol.operation.RecordJson;
import io.millrace.queues.redrive.FindGivenUpJobsOperation;
import io.millrace.queues.state.FirstUnfinishedJob;
import io.millrace.storage.LogStore.RetentionHold;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class UnfinishedJobsTest {
    private static final long START = 7;
    private static final long GIVEN_UP = 4;

    /** Answers for the queue {@code workers}, which reads one topic. */
    private static final class Leader implements OperationTransport {
        private final Uuid topicId;
        private Errors coordinatorError = Errors.NONE;
        private Errors lettersError = Errors.NONE;

        Leader(Uuid topicId) {
            this.topicId = topicId;
        }

        @Override
        public CompletableFuture<? extends ApiMessage> send(
                ApiKeys key, short version, ApiMessage request, ApiMessage response) {
            throw new AssertionError("The test answers operations before they are encoded");
        }

        @Override
        public CompletableFuture<Optional<OperationReply>> exchange(OperationCall call) {
            boolean isForLetters = call.name().equals(FindGivenUpJobsOperation.TYPE.name());
            Errors error = isForLetters ? lettersError : coordinatorError;
            if (error == Errors.NETWORK_EXCEPTION) {
                return CompletableFuture.failedFuture(error.exception());
            }
            var jobs = List.of(new FirstUnfinishedJob("workers", topicId.toString(), 0, START, true));
            Record response = isForLetters
                    ? new FindGivenUpJobsOperation.Response(Map.of(0, GIVEN_UP))
                    : new ListUnfinishedJobsOperation.Response(error == Errors.NONE ? Map.of(0, jobs) : Map.of());
            return CompletableFuture.completedFuture(Optional.of(OperationReply.of(RecordJson.encode(response))));
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"NETWORK_EXCEPTION", "COORDINATOR_LOAD_IN_PROGRESS"})
    void holdsWhatItCannotReadAndUsesTheLastOffsetsOfACoordinator(Errors failure, @TempDir Path directory)
            throws IOException {
        try (var cluster = TestCluster.start(directory)) {
            var jobs = new TopicIdPartition(cluster.create("jobs", 2), 0, "jobs");
            var other = new TopicIdPartition(cluster.create("other", 1), 0, "other");
            var leader = new Leader(jobs.topicId());
            var hold = new UnfinishedJobs(cluster.metadata::image, _ -> 0, Runnable::run);
            hold.askWith(_ -> leader);
            leader.coordinatorError = failure;
            assertThat(hold.heldFrom(other)).as("without share groups").isCompletedWithValue(RetentionHold.NOTHING);

            cluster.create(Topic.SHARE_GROUP_STATE_TOPIC_NAME, 1);
            assertThat(hold.heldFrom(jobs)).isCompletedWithValue(0L);
            assertThat(hold.heldFrom(other)).isCompletedWithValue(0L);

            for (Errors error : List.of(Errors.NONE, failure)) {
                leader.coordinatorError = error;
                assertThat(hold.heldFrom(jobs)).isCompletedWithValue(START);
                assertThat(hold.heldFrom(new TopicIdPartition(jobs.topicId(), 1, "jobs")))
                        .as("without state")
                        .isCompletedWithValue(0L);
                assertThat(hold.heldFrom(other)).isCompletedWithValue(RetentionHold.NOTHING);
            }

            cluster.create("dlq.workers", 1);
            cluster.apply(new ChangeConfigs(List.of(new ConfigChange(
                    new ConfigResource(ConfigResource.Type.GROUP, "workers"),
                    Map.of(GroupConfigs.DEAD_LETTER_TOPIC, "dlq.workers"),
                    List.of()))));
            assertThat(hold.heldFrom(jobs)).isCompletedWithValue(GIVEN_UP);
            leader.lettersError = Errors.NETWORK_EXCEPTION;
            assertThat(hold.heldFrom(jobs)).isCompletedWithValue(0L);
            assertThat(hold.heldFrom(other)).isCompletedWithValue(RetentionHold.NOTHING);
        }
    }
}
