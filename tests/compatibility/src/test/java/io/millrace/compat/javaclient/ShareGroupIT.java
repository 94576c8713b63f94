package io.millrace.compat.javaclient;

import static io.millrace.compat.JavaClients.at;
import static io.millrace.compat.JavaClients.done;
import static io.millrace.compat.javaclient.ShareConsumers.commit;
import static io.millrace.compat.javaclient.ShareConsumers.poll;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.compat.BrokerUnderTest;
import io.millrace.compat.JavaClients;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.admin.SharePartitionOffsetInfo;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.errors.GroupNotEmptyException;
import org.apache.kafka.common.errors.InvalidRecordStateException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** KafkaShareConsumer against one broker (KIP-932, KIP-1206, KIP-1222). */
class ShareGroupIT {
    private static final int LOCK_MS = 2_000;

    @RegisterExtension
    static final BrokerUnderTest BROKER = BrokerUnderTest.with(
            Map.of("group.share.min.record.lock.duration.ms", "1000", "share.coordinator.write.timeout.ms", "60000"));

    private final JavaClients clients = new JavaClients(BROKER.bootstrap());

    @Test
    void acceptedAndRejectedRecordsDoNotComeBackButReleasedOnesDo() {
        var share = ShareConsumers.create(clients, Map.of());
        share.produce(0, 6);
        try (var consumer = share.explicit()) {
            for (ConsumerRecord<String, String> record : poll(consumer, 6)) {
                assertThat(record.deliveryCount()).hasValue((short) 1);
                consumer.acknowledge(
                        record,
                        switch ((int) record.offset() % 3) {
                            case 0 -> AcknowledgeType.ACCEPT;
                            case 1 -> AcknowledgeType.RELEASE;
                            default -> AcknowledgeType.REJECT;
                        });
            }
            commit(consumer);

            List<ConsumerRecord<String, String>> again = poll(consumer, 2);
            assertThat(again).extracting(ConsumerRecord::value).containsExactlyInAnyOrder("r1", "r4");
            assertThat(again)
                    .allSatisfy(record -> assertThat(record.deliveryCount()).hasValue((short) 2));
            again.forEach(consumer::acknowledge);
            commit(consumer);

            share.produce(6, 7);
            assertThat(poll(consumer, 1).getFirst().value()).isEqualTo("r6");
        }
    }

    @Test
    void recordIsGivenUpAfterTheDeliveryCountLimit() {
        var share = ShareConsumers.create(clients, Map.of("share.delivery.count.limit", "3"));
        share.produce(0, 1);
        try (var consumer = share.explicit()) {
            for (int count = 1; count <= 3; count++) {
                ConsumerRecord<String, String> record = poll(consumer, 1).getFirst();
                assertThat(record.value()).isEqualTo("r0");
                assertThat(record.deliveryCount()).hasValue((short) count);
                consumer.acknowledge(record, AcknowledgeType.RELEASE);
                commit(consumer);
            }
            share.produce(1, 2);
            assertThat(poll(consumer, 1).getFirst().value()).isEqualTo("r1");
        }
    }

    @Test
    void anotherMemberGetsTheRecordWhenTheLockTimesOut() {
        var share = ShareConsumers.create(clients, Map.of("share.record.lock.duration.ms", Integer.toString(LOCK_MS)));
        share.produce(0, 1);
        try (var slow = share.explicit();
                var other = share.explicit()) {
            ConsumerRecord<String, String> record = poll(slow, 1).getFirst();
            assertThat(slow.acquisitionLockTimeoutMs()).hasValue(LOCK_MS);
            // Only the first lock is to time out.
            setConfig(ConfigResource.Type.GROUP, share.group(), "share.record.lock.duration.ms", "60000");
            ConsumerRecord<String, String> again = poll(other, 1).getFirst();
            assertThat(other.acquisitionLockTimeoutMs()).hasValue(60_000);
            assertThat(again.value()).isEqualTo("r0");
            assertThat(again.deliveryCount()).hasValue((short) 2);
            slow.acknowledge(record);
            assertThat(slow.commitSync(Duration.ofSeconds(20)).values())
                    .singleElement()
                    .satisfies(error -> assertThat(error).get().isInstanceOf(InvalidRecordStateException.class));
            other.acknowledge(again);
            commit(other);
        }
    }

