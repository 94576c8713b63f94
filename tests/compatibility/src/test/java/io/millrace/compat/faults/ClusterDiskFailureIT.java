package io.millrace.compat.faults;

import static io.millrace.compat.JavaClients.done;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.compat.BrokerUnderTest;
import io.millrace.compat.JavaClients;
import io.millrace.compat.StartedBroker;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartitionInfo;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

/** One of two disks of a broker fails. The broker continues with its other disk, and another broker leads the partitions of the failed disk. */
class ClusterDiskFailureIT {
    private static final int PARTITIONS = 6;
    private static final int RECORDS = 60;

    @Test
    void producerWithDefaultsHasNoErrors() throws Exception {
        MountedVolume.prerequisite();
        try (var good = MountedVolume.inMemory(200);
                var bad = MountedVolume.thin(256, 12)) {
            var first = StartedBroker.start("one-disk", Map.of());
            String disks = good.path().resolve("data") + "," + bad.path().resolve("data");
            var second = StartedBroker.start("two-disks", Map.of("join", first.bootstrap(), "log.dirs", disks));
            try {
                String topic = produceMoreThanTheDiskCanStore(first);
                var clients = new JavaClients(first.bootstrap());
                assertThat(clients.readAll(topic, PARTITIONS)).hasSize(RECORDS);
                try (var admin = clients.admin()) {
                    Awaitility.await().untilAsserted(() -> {
                        List<TopicPartitionInfo> partitions = JavaClients.at(
                                        done(admin.describeTopics(List.of(topic))
                                                .allTopicNames()),
                                        topic)
                                .partitions();
                        assertThat(partitions)
                                .allSatisfy(partition ->
                                        assertThat(partition.leader()).isNotNull());
                        assertThat(partitions)
                                .as("partitions on the working disk")
                                .anyMatch(partition -> partition.isr().size() == 2)
                                .as("partitions on the failed disk")
                                .anyMatch(partition -> partition.isr().size() == 1);
                    });
                }
                assertThat(second.isAlive()).isTrue();
            } finally {
                second.expectFailures(MountedVolume.DISK_ERRORS);
                second.killIfAlive();
                first.killIfAlive();
            }
        }
    }

    private static String produceMoreThanTheDiskCanStore(StartedBroker broker) {
        var clients = new JavaClients(broker.bootstrap());
        String topic = BrokerUnderTest.unique("disks");
        Queue<Exception> failures = new ConcurrentLinkedQueue<>();
        try (var admin = clients.admin();
                var producer = clients.producer()) {
            done(admin.createTopics(List.of(new NewTopic(topic, Optional.of(PARTITIONS), Optional.of((short) 2))))
                    .all());
            for (int i = 0; i < RECORDS; i++) {
                var _ = producer.send(
                        new ProducerRecord<>(topic, i % PARTITIONS, null, "x".repeat(900_000)), (metadata, failure) -> {
                            if (failure != null) {
                                failures.add(failure);
                            }
                        });
            }
        }
        assertThat(failures).isEmpty();
        return topic;
    }
}
