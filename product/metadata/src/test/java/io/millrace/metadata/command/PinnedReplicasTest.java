package io.millrace.metadata.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.FeatureLevel;
import io.millrace.metadata.MetadataCommand;
import io.millrace.metadata.MetadataCommand.AlterReassignments;
import io.millrace.metadata.MetadataCommand.ChangeConfigs;
import io.millrace.metadata.MetadataCommand.CreateCluster;
import io.millrace.metadata.MetadataCommand.CreatePartitions;
import io.millrace.metadata.MetadataCommand.CreateTopic;
import io.millrace.metadata.MetadataCommand.RegisterBroker;
import io.millrace.metadata.MetadataCommand.ReplicaTarget;
import io.millrace.metadata.RandomCommands;
import io.millrace.metadata.codec.CommandCodec;
import io.millrace.metadata.config.ConfigChangePlanner;
import io.millrace.metadata.config.EffectiveConfig;
import io.millrace.metadata.config.PinnedReplicas;
import io.millrace.metadata.config.StaticConfig;
import io.millrace.metadata.controller.MissingReplicaPlacement;
import io.millrace.metadata.controller.MissingReplicaPlacement.Factors;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.Test;

class PinnedReplicasTest {
    private static final Uuid TOPIC = new Uuid(2, 2);
    private static final ConfigResource RESOURCE = new ConfigResource(ConfigResource.Type.TOPIC, "t");

    private final ConfigChangePlanner planner = new ConfigChangePlanner(new EffectiveConfig(0, StaticConfig.EMPTY));
    private ClusterImage image = ClusterImage.EMPTY;

    private void create(int level) {
        apply(new CreateCluster(new Uuid(1, 1), level));
        apply(new RegisterBroker(RandomCommands.broker(0, "a", false)));
        apply(new RegisterBroker(RandomCommands.broker(1, "a", false)));
        apply(new CreateTopic("t", TOPIC, Collections.nCopies(6, List.of(0)), Map.of()));
    }

    /** Returns the pinned partitions afterwards. */
    private String apply(MetadataCommand command) {
        image = CommandProcessor.apply(image, CommandCodec.decode(ByteBuffer.wrap(CommandCodec.encode(command))))
                .image();
        return PinnedReplicas.text(image, "t");
    }

    private String pin(boolean pinned) {
        return apply(PinnedReplicas.change(image.topic("t").orElseThrow(), pinned));
    }

    private static ReplicaTarget target(int partition, int brokerId) {
        return new ReplicaTarget("t", partition, List.of(brokerId));
    }

    @Test
    void pinsOnlyWhatAUserHasAssignedSuccessfully() {
        create(FeatureLevel.LATEST);

        assertThat(apply(new AlterReassignments(List.of(target(0, 1)), false))).isEmpty();
        List<ReplicaTarget> targets =
                List.of(new ReplicaTarget("t", 0, null), target(1, 1), target(2, 9), target(3, 0), target(4, 1));
        assertThat(apply(new AlterReassignments(targets, false, true))).isEqualTo("1,3-4");
        assertThat(apply(new CreatePartitions(TOPIC, 6, List.of(List.of(1)), false)))
                .isEqualTo("1,3-4");
        assertThat(apply(new CreatePartitions(TOPIC, 7, List.of(List.of(1), List.of(1)), true)))
                .isEqualTo("1,3-4,7-8");
    }

    @Test
    void replacingTheConfigurationKeepsPins() {
        create(FeatureLevel.LATEST);

        assertThat(pin(true)).isEqualTo("0-5");
        assertThat(apply(new ChangeConfigs(List.of(planner.replaceAll(image, RESOURCE, Map.of())))))
                .isEqualTo("0-5");

        assertThat(pin(false)).isEmpty();
    }

    @Test
    void addedReplicasDoNotReplaceAPinnedPreferredLeader() {
        create(FeatureLevel.LATEST);
        pin(true);

        assertThat(MissingReplicaPlacement.plan(image, new Factors(2, 2), 10)
                        .orElseThrow()
                        .targets())
                .extracting(ReplicaTarget::replicas)
                .containsOnly(List.of(0, 1));
    }
}
