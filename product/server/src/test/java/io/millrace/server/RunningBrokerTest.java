package io.millrace.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Connects Kafka's own clients to one broker in this process. Each test has its own topics. */
@Timeout(300)
class RunningBrokerTest {
    private static Path data;
    private static BrokerClients clients;

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        data = directory;
        clients = BrokerClients.start(data, Map.of());
    }

    @AfterAll
    static void close() {
        clients.close();
    }

    @Test
    void advertisesBoundPort() throws Exception {
        try (Admin admin = clients.admin()) {
            List<Node> nodes = List.copyOf(admin.describeCluster().nodes().get());
            assertThat(nodes).hasSize(1);
            assertThat(nodes.getFirst().port()).isEqualTo(clients.port()).isNotZero();
            assertThat(nodes.getFirst().id()).isZero();
            assertThat(admin.describeCluster().clusterId().get())
                    .isEqualTo(clients.broker().clusterId().toString());
        }
    }

    @Test
    void assignsPartitionsToBothMembersOfGroup() throws Exception {
        clients.create("assigned", 4);
        try (Consumer<String, String> one = clients.consumer("pair");
                Consumer<String, String> two = clients.consumer("pair")) {
            one.subscribe(List.of("assigned"));
            two.subscribe(List.of("assigned"));
            await().untilAsserted(() -> {
                one.poll(Duration.ofMillis(50));
                two.poll(Duration.ofMillis(50));
                assertThat(one.assignment()).hasSize(2);
                assertThat(two.assignment()).hasSize(2);
            });
        }
    }

    @Test
    void createsTopicOnFirstUse() throws Exception {
        clients.produce("created-automatically", 1);
        assertThat(clients.description("created-automatically").partitions()).hasSize(1);
    }

    @Test
    void acceptsRecordsForNewPartitionsImmediately() throws Exception {
        clients.create("grown", 1);
        try (Admin admin = clients.admin();
                Producer<String, String> producer = clients.producer()) {
            admin.createPartitions(Map.of("grown", NewPartitions.increaseTo(4)))
                    .all()
                    .get();
            for (int partition = 0; partition < 4; partition++) {
                RecordMetadata written = producer.send(new ProducerRecord<>("grown", partition, "k", "v"))
                        .get();
                assertThat(written.offset()).isZero();
            }
        }
    }

    @Test
    void deletesTopicWithItsFiles() throws Exception {
        clients.create("deleted", 1, Map.of("file.delete.delay.ms", "0"));
        clients.produce("deleted", 10);
        assertThat(files("deleted-0")).isNotEmpty();
        try (Admin admin = clients.admin()) {
            admin.deleteTopics(List.of("deleted")).all().get();
            assertThatThrownBy(() -> admin.describeTopics(List.of("deleted"))
                            .allTopicNames()
                            .get())
                    .hasCauseInstanceOf(UnknownTopicOrPartitionException.class);
        }
        await().untilAsserted(() -> assertThat(files("deleted-0")).isEmpty());
    }

    @Test
    void appliesTopicConfigurationDynamically() throws Exception {
        clients.create("limited", 1);
        clients.produce("limited", 1);
        clients.alter(new ConfigResource(ConfigResource.Type.TOPIC, "limited"), "max.message.bytes", "100");
        assertThatThrownBy(() -> clients.send("limited", "x".repeat(1000)))
                .hasCauseInstanceOf(RecordTooLargeException.class);
        clients.alter(new ConfigResource(ConfigResource.Type.TOPIC, "limited"), "max.message.bytes", "10000");
        assertThat(clients.send("limited", "x".repeat(1000)).offset()).isEqualTo(1);
    }

    @Test
    void commitsTransaction() throws Exception {
        clients.create("transactional", 1);
        Map<String, Object> config = clients.clientConfig();
        config.put("transactional.id", "t");
        try (Producer<String, String> producer =
                new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
            producer.initTransactions();
            producer.beginTransaction();
            var sent = producer.send(new ProducerRecord<>("transactional", "v"));
            producer.commitTransaction();
            assertThat(sent.get().offset()).isZero();
        }
    }

    @Test
    void listsAndChangesAndDeletesGroups() throws Exception {
        clients.create("committed", 1);
        clients.produce("committed", 3);
        TopicPartition partition = new TopicPartition("committed", 0);
        try (Admin admin = clients.admin()) {
            admin.alterConsumerGroupOffsets("g", Map.of(partition, new OffsetAndMetadata(2)))
                    .all()
                    .get();
            assertThat(admin.listConsumerGroupOffsets("g")
                            .partitionsToOffsetAndMetadata()
                            .get())
                    .containsEntry(partition, new OffsetAndMetadata(2));
            assertThat(otherGroups(admin)).containsExactly("g");
            admin.deleteConsumerGroupOffsets("g", Set.of(partition)).all().get();
            admin.deleteConsumerGroups(List.of("g")).all().get();
            assertThat(otherGroups(admin)).isEmpty();
        }
    }

    @Test
    void refusesToStartIfDataDirectoryIsInUse() {
        assertThatThrownBy(() -> BrokerClients.start(data, Map.of()))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("in use")
                .hasMessageContaining(data.toString());
    }

    @Test
    void refusesToStartIfAddressIsInUseAndReleasesDataDirectory(@TempDir Path other) throws Exception {
        Map<String, String> flags = Map.of("data.dir", other.toString(), "listen", "127.0.0.1:" + clients.port());
        assertThatThrownBy(() -> BrokerClients.start(data, flags))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("" + clients.port());
        BrokerClients.start(data, Map.of("data.dir", other.toString())).close();
    }

    /** All groups but that of {@link #assignsPartitionsToBothMembersOfGroup}. */
    private static List<String> otherGroups(Admin admin) throws Exception {
        return admin.listGroups().all().get().stream()
                .map(GroupListing::groupId)
                .filter(id -> !id.equals("pair"))
                .toList();
    }

    private static List<Path> files(String partition) {
        Path topics = data.resolve("topics");
        try (Stream<Path> all = Files.walk(topics)) {
            return all.filter(file -> topics.relativize(file).toString().startsWith(partition))
                    .toList();
        } catch (IOException | UncheckedIOException gone) {
            return List.of(topics);
        }
    }
}
