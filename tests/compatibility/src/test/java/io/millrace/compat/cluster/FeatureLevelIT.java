package io.millrace.compat.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.compat.ClusterMetadata;
import io.millrace.compat.JavaClients;
import io.millrace.compat.StartedBroker;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.FeatureUpdate;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.UpdateFeaturesOptions;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

/** A rolling upgrade from a version that supports an older feature level, and brokers that are too old to join afterwards. */
class FeatureLevelIT {
    private static final String FEATURE = "millrace.version";
    private static final int OLD = 11;
    private static final int NEW = 12;

    @Test
    void levelRisesOnceAllBrokersSupportItAndOlderBrokersAreRejected() {
        try (StartedBroker first = StartedBroker.start("first", Map.of("millrace.feature.level", "" + OLD));
                StartedBroker second = StartedBroker.start("second", Map.of("--join", first.bootstrap()));
                Admin admin = new JavaClients(first.bootstrap() + "," + second.bootstrap()).admin()) {
            produceToTwoReplicas(admin, second);
            assertThat(level(admin)).as("level that both brokers support").isEqualTo(OLD);
            assertThatThrownBy(() -> raiseLevel(admin))
                    .hasStackTraceContaining("Broker 0 does not support feature level " + NEW);
            var halfway = second.millrace("cluster", "upgrade", "--yes");
            assertThat(halfway.exitCode()).isEqualTo(1);
            assertThat(halfway.err()).contains("stays at feature level " + OLD, "new program on broker 0");
            assertThat(second.millrace("cluster", "upgrade", "--dry-run", "--json")
                            .out())
                    .contains("\"possible\":" + OLD, "\"unanswered\":[]");

            first.stop();
            first.featureLevel(NEW);
            first.startAgain();
            Awaitility.await("the controller to know that the broker was upgraded")
                    .atMost(Duration.ofMinutes(2))
                    .ignoreExceptions()
                    .untilAsserted(() -> raiseLevel(admin));
            ClusterMetadata.awaitApplied(List.of(first, second));
            assertThat(level(admin)).isEqualTo(NEW);

            first.stop();
            first.featureLevel(OLD);
            assertRejected(first, "supports at most level " + OLD);
            StartedBroker third = StartedBroker.launch(
                    "third", Map.of("--join", second.bootstrap(), "millrace.feature.level", "" + OLD));
            assertRejected(third, "feature levels " + OLD + " to " + OLD);
            third.close();
            first.featureLevel(NEW);
            first.startAgain();
        }
    }

    private static void produceToTwoReplicas(Admin admin, StartedBroker broker) {
        JavaClients.done(admin.createTopics(List.of(new NewTopic("t", Optional.of(1), Optional.of((short) 2))))
                .all());
        try (KafkaProducer<String, String> producer = new JavaClients(broker.bootstrap()).producer()) {
            assertThat(producer.send(new ProducerRecord<>("t", "v"))).succeedsWithin(Duration.ofSeconds(30));
        }
    }

    private static void assertRejected(StartedBroker broker, String reason) {
        if (!broker.isAlive()) {
            broker.launch();
        }
        Awaitility.await("the broker to stop").atMost(Duration.ofMinutes(2)).until(() -> !broker.isAlive());
        assertThat(broker.log()).contains(reason);
        assertThat(broker.exitCode()).isNotZero();
    }

    private static int level(Admin admin) {
        return JavaClients.at(
                        JavaClients.done(admin.describeFeatures().featureMetadata())
                                .finalizedFeatures(),
                        FEATURE)
                .maxVersionLevel();
    }

    private static void raiseLevel(Admin admin) {
        JavaClients.done(admin.updateFeatures(
                        Map.of(FEATURE, new FeatureUpdate((short) NEW, FeatureUpdate.UpgradeType.UPGRADE)),
                        new UpdateFeaturesOptions())
                .all());
    }
}