    @Test
    void renewedRecordStaysWithItsMember() {
        int lockMs = 10_000; // each renewal has to arrive within this time
        var share = ShareConsumers.create(clients, Map.of("share.record.lock.duration.ms", Integer.toString(lockMs)));
        share.produce(0, 1);
        try (var slow = share.explicit();
                var other = share.explicit()) {
            ConsumerRecord<String, String> record = poll(slow, 1).getFirst();
            long end = System.nanoTime() + Duration.ofMillis(lockMs + 1_000).toNanos();
            while (System.nanoTime() < end) {
                assertThat(other.poll(Duration.ofMillis(250))).isEmpty();
                slow.acknowledge(record, AcknowledgeType.RENEW);
                record = ShareConsumers.pollRenewed(slow);
                assertThat(record.deliveryCount()).hasValue((short) 1);
            }
            slow.acknowledge(record);
            commit(slow);
            share.produce(1, 2);
            assertThat(poll(other, 1).getFirst().value()).isEqualTo("r1");
        }
    }

    @Test
    void recordLimitSplitsABatch() {
        var share = ShareConsumers.create(clients, Map.of());
        share.produce(0, 10);
        Map<String, Object> config = Map.of(
                "share.acquire.mode", "record_limit", "max.poll.records", 3, "share.acknowledgement.mode", "explicit");
        try (var first = share.consumer(config);
                var second = share.consumer(config)) {
            List<ConsumerRecord<String, String>> records = poll(first, 3);
            assertThat(records).extracting(ConsumerRecord::offset).containsExactly(0L, 1L, 2L);
            assertThat(poll(second, 3)).extracting(ConsumerRecord::offset).containsExactly(3L, 4L, 5L);
        }
    }

    @Test
    void membersShareOnePartition() {
        var share = ShareConsumers.create(clients, Map.of());
        try (var first = share.explicit();
                var second = share.explicit()) {
            int sent = 0;
            for (var member : List.of(first, second)) {
                share.produce(sent, sent + 10);
                var records = poll(member, 10);
                assertThat(records.getFirst().offset()).isEqualTo(sent);
                records.forEach(member::acknowledge);
                commit(member);
                sent += 10;
            }
            try (var admin = clients.admin()) {
                var described =
                        done(admin.describeShareGroups(List.of(share.group())).all());
                assertThat(at(described, share.group()).members()).hasSize(2);
            }
        }
    }

    @Test
    void offsetsAreDescribedSetAndDeleted() {
        var share = ShareConsumers.create(clients, Map.of());
        var partition = new TopicPartition(share.topic(), 0);
        share.produce(0, 10);
        try (var admin = clients.admin()) {
            try (var consumer = share.explicit()) {
                poll(consumer, 10)
                        .forEach(record -> consumer.acknowledge(
                                record, record.offset() % 5 < 2 ? AcknowledgeType.ACCEPT : AcknowledgeType.RELEASE));
                commit(consumer);
                assertThat(offset(admin, share, partition).startOffset()).isEqualTo(2);
                assertThat(offset(admin, share, partition).lag()).hasValue(6L);
                assertThatThrownBy(() -> done(admin.alterShareGroupOffsets(share.group(), Map.of(partition, 0L))
                                .all()))
                        .isInstanceOf(GroupNotEmptyException.class);
            }
            done(admin.alterShareGroupOffsets(share.group(), Map.of(partition, 8L))
                    .all());
            try (var consumer = share.implicit()) {
                assertThat(poll(consumer, 2)).extracting(ConsumerRecord::value).containsExactly("r8", "r9");
            }
            done(admin.deleteShareGroupOffsets(share.group(), Set.of(share.topic()))
                    .all());
            try (var consumer = share.implicit()) {
                assertThat(poll(consumer, 10)).extracting(ConsumerRecord::value).contains("r0", "r9");
            }
            done(admin.deleteShareGroups(List.of(share.group())).all());
            assertThatThrownBy(() -> done(
                            admin.describeShareGroups(List.of(share.group())).all()))
                    .isInstanceOf(GroupIdNotFoundException.class);
        }
    }

