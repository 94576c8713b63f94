package io.millrace.compat.javaclient;

import static io.millrace.compat.JavaClients.at;
import static io.millrace.compat.JavaClients.done;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.compat.BrokerUnderTest;
import io.millrace.compat.JavaClients;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ListConfigResourcesOptions;
import org.apache.kafka.clients.admin.ListGroupsOptions;
import org.apache.kafka.clients.admin.MemberToRemove;
import org.apache.kafka.clients.admin.RemoveMembersFromConsumerGroupOptions;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.consumer.SubscriptionPattern;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.GroupNotEmptyException;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.errors.UnreleasedInstanceIdException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Consumer groups with the protocol of KIP-848, and migration between both protocols. */
final class ConsumerGroupIT {
    private static final int PARTITIONS = 6;

    @RegisterExtension
    static final BrokerUnderTest BROKER = BrokerUnderTest.with(Map.of(
            "group.initial.rebalance.delay.ms", "100",
            "group.consumer.min.session.timeout.ms", "1000",
            "group.consumer.min.heartbeat.interval.ms", "100",
            "group.consumer.heartbeat.interval.ms", "300",
            "group.consumer.assignment.interval.ms", "200"));

    private static JavaClients clients() {
        return new JavaClients(BROKER.bootstrap());
    }

    private static Map<String, Object> member(String group) {
        return new HashMap<>(Map.of("group.id", group, "group.protocol", "consumer"));
    }

    private static Map<String, Object> classicMember(String group) {
        return new HashMap<>(Map.of("group.id", group, "heartbeat.interval.ms", 300));
    }

    private static String topic() {
        var topic = clients().createTopic("consumer-group", PARTITIONS);
        produce(topic, 60);
        return topic;
    }

