package io.millrace.compat.migration;

import static io.millrace.compat.JavaClients.at;
import static io.millrace.compat.JavaClients.done;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.compat.BrokerUnderTest;
import io.millrace.compat.Checkout;
import io.millrace.compat.ForkedCommand;
import io.millrace.compat.JavaClients;
import io.millrace.compat.StartedBroker;
import io.millrace.compat.StartedCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.admin.TransactionState;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Moves from a real Apache Kafka to three brokers, in the steps of docs/migration.md. */
class MigrationIT {
    private static final Duration LIMIT = Duration.ofMinutes(3);
    private static final TopicPartition TRIMMED = new TopicPartition("trimmed", 0);
    private static final List<String> TOPICS = List.of("trimmed", "compacted", "stamped", "transactions", "late");
    private static final AclBinding ACL = new AclBinding(
            new ResourcePattern(ResourceType.TOPIC, "trim", PatternType.PREFIXED),
            new AccessControlEntry("User:ann", "*", AclOperation.READ, AclPermissionType.ALLOW));
    private static final Map<String, String> KAFKA = Map.of(
            "authorizer.class.name",
            "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
            "super.users",
            "User:ANONYMOUS",
            "log.retention.ms",
            "-1",
            "log.cleaner.backoff.ms",
            "200",
            "offsets.topic.num.partitions",
            "1",
            "transaction.state.log.num.partitions",
            "1");

    @Test
    @Timeout(600)
    void keepsOffsetsTimestampsTransactionsAndGroups() throws Exception {
        Assumptions.assumeFalse(BrokerUnderTest.isApacheKafka());
        try (var kafka = StartedBroker.startOracle("migration-source", KAFKA);
                var cluster = StartedCluster.start(
                        "migration", 3, Map.of("offsets.topic.num.partitions", "1", "auto.balance.enable", "false"))) {
            var source = new JavaClients(kafka.bootstrap());
            JavaClients target = cluster.clients();
            fill(source);
            followAndKill(source, target);

            assertThat(once(source, target)).contains("\"lag\":0,\"openTransactions\":0,\"readyToSwitch\":true");

            assertMetadata(target);
            cluster.awaitAllInSync();
            moveLeaders(target);
            cluster.awaitMetadata();
            for (String topic : TOPICS) {
                assertThat(text(target.readAll(topic, 1)))
                        .as(topic)
                        .isNotEmpty()
                        .isEqualTo(text(source.readAll(topic, 1)));
            }
            assertThat(target.readCommitted("transactions", 1))
                    .extracting(ConsumerRecord::value)
                    .containsExactly("committed", "open");
            try (var producer = target.producer()) {
                assertThat(producer.send(new ProducerRecord<>("stamped", "new"))
                                .get()
                                .offset())
                        .as("the first producers of both clusters have the same id")
                        .isEqualTo(1);
            }
        }
    }

    private static void fill(JavaClients source) throws Exception {
        try (Admin admin = source.admin();
                var producer = source.producer(Map.of("compression.type", "gzip"))) {
            create(admin, "trimmed", Map.of());
            create(admin, "transactions", Map.of());
            create(admin, "stamped", Map.of("message.timestamp.type", "LogAppendTime"));
            create(
                    admin,
                    "compacted",
                    Map.of("cleanup.policy", "compact", "segment.ms", "1000", "min.cleanable.dirty.ratio", "0"));
            producer.send(new ProducerRecord<>("stamped", "old")).get();
            for (int i = 0; i < 10; i++) {
                var _ = producer.send(new ProducerRecord<>("trimmed", 0, 1000L + i, "k", "v" + i));
            }
            producer.flush();
            for (String key : List.of("a", "b", "a", "a", "a")) {
                producer.send(new ProducerRecord<>("compacted", 0, 1000L, key, "v"))
                        .get();
            }
            producer.send(new ProducerRecord<>("compacted", 0, 9000L, "c", "starts a segment"))
                    .get();
            done(admin.deleteRecords(Map.of(TRIMMED, RecordsToDelete.beforeOffset(3)))
                    .all());
            done(admin.alterConsumerGroupOffsets(
                            "billing", Map.of(TRIMMED, new OffsetAndMetadata(7, Optional.of(9), "note")))
                    .all());
            done(admin.createAcls(List.of(ACL)).all());
        }
        eventually(() -> assertThat(source.readAll("compacted", 1))
                .extracting(ConsumerRecord::offset)
                .containsExactly(1L, 4L, 5L));
    }

    private static void create(Admin admin, String topic, Map<String, String> config) {
        done(admin.createTopics(List.of(new NewTopic(topic, 1, (short) 1).configs(config)))
                .all());
        JavaClients.awaitLeaders(admin, topic, 1);
    }

