package io.millrace.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.api.restore.FindReadEndsCall;
import io.millrace.metadata.BrokerRegistration;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.FeatureLevel;
import io.millrace.metadata.MetadataCommand;
import io.millrace.metadata.command.CommandProcessor;
import io.millrace.remote.restore.SavedPartition;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.OperationNotAttemptedException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Takes the cuts of readers while a committed transaction lacks its marker in partition 1 of the topic logs. */
class ReadersCutTest {
    private static final TopicIdPartition STUCK = new TopicIdPartition(new Uuid(2, 2), 1, "logs");

    private ClusterImage image = ClusterImage.EMPTY;

    @BeforeEach
    void createTopics() {
        apply(new MetadataCommand.CreateCluster(new Uuid(1, 1), FeatureLevel.LATEST));
        apply(new MetadataCommand.RegisterBroker(new BrokerRegistration(0, new Uuid(4, 4), 0, List.of(), null, false)));
        apply(new MetadataCommand.CreateTopic(
                "logs", STUCK.topicId(), List.of(List.of(0), List.of(0), List.of(0)), Map.of()));
        apply(new MetadataCommand.CreateTopic("orders", new Uuid(3, 3), List.of(List.of(0)), Map.of()));
    }

    private void apply(MetadataCommand command) {
        image = CommandProcessor.apply(image, command).image();
    }

    private Map<String, List<Long>> ends(String topic, Integer... partitions) {
        var request = new FindReadEndsCall.Request(Map.of(topic, List.of(partitions)));
        PointSteps.Leaders leaders = (_, _) -> CompletableFuture.completedFuture(new PointReport(
                true,
                Map.of(STUCK, "a committed transaction lacks its marker there"),
                FindReadEndsOperation.partitions(image, request).keySet().stream()
                        .map(SavedPartition::empty)
                        .toList(),
                List.of()));
        return TakeCutOperation.take(leaders, () -> FindReadEndsOperation.partitions(image, request))
                .ends();
    }

    @Test
    void ignoresAMissingMarkerInAnotherTopicOrPartition() {
        assertThat(ends("orders", 0)).isEqualTo(Map.of("orders", List.of(0L)));
        assertThat(ends("logs", 0, 2)).isEqualTo(Map.of("logs", List.of(0L, 0L)));
    }

    @Test
    void failsForAMissingMarkerInAPartitionOfTheReader() {
        assertThatThrownBy(() -> ends("logs", 0, 1))
                .isInstanceOf(OperationNotAttemptedException.class)
                .hasMessageContaining("logs-1");
    }
}
