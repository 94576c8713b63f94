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
    private static final int RECORDS = 2_000;

    @Test
    void acceptedRecordsDoNotComeBackFromTheNextLeader() {
        try (StartedCluster cluster = StartedCluster.start("share-failover", 3, Map.of())) {
            ShareConsumers share = ShareConsumers.create(
                    cluster.clients(),
                    cluster.createTopic("jobs", 1, Map.of("min.insync.replicas", "2")),
                    Map.of("share.delivery.count.limit", "10"));
            share.produce(0, RECORDS, 10);
            try (var members = new AcceptingMembers(share, 2, RECORDS)) {
                members.awaitAccepted(RECORDS / 4);
                int leader = leader(cluster.clients(), share.topic());
                cluster.broker(leader).kill();
                int before = members.acceptedCount();
                assertThat(before).isLessThan(RECORDS);
                members.awaitAccepted(before + RECORDS / 4);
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
