package io.millrace.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.BrokerRegistration;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.FeatureLevel;
import io.millrace.metadata.MetadataCommand;
import io.millrace.metadata.command.CommandProcessor;
import io.millrace.metadata.config.EffectiveConfig;
import io.millrace.metadata.config.StaticConfig;
import io.millrace.remote.restore.RestorePoint;
import io.millrace.remote.restore.SavedGroup;
import io.millrace.remote.restore.SavedMetadata;
import io.millrace.remote.restore.SavedPartition;
import io.millrace.remote.restore.SavedSchemas;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.internals.Topic;
import org.junit.jupiter.api.Test;

class PointAssemblyTest {
    private static final TopicIdPartition DATA = new TopicIdPartition(new Uuid(2, 2), 0, "t");
    /** Has the group "b". The other shard has "a" and "c". */
    private static final TopicIdPartition GROUPS =
            new TopicIdPartition(new Uuid(3, 3), 0, Topic.GROUP_METADATA_TOPIC_NAME);

    private static final TopicIdPartition TRANSACTIONS =
            new TopicIdPartition(new Uuid(4, 4), 0, Topic.TRANSACTION_STATE_TOPIC_NAME);
    private static final SavedPartition SAVED =
            new SavedPartition(DATA, 0, 10, 0, Optional.empty(), List.of(), Optional.empty());

    private static SavedGroup group(String id, long offset) {
        return new SavedGroup(id, false, Map.of(DATA, new SavedGroup.Position(offset, "")));
    }

    private static RestorePoint point(
            Optional<RestorePoint> previous, Map<TopicIdPartition, String> problems, SavedGroup... groups) {
        ClusterImage image = ClusterImage.EMPTY;
        for (MetadataCommand command : List.of(
                new MetadataCommand.CreateCluster(new Uuid(1, 1), FeatureLevel.LATEST),
                new MetadataCommand.RegisterBroker(
                        new BrokerRegistration(0, new Uuid(5, 5), 0, List.of(), null, false)),
                new MetadataCommand.CreateTopic(
                        DATA.topic(), DATA.topicId(), List.of(List.of(0)), Map.of("restore.point.enable", "true")),
                new MetadataCommand.CreateTopic(
                        GROUPS.topic(), GROUPS.topicId(), List.of(List.of(0), List.of(0)), Map.of()))) {
            image = CommandProcessor.apply(image, command).image();
        }
        return new PointAssembly(
                        image,
                        Optional.empty(),
                        previous,
                        new PointReport(true, problems, List.of(SAVED), List.of(groups)))
                .point(
                        1,
                        1,
                        SavedMetadata.of(image, new EffectiveConfig(0, StaticConfig.EMPTY)),
                        Map.of(),
                        new PointAssembly.Schemas(SavedSchemas.NONE, Optional.empty()));
    }

    @Test
    void keepsOlderOffsetsOnlyOfGroupsWhoseCoordinatorIsAway() {
        RestorePoint previous = point(Optional.empty(), Map.of(), group("a", 1), group("b", 2), group("c", 3));

        RestorePoint point = point(Optional.of(previous), Map.of(GROUPS, "it has no leader"), group("a", 11));

        assertThat(previous.summary().complete()).isTrue();
        assertThat(point.groups()).containsExactlyInAnyOrder(group("a", 10), group("b", 2));
        assertThat(point.summary().complete()).isFalse();
        assertThat(point.summary().omissions())
                .singleElement()
                .asString()
                .contains("groups", "__consumer_offsets-0: it has no leader");
    }

    @Test
    void isIncompleteIfATransactionMayBeSplit() {
        assertThat(point(Optional.empty(), Map.of(TRANSACTIONS, "it has no leader"))
                        .summary()
                        .complete())
                .isFalse();
        assertThat(point(Optional.empty(), Map.of(DATA, "a marker is missing"))
                        .summary()
                        .complete())
                .isFalse();
    }
}
