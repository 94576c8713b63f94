package io.millrace.compat.javaclient;

import static io.millrace.compat.JavaClients.at;
import static io.millrace.compat.JavaClients.done;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.compat.JavaClients;
import io.millrace.compat.StartedCluster;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** A share group on three brokers, of which the leader of its partition is killed while members accept records. */
class ShareGroupFailoverIT {
    private static final int RECORDS_PER_STEP = 600;

    @Test
    void acceptedRecordsDoNotComeBackFromTheNextLeader() {
        try (StartedCluster cluster =
                StartedCluster.start("share-failover", 3, Map.of("auto.balance.enable", "false"))) {
            ShareConsumers share = ShareConsumers.create(
                    cluster.clients(),
                    cluster.createTopic("jobs", 1, Map.of("min.insync.replicas", "2")),
                    Map.of("share.delivery.count.limit", "10"));
            cluster.awaitMetadata();
            try (var members = new AcceptingMembers(share, 2)) {
                members.produce(RECORDS_PER_STEP);
                cluster.awaitAllInSync();
                int leader = leader(cluster.clients(), share.topic());
                members.produceWithFault(RECORDS_PER_STEP, cluster.broker(leader)::kill);
                members.produce(RECORDS_PER_STEP);
                cluster.awaitMetadata();
                assertThat(leader(cluster.clients(), share.topic())).isNotEqualTo(leader);
                cluster.broker(leader).startAgain();
                members.assertAllDeliveredAndNoneAcceptedTwice();
            }
        }
    }

    private static int leader(JavaClients clients, String topic) {
        try (var admin = clients.admin()) {
            return at(done(admin.describeTopics(List.of(topic)).allTopicNames()), topic)
                    .partitions()
                    .getFirst()
                    .leader()
                    .id();
        }
    }
}