    /** Follows the source, and kills the command while a transaction is open. The transaction commits afterwards. */
    private static void followAndKill(JavaClients source, JavaClients target) throws Exception {
        try (var producer = source.producer(Map.of("transactional.id", "tx", "transaction.timeout.ms", 900_000));
                Admin admin = target.admin();
                Admin sourceAdmin = source.admin()) {
            producer.initTransactions();
            begin(producer, "committed");
            producer.commitTransaction();
            begin(producer, "aborted");
            producer.abortTransaction();
            var following = migrate(source, target).start();
            try {
                eventually(() -> assertThat(done(admin.listTopics().names())).contains("trimmed"));
                create(sourceAdmin, "late", Map.of());
                begin(producer, "open");
                producer.send(new ProducerRecord<>("late", "open")).get();
                eventually(() -> assertThat(done(admin.listTopics().names())).contains("late"));
                eventually(() -> assertThat(offset(admin, new TopicPartition("late", 0), OffsetSpec.latest()))
                        .isEqualTo(1));
            } finally {
                var killed = following.result(Duration.ZERO);
                assertThat(killed.timedOut()).as(killed::describe).isTrue();
            }
            assertThat(once(source, target)).contains("\"openTransactions\":1,\"readyToSwitch\":false");
            producer.commitTransaction();
            eventually(() -> assertThat(
                            done(sourceAdmin.describeTransactions(List.of("tx")).description("tx"))
                                    .state())
                    .isEqualTo(TransactionState.COMPLETE_COMMIT));
        }
    }

    private static void begin(KafkaProducer<String, String> producer, String value) throws Exception {
        producer.beginTransaction();
        producer.send(new ProducerRecord<>("transactions", value)).get();
    }

    private static ForkedCommand migrate(JavaClients source, JavaClients target, String... options) {
        var command =
                new ArrayList<>(List.of(Checkout.root().resolve("millrace").toString(), "migrate", "--timeout", "60"));
        command.addAll(List.of("--from", source.bootstrap(), "--bootstrap", target.bootstrap()));
        command.addAll(List.of(options));
        return ForkedCommand.of(command).timeout(LIMIT);
    }

    private static String once(JavaClients source, JavaClients target) {
        return migrate(source, target, "--once", "--verify", "--json")
                .run()
                .assertSucceeded()
                .out();
    }

    private static void assertMetadata(JavaClients target) {
        var topic = new ConfigResource(ConfigResource.Type.TOPIC, "trimmed");
        try (Admin admin = target.admin()) {
            eventually(() -> {
                assertThat(offset(admin, TRIMMED, OffsetSpec.earliest())).isEqualTo(3);
                assertThat(done(admin.listConsumerGroupOffsets("billing").partitionsToOffsetAndMetadata()))
                        .isEqualTo(Map.of(TRIMMED, new OffsetAndMetadata(7, "note")));
                assertThat(done(admin.describeAcls(AclBindingFilter.ANY).values()))
                        .containsExactly(ACL);
                assertThat(at(done(admin.describeConfigs(List.of(topic)).all()), topic)
                                .get("retention.ms")
                                .value())
                        .isEqualTo("-1");
            });
        }
    }

    /** Removes the leader from each partition, so that consumers read what a follower has replicated. */
    private static void moveLeaders(JavaClients target) {
        try (Admin admin = target.admin()) {
            done(admin.describeTopics(TOPICS).allTopicNames()).forEach((topic, description) -> {
                int leader = description
                        .partitions()
                        .getFirst()
                        .replicas()
                        .getFirst()
                        .id();
                var followers = new NewPartitionReassignment(List.of((leader + 1) % 3, (leader + 2) % 3));
                done(admin.alterPartitionReassignments(Map.of(new TopicPartition(topic, 0), Optional.of(followers)))
                        .all());
            });
            eventually(() -> assertThat(
                            done(admin.describeTopics(TOPICS).allTopicNames()).values())
                    .allMatch(topic -> topic.partitions().getFirst().replicas().size() == 2));
        }
    }

    private static long offset(Admin admin, TopicPartition partition, OffsetSpec spec) {
        return done(admin.listOffsets(Map.of(partition, spec)).partitionResult(partition))
                .offset();
    }

    private static List<String> text(List<ConsumerRecord<String, String>> records) {
        return records.stream()
                .map(each -> each.offset() + " " + each.timestampType() + " " + each.timestamp() + " " + each.key()
                        + " " + each.value())
                .toList();
    }

    private static void eventually(Runnable assertion) {
        Awaitility.await()
                .atMost(LIMIT)
                .pollInterval(Duration.ofMillis(300))
                .ignoreExceptions()
                .untilAsserted(assertion::run);
    }
}
