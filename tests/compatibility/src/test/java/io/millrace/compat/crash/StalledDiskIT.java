package io.millrace.compat.crash;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.compat.Host;
import io.millrace.compat.JavaClients;
import io.millrace.compat.StartedCluster;
import java.util.Collections;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A disk that does not fail, but completes no writes for minutes. With Apache Kafka, clients of its broker wait as long. */
class StalledDiskIT {
    private static final int PARTITIONS = 6;
    private static final Map<String, String> SETTINGS =
            Map.of("broker.session.timeout.ms", "3000", "broker.heartbeat.interval.ms", "500");

    /** Stalls the disk of the active controller, so that another broker has to become controller first. */
    @Test
    @Timeout(value = 10, unit = TimeUnit.MINUTES)
    void clientsContinueWithOtherBrokers() throws Exception {
        BrokerDisk.prerequisite();
        var hosts = Collections.nCopies(3, BrokerDisk.hostWithDisk(Host.LOCAL));
        var cluster = StartedCluster.start("StalledDiskIT", hosts, SETTINGS);
        try (var producer = cluster.clients().producer();
                var admin = cluster.clients().admin()) {
            var topic = cluster.createTopic("stalled", PARTITIONS, Map.of("min.insync.replicas", "2"));
            produceToAllPartitions(producer, topic);
            int controller = Awaitility.await("an active controller")
                    .ignoreExceptions()
                    .until(
                            () -> JavaClients.done(
                                            admin.describeMetadataQuorum().quorumInfo())
                                    .leaderId(),
                            id -> id >= 0);
            var stall = new BrokerDisk(cluster.broker(controller)).beginStall();
            try {
                produceToAllPartitions(producer, topic);
                assertThat(stall.isAlive()).as("the disk still stalls").isTrue();
            } finally {
                stall.destroy();
                stall.waitFor();
            }
            cluster.awaitAllInSync();
            assertThat(cluster.clients().readAll(topic, PARTITIONS)).hasSize(2 * PARTITIONS);
            cluster.close();
        } finally {
            cluster.killIfAlive();
        }
    }

    private static void produceToAllPartitions(KafkaProducer<String, String> producer, String topic)
            throws ExecutionException, InterruptedException, TimeoutException {
        for (int partition = 0; partition < PARTITIONS; partition++) {
            producer.send(new ProducerRecord<>(topic, partition, null, "v")).get(4, TimeUnit.MINUTES);
        }
    }
}
