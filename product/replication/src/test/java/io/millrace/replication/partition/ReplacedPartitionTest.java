package io.millrace.replication.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.BrokerRegistration;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.FeatureLevel;
import io.millrace.metadata.MetadataCommand;
import io.millrace.metadata.MetadataCommand.ChangeStandby;
import io.millrace.metadata.MetadataCommand.CreateCluster;
import io.millrace.metadata.MetadataCommand.CreateTopic;
import io.millrace.metadata.MetadataCommand.MarkChange;
import io.millrace.metadata.MetadataCommand.RegisterBroker;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.ReadOnly;
import io.millrace.metadata.standby.CopyMark;
import io.millrace.metadata.standby.StandbyLink;
import io.millrace.replication.ModelMetadata;
import io.millrace.replication.Replicas;
import io.millrace.replication.Replication;
import io.millrace.replication.VirtualTime;
import io.millrace.replication.comparison.FollowerLog;
import io.millrace.replication.comparison.LogSummary;
import io.millrace.replication.follower.ReplicationConfig;
import io.millrace.replication.follower.ReplicationEnvironment;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

/** A topic that becomes the copy of a standby gets new partitions, which requests find before {@link Replication} does. */
class ReplacedPartitionTest {
    private static final Uuid TOPIC_ID = new Uuid(2, 2);

    private final VirtualTime time = new VirtualTime();
    private final ModelMetadata cluster = new ModelMetadata(time, new Random(1));
    private final MetadataLog metadata = cluster.new View();
    private final Replicas replicas = new Replicas(1, new FakeLogStore(), (_, _) -> TopicSettings.DEFAULTS);
    private final Replication replication = new Replication(
            replicas,
            new ReplicationEnvironment((_, _) -> new CompletableFuture<>(), time, time::nowNanos, metadata),
            ReplicationConfig.DEFAULTS);

    @Test
    void leadsAfterItsFollowersHaveReportedAtOnce() {
        cluster.reliable = true;
        metadata.subscribe(replicas);
        metadata.subscribe((_, after, _) -> {
            if (ReadOnly.followsAnotherCluster(after)) {
                reportEmptyFollower(after);
            }
        });
        metadata.subscribe(replication);
        apply(new CreateCluster(Uuid.ONE_UUID, FeatureLevel.LATEST));
        for (int id = 1; id <= 2; id++) {
            apply(new RegisterBroker(new BrokerRegistration(id, new Uuid(1, id), 0, List.of(), null, false)));
        }
        apply(new CreateTopic("t", TOPIC_ID, List.of(List.of(1, 2)), Map.of()));
        var link = new StandbyLink(
                "p", Map.of(), Map.of(), List.of(), List.of(), Optional.empty(), 0, false, StandbyLink.Phase.FOLLOWING);

        apply(new ChangeStandby(
                Optional.empty(),
                Optional.of(link),
                List.of(new MarkChange(TOPIC_ID, CopyMark.NONE, CopyMark.NONE.as(CopyMark.Role.COPY)))));

        assertThat(partition().copyRole().mark().isCopy()).isTrue();
        assertThat(partition().check(-1)).isEqualTo(Errors.NONE);
    }

    private Partition partition() {
        return Objects.requireNonNull(replicas.partition("t", 0));
    }

    private void reportEmptyFollower(ClusterImage image) {
        assertThat(partition().anyLog()).isCompleted();
        long brokerEpoch = Objects.requireNonNull(image.brokers().get(2)).epoch();
        var follower = new FollowerLog(2, brokerEpoch, new LogSummary(0, 0, 0, -1, 0, List.of()));
        assertThat(replication.compare(partition(), partition().leaderEpoch(), follower))
                .isTrue();
    }

    private void apply(MetadataCommand command) {
        var applied = metadata.submit(command);
        time.run(100);
        assertThat(applied).isCompleted();
    }
}
