package io.millrace.compat.crash;

import static io.millrace.compat.JavaClients.at;
import static io.millrace.compat.JavaClients.done;

import io.millrace.compat.JavaClients;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import org.apache.kafka.clients.admin.Admin;
import org.awaitility.Awaitility;

/** The role of the broker that a fault hits. Brokers with a special role are hit more often than at random. */
enum FaultTarget {
    LEADER,
    CONTROLLER,
    GROUP_COORDINATOR,
    TRANSACTION_COORDINATOR,
    ANY;

    static FaultTarget random(Random random) {
        return values()[random.nextInt(values().length)];
    }

    /** Returns the id of the broker that has this role. Waits while an election is in progress. */
    int find(JavaClients clients, ClientLoad load, Random random) {
        try (var admin = clients.admin()) {
            return Awaitility.await("a " + this)
                    .atMost(Duration.ofMinutes(5))
                    .ignoreExceptions()
                    .until(() -> brokerId(admin, load, random), id -> id >= 0);
        }
    }

    private int brokerId(Admin admin, ClientLoad load, Random random) {
        return switch (this) {
            case LEADER -> leader(admin, load.topic());
            case CONTROLLER -> done(admin.describeMetadataQuorum().quorumInfo()).leaderId();
            case GROUP_COORDINATOR ->
                at(done(admin.describeConsumerGroups(List.of(load.group())).all()), load.group())
                        .coordinator()
                        .id();
            case TRANSACTION_COORDINATOR ->
                at(
                                done(admin.describeTransactions(List.of(TransactionalLoad.ID))
                                        .all()),
                                TransactionalLoad.ID)
                        .coordinatorId();
            case ANY -> random.nextInt(done(admin.describeCluster().nodes()).size());
        };
    }

    private static int leader(Admin admin, String topic) {
        return at(done(admin.describeTopics(List.of(topic)).allTopicNames()), topic)
                .partitions()
                .getFirst()
                .leader()
                .id();
    }
}