    private static SharePartitionOffsetInfo offset(Admin admin, ShareConsumers share, TopicPartition partition) {
        var result = admin.listShareGroupOffsets(Map.of(share.group(), new ListShareGroupOffsetsSpec()));
        return at(done(result.partitionsToOffsetInfo(share.group())), partition);
    }

    /** The topic is created when it is first needed, which is allowed for the whole cluster here. */
    @Test
    void rejectedRecordsGoToTheDeadLetterTopic() {
        String deadLetters = BrokerUnderTest.unique("dlq.jobs");
        setConfig(ConfigResource.Type.BROKER, "", "errors.deadletterqueue.auto.create.topics.enable", "true");
        var share = ShareConsumers.create(
                clients,
                Map.of(
                        "errors.deadletterqueue.topic.name", deadLetters,
                        "errors.deadletterqueue.copy.record.enable", "true",
                        "share.delivery.count.limit", "2"));
        share.produce(0, 3);
        try (var consumer = share.explicit()) {
            poll(consumer, 3)
                    .forEach(record -> consumer.acknowledge(
                            record,
                            switch ((int) record.offset()) {
                                case 0 -> AcknowledgeType.ACCEPT;
                                case 1 -> AcknowledgeType.REJECT;
                                default -> AcknowledgeType.RELEASE;
                            }));
            commit(consumer);
            consumer.acknowledge(poll(consumer, 1).getFirst(), AcknowledgeType.RELEASE);
            commit(consumer);
        }
        List<ConsumerRecord<String, String>> records = new ArrayList<>();
        try (var reader = clients.consumer(Map.of("metadata.max.age.ms", 500))) {
            reader.assign(List.of(new TopicPartition(deadLetters, 0)));
            records.addAll(JavaClients.poll(reader, 2));
        }
        assertThat(records).extracting(ConsumerRecord::value).containsExactly("r1", "r2");
        assertThat(header(records.get(0), "topic")).isEqualTo(share.topic());
        assertThat(header(records.get(0), "offset")).isEqualTo("1");
        assertThat(header(records.get(0), "message")).isEqualTo("Offset rejected by client.");
        assertThat(header(records.get(1), "delivery.count")).isEqualTo("2");
        assertThat(header(records.get(1), "group")).isEqualTo(share.group());
    }

    private static String header(ConsumerRecord<String, String> record, String name) {
        return new String(record.headers().lastHeader("__dlq.errors." + name).value(), UTF_8);
    }

    private void setConfig(ConfigResource.Type type, String name, String key, String value) {
        try (var admin = clients.admin()) {
            done(admin.incrementalAlterConfigs(Map.of(
                            new ConfigResource(type, name),
                            List.of(new AlterConfigOp(new ConfigEntry(key, value), AlterConfigOp.OpType.SET))))
                    .all());
        }
    }

    @Test
    void recordsOfAClosedConsumerGoToAnotherOne() {
        var share = ShareConsumers.create(clients, Map.of());
        share.produce(0, 2);
        try (var other = share.implicit()) {
            try (var closed = share.explicit()) {
                closed.acknowledge(poll(closed, 2).getFirst());
            }
            assertThat(poll(other, 1).getFirst().value()).isEqualTo("r1");
        }
    }
}