    private static void produce(String topic, int records) {
        try (var producer = clients().producer()) {
            for (int i = 0; i < records; i++) {
                var _ = producer.send(new ProducerRecord<>(topic, i % PARTITIONS, "k" + i, "v" + i));
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"uniform", "range"})
    void reassignsPartitionsWhenMembersJoinLeaveAndDie(String assignor) {
        var topic = topic();
        var group = new ConfigResource(ConfigResource.Type.GROUP, BrokerUnderTest.unique(assignor));
        try (var admin = clients().admin()) {
            done(admin.incrementalAlterConfigs(Map.of(group, List.of(set("consumer.session.timeout.ms", "4000"))))
                    .all());
        }
        var config = member(group.name());
        config.put("group.remote.assignor", assignor);
        try (var members = new GroupMembers(clients(), config, topic)) {
            members.join();
            members.awaitAssignment(PARTITIONS);
            members.join();
            members.awaitAssignment(3, 3);
            members.join();
            members.awaitAssignment(2, 2, 2);
            members.leave(0);
            members.awaitAssignment(3, 3);
            members.stopWithoutLeaving(0);
            members.awaitAssignment(PARTITIONS);
            members.awaitRecords(60);
        }
    }

    @Test
    void staticMemberKeepsPartitionsAfterRestart() {
        var topic = topic();
        var group = BrokerUnderTest.unique("static");
        var one = member(group);
        one.put("group.instance.id", "one");
        try (var members = new GroupMembers(clients(), member(group), topic)) {
            members.join();
            members.join(one);
            members.awaitAssignment(3, 3);
            var before = members.assignment(1);
            int rebalances = members.rebalances(0);
            assertThatThrownBy(() -> {
                        try (var second = clients().consumer(one)) {
                            second.subscribe(List.of(topic));
                            pollUntilAssigned(second, 1);
                        }
                    })
                    .isInstanceOf(UnreleasedInstanceIdException.class);
            members.leave(1);
            members.join(one);
            members.awaitAssignment(3, 3);
            assertThat(members.assignment(1)).isEqualTo(before);
            assertThat(members.rebalances(0))
                    .as("rebalances of the other member")
                    .isEqualTo(rebalances);
        }
    }

    @Test
    void patternSubscriptionsFindNewTopics() {
        var stem = BrokerUnderTest.unique("pattern");
        clients().createTopic(stem + "-a", 1);
        var byBroker = member(BrokerUnderTest.unique("by-broker"));
        var byClient = member(BrokerUnderTest.unique("by-client"));
        byClient.put("metadata.max.age.ms", 300);
        try (var first = clients().consumer(byBroker);
                var second = clients().consumer(byClient)) {
            first.subscribe(new SubscriptionPattern(stem + "-.*"));
            second.subscribe(Pattern.compile(stem + "-.*"));
            pollUntilAssigned(first, 1);
            pollUntilAssigned(second, 1);
            clients().createTopic(stem + "-b", 2);
            pollUntilAssigned(first, 3);
            pollUntilAssigned(second, 3);
        }
    }

    private static void pollUntilAssigned(KafkaConsumer<String, String> consumer, int partitions) {
        long deadline = System.nanoTime() + JavaClients.LIMIT.toNanos();
        while (consumer.assignment().size() != partitions && System.nanoTime() < deadline) {
            consumer.poll(Duration.ofMillis(50));
        }
        assertThat(consumer.assignment()).hasSize(partitions);
    }

    @Test
    void membersContinueAfterBrokerKill() {
        var topic = topic();
        var group = BrokerUnderTest.unique("killed");
        var config = member(group);
        config.put("enable.auto.commit", true);
        config.put("auto.commit.interval.ms", 100);
        try (var members = new GroupMembers(clients(), config, topic)) {
            members.join();
            members.join();
            members.awaitAssignment(3, 3);
            BROKER.broker().kill();
            BROKER.broker().startAgain();
            members.join();
            members.awaitAssignment(2, 2, 2);
            produce(topic, 120);
            members.awaitRecords(120);
        }
        try (var admin = clients().admin()) {
            var offsets = done(admin.listConsumerGroupOffsets(group).partitionsToOffsetAndMetadata(group));
            assertThat(offsets.values()).extracting(OffsetAndMetadata::offset).containsOnly(30L);
        }
    }

    @Test
    void activeGroupMigratesToNewProtocolAndBack() {
        var topic = topic();
        var group = BrokerUnderTest.unique("migrates");
        try (var members = new GroupMembers(clients(), classicMember(group), topic);
                var admin = clients().admin()) {
            members.join();
            members.join();
            members.awaitAssignment(3, 3);
            members.join(member(group));
            members.awaitAssignment(2, 2, 2);
            assertThat(type(admin, group)).isEqualTo(GroupType.CONSUMER);
            members.leave(0);
            members.leave(0);
            members.awaitAssignment(PARTITIONS);
            members.join(classicMember(group));
            members.awaitAssignment(3, 3);
            members.leave(0);
            members.awaitAssignment(PARTITIONS);
            assertThat(type(admin, group)).isEqualTo(GroupType.CLASSIC);
            members.awaitRecords(60);
        }
    }

    private static GroupType type(Admin admin, String group) {
        return done(admin.listGroups().all()).stream()
                .filter(listed -> listed.groupId().equals(group))
                .findFirst()
                .flatMap(listed -> listed.type())
                .orElseThrow();
    }

    @Test
    void describesGroupRemovesMemberAndDeletesGroup() {
        var topic = topic();
        var group = BrokerUnderTest.unique("administered");
        var config = member(group);
        config.put("group.instance.id", "one");
        try (var members = new GroupMembers(clients(), config, topic);
                var admin = clients().admin()) {
            members.join();
            members.awaitAssignment(PARTITIONS);
            var described = at(done(admin.describeConsumerGroups(List.of(group)).all()), group);
            assertThat(described.type()).isEqualTo(GroupType.CONSUMER);
            assertThat(described.groupState()).isEqualTo(GroupState.STABLE);
            assertThat(described.partitionAssignor()).isEqualTo("uniform");
            assertThat(described.groupEpoch()).isEqualTo(described.targetAssignmentEpoch());
            assertThat(described.members()).singleElement().satisfies(member -> {
                assertThat(member.assignment().topicPartitions()).hasSize(PARTITIONS);
                assertThat(member.groupInstanceId()).hasValue("one");
                assertThat(member.upgraded()).hasValue(true);
            });
            var consumers = ListGroupsOptions.forConsumerGroups().inGroupStates(Set.of(GroupState.STABLE));
            assertThat(done(admin.listGroups(consumers).all()))
                    .anyMatch(listed -> listed.groupId().equals(group));
            assertThatThrownBy(() ->
                            done(admin.deleteConsumerGroups(List.of(group)).all()))
                    .isInstanceOf(GroupNotEmptyException.class);
            members.leave(0); // a static member stays in the group, and a running one would join again
            var removal = new RemoveMembersFromConsumerGroupOptions(List.of(new MemberToRemove("one")));
            done(admin.removeMembersFromConsumerGroup(group, removal).all());
            assertThat(at(done(admin.describeConsumerGroups(List.of(group)).all()), group)
                            .members())
                    .isEmpty();
        }
        try (var admin = clients().admin()) {
            done(admin.alterConsumerGroupOffsets(group, Map.of(new TopicPartition(topic, 0), new OffsetAndMetadata(3)))
                    .all());
            done(admin.deleteConsumerGroups(List.of(group)).all());
        }
    }

    @Test
    void changesConfigurationOfGroup() {
        var group = new ConfigResource(ConfigResource.Type.GROUP, BrokerUnderTest.unique("configured"));
        try (var admin = clients().admin()) {
            done(admin.incrementalAlterConfigs(Map.of(group, List.of(set("consumer.heartbeat.interval.ms", "500"))))
                    .all());
            var entry =
                    at(done(admin.describeConfigs(List.of(group)).all()), group).get("consumer.heartbeat.interval.ms");
            assertThat(entry.value()).isEqualTo("500");
            assertThat(entry.source()).isEqualTo(ConfigEntry.ConfigSource.DYNAMIC_GROUP_CONFIG);
            assertThat(done(admin.listConfigResources(
                                    Set.of(ConfigResource.Type.GROUP), new ListConfigResourcesOptions())
                            .all()))
                    .contains(group);
            Map<ConfigResource, Collection<AlterConfigOp>> tooLong =
                    Map.of(group, List.of(set("consumer.session.timeout.ms", "999999")));
            assertThatThrownBy(() -> done(admin.incrementalAlterConfigs(tooLong).all()))
                    .isInstanceOf(InvalidConfigurationException.class);
        }
    }

    private static AlterConfigOp set(String key, String value) {
        return new AlterConfigOp(new ConfigEntry(key, value), AlterConfigOp.OpType.SET);
    }
}
