package io.millrace.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.CommandResult.PartitionResults;
import io.millrace.metadata.MetadataCommand.AlterPartitions;
import io.millrace.metadata.MetadataCommand.ChangeBrokerState;
import io.millrace.metadata.MetadataCommand.CreateCluster;
import io.millrace.metadata.MetadataCommand.CreateTopic;
import io.millrace.metadata.MetadataCommand.InSyncChange;
import io.millrace.metadata.MetadataCommand.InSyncReplica;
import io.millrace.metadata.MetadataCommand.RegisterBroker;
import io.millrace.metadata.MetadataLog.Applied;
import io.millrace.metadata.command.CommandProcessor;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;

/** Applies commands to a cluster with one topic, "t", that has one partition. */
public final class SinglePartitionCluster {
    public static final Uuid TOPIC = new Uuid(2, 2);

    private ClusterImage image = ClusterImage.EMPTY;

    /** A cluster with the unfenced brokers 0 to count - 1 and no topic. */
    public static SinglePartitionCluster withBrokers(int count) {
        SinglePartitionCluster cluster = new SinglePartitionCluster();
        cluster.apply(new CreateCluster(new Uuid(1, 1), FeatureLevel.LATEST));
        for (int id = 0; id < count; id++) {
            cluster.apply(new RegisterBroker(RandomCommands.broker(id, null, false)));
        }
        return cluster;
    }

    public SinglePartitionCluster topic(List<Integer> replicas, Map<String, String> configs) {
        apply(new CreateTopic("t", TOPIC, List.of(replicas), configs));
        return this;
    }

    public SinglePartitionCluster topic(Integer... replicas) {
        return topic(List.of(replicas), Map.of());
    }

    public ClusterImage image() {
        return image;
    }

    public PartitionImage partition() {
        return image.topic("t").orElseThrow().partitions().getFirst();
    }

    public long brokerEpoch(int brokerId) {
        return Objects.requireNonNull(image.brokers().get(brokerId)).epoch();
    }

    /** Applies a command that must succeed. */
    public void apply(MetadataCommand command) {
        Applied applied = CommandProcessor.apply(image, command);
        assertThat(applied.result()).isNotInstanceOf(CommandResult.Refused.class);
        image = applied.image();
    }

    /** Applies a command for a single partition, and returns the error code of its result. */
    public Errors applyToPartition(MetadataCommand command) {
        Applied applied = CommandProcessor.apply(image, command);
        image = applied.image();
        assertThat(applied.result()).isInstanceOf(PartitionResults.class);
        return ((PartitionResults) applied.result()).results().getFirst().error();
    }

    public void assertRefused(MetadataCommand command, Errors error) {
        Applied applied = CommandProcessor.apply(image, command);
        assertThat(applied.image()).isSameAs(image);
        assertThat(applied.result())
                .isInstanceOfSatisfying(
                        CommandResult.Refused.class,
                        refused -> assertThat(refused.error()).isEqualTo(error));
    }

    public void changeState(int brokerId, BrokerState state) {
        apply(new ChangeBrokerState(brokerId, brokerEpoch(brokerId), state));
    }

    /** The leader's request to make these the in-sync replicas, with current epochs. */
    public AlterPartitions alterInSync(Integer... ids) {
        PartitionImage current = partition();
        List<InSyncReplica> replicas = Arrays.stream(ids)
                .map(id -> new InSyncReplica(id, brokerEpoch(id)))
                .toList();
        return alterByLeader(
                new InSyncChange(TOPIC, 0, current.leaderEpoch(), current.partitionEpoch(), replicas, false));
    }

    public AlterPartitions alterByLeader(InSyncChange change) {
        int leader = partition().leader();
        return new AlterPartitions(leader, brokerEpoch(leader), List.of(change));
    }
}
