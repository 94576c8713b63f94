package io.millrace.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.BrokerRegistration;
import io.millrace.metadata.BrokerState;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.FeatureLevel;
import io.millrace.metadata.MetadataCommand;
import io.millrace.metadata.MetadataCommand.ChangeBrokerState;
import io.millrace.metadata.MetadataCommand.CreateCluster;
import io.millrace.metadata.MetadataCommand.CreateTopic;
import io.millrace.metadata.MetadataCommand.RegisterBroker;
import io.millrace.metadata.command.CommandProcessor;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ReturnedBrokersTest {
    private static final int LEADER = 1;
    private static final int FOLLOWER = 2;
    private static final int OTHER = 3;

    private final ReturnedBrokers returned = new ReturnedBrokers(LEADER);
    private ClusterImage image = ClusterImage.EMPTY;

    @BeforeEach
    void formCluster() {
        apply(new CreateCluster(Uuid.ONE_UUID, FeatureLevel.LATEST));
        for (int id = LEADER; id <= OTHER; id++) {
            apply(new RegisterBroker(new BrokerRegistration(id, new Uuid(1, id), 0, List.of(), null, false)));
        }
    }

    @Test
    void consumersOfANewTopicKnowAllBrokers() {
        assertThat(returned.isKnownToConsumers(FOLLOWER, create("new", LEADER), 0))
                .isTrue();
    }

    @Test
    void consumersKnowAReturnedBrokerAfterTheirNextRefresh() {
        TopicIdPartition partition = create("led", LEADER);
        restart(FOLLOWER);
        long refreshNanos = ReturnedBrokers.UNKNOWN_FOR.toNanos();

        assertThat(returned.isKnownToConsumers(FOLLOWER, partition, refreshNanos - 1))
                .isFalse();
        assertThat(returned.isKnownToConsumers(FOLLOWER, partition, refreshNanos))
                .isTrue();
        assertThat(returned.isKnownToConsumers(OTHER, partition, 0)).isTrue();
    }

    @Test
    void consumersThatHaveFoundALaterLeaderKnowAReturnedBroker() {
        TopicIdPartition partition = create("moved", OTHER);
        restart(FOLLOWER);
        change(OTHER, BrokerState.FENCED);

        assertThat(returned.isKnownToConsumers(FOLLOWER, partition, 0)).isTrue();
    }

    private TopicIdPartition create(String name, int leader) {
        Uuid id = new Uuid(2, 2);
        List<Integer> replicas = leader == LEADER ? List.of(LEADER, FOLLOWER, OTHER) : List.of(OTHER, LEADER, FOLLOWER);
        apply(new CreateTopic(name, id, List.of(replicas), Map.of()));
        return new TopicIdPartition(id, 0, name);
    }

    private void restart(int id) {
        change(id, BrokerState.FENCED);
        change(id, BrokerState.UNFENCED);
    }

    private void change(int id, BrokerState state) {
        apply(new ChangeBrokerState(
                id, Objects.requireNonNull(image.brokers().get(id)).epoch(), state));
    }

    private void apply(MetadataCommand command) {
        ClusterImage before = image;
        image = CommandProcessor.apply(before, command).image();
        returned.changed(before, image, 0);
    }
}
