package io.millrace.compat.cluster;

import static io.millrace.compat.JavaClients.done;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.millrace.compat.ClusterMetadata;
import io.millrace.compat.JavaClients;
import io.millrace.compat.StartedBroker;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.QuorumInfo;
import org.apache.kafka.clients.admin.QuorumInfo.ReplicaState;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A rolling upgrade under load from feature level 6, at which the fourth broker is a listener in the Raft group. Millrace only. */
class ObserverUpgradeIT {
    private static final int WITH_LISTENERS = 6;
    private static final int WITH_OBSERVERS = 7;
    private static final int BROKERS = 4;
    private static final int RECORDS_AFTER_STEP = 2 * BROKERS;
    private static final String LEFT_GROUP = "This broker has left the Raft group";

    private final List<StartedBroker> brokers = new ArrayList<>();
    private final AtomicInteger acknowledged = new AtomicInteger();

    @AfterEach
    void stop() {
        brokers.reversed().parallelStream().forEach(StartedBroker::close);
    }

    @Test
    void listenerBecomesAnObserverWithoutARestartAndLaterAVoter() throws Exception {
        JavaClients clients = startOldCluster();
        try (Admin admin = clients.admin();
                var producer = clients.producer()) {
            done(admin.createTopics(List.of(new NewTopic("t", BROKERS, (short) 3)))
                    .all());
            for (StartedBroker broker : brokers) {
                underLoad(producer, () -> {
                    broker.stop();
                    broker.featureLevel(WITH_OBSERVERS);
                    broker.startAgain();
                });
            }
            QuorumInfo before = done(admin.describeMetadataQuorum().quorumInfo());
            int listener = before.observers().getFirst().replicaId();
            assertThat(brokers.get(listener).log()).doesNotContain(LEFT_GROUP);

            underLoad(producer, () -> {
                brokers.getFirst().millrace("cluster", "upgrade", "--execute").assertSucceeded();
                await("the listener to leave the group")
                        .until(() -> brokers.get(listener).log().contains(LEFT_GROUP));
            });
            ClusterMetadata.awaitApplied(brokers);

            ReplicaState voter = before.voters().getFirst();
            underLoad(producer, () -> {
                done(admin.removeRaftVoter(voter.replicaId(), voter.replicaDirectoryId())
                        .all());
                await().ignoreExceptions()
                        .untilAsserted(() -> assertThat(
                                        done(admin.describeMetadataQuorum().quorumInfo())
                                                .observers())
                                .extracting(ReplicaState::replicaId)
                                .containsExactly(voter.replicaId()));
                ClusterMetadata.awaitThreeVoters(clients);
            });
        }
        assertThat(clients.readAll("t", BROKERS)).hasSize(acknowledged.get());
    }

    private JavaClients startOldCluster() {
        Map<String, String> settings = new HashMap<>(Map.of("millrace.feature.level", "" + WITH_LISTENERS));
        for (int id = 0; id < BROKERS; id++) {
            brokers.add(StartedBroker.start("broker-" + id, settings));
            settings.put("--join", brokers.getFirst().bootstrap());
        }
        JavaClients clients =
                new JavaClients(brokers.stream().map(StartedBroker::bootstrap).collect(Collectors.joining(",")));
        ClusterMetadata.awaitThreeVoters(clients);
        return clients;
    }

    /** Produces one record after another, during the step and after it. Each must be acknowledged. */
    private void underLoad(KafkaProducer<String, String> producer, Runnable step) throws Exception {
        AtomicInteger remaining = new AtomicInteger(Integer.MAX_VALUE);
        FutureTask<Boolean> load = new FutureTask<>(() -> {
            while (remaining.getAndDecrement() > 0) {
                producer.send(new ProducerRecord<>("t", acknowledged.get() % BROKERS, null, "v"))
                        .get();
                acknowledged.incrementAndGet();
            }
            return true;
        });
        Thread.ofPlatform().daemon().start(load);
        try {
            step.run();
        } finally {
            remaining.set(RECORDS_AFTER_STEP);
        }
        assertThat(load.get()).isTrue();
    }
}
