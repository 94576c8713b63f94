package io.millrace.compat.javaclient;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.compat.JavaClients;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;

/** The members of one consumer group. The test's thread polls them in turn. */
final class GroupMembers implements AutoCloseable {
    private final JavaClients clients;
    private final Map<String, Object> config;
    private final String topic;
    private final List<Member> members = new ArrayList<>();
    private final Set<String> seen = new HashSet<>();

    GroupMembers(JavaClients clients, Map<String, Object> config, String topic) {
        this.clients = clients;
        this.config = config;
        this.topic = topic;
    }

    private static final class Member implements ConsumerRebalanceListener {
        private final KafkaConsumer<String, String> consumer;
        private int rebalances;

        Member(KafkaConsumer<String, String> consumer) {
            this.consumer = consumer;
        }

        @Override
        public void onPartitionsRevoked(Collection<TopicPartition> partitions) {}

        @Override
        public void onPartitionsAssigned(Collection<TopicPartition> partitions) {
            rebalances++;
        }
    }

    void join() {
        join(config);
    }

    void join(Map<String, Object> memberConfig) {
        join(memberConfig, List.of(topic));
    }

    void join(Map<String, Object> memberConfig, List<String> topics) {
        var member = new Member(clients.consumer(memberConfig));
        member.consumer.subscribe(topics, member);
        members.add(member);
    }

    /** Closes a member. A dynamic member leaves the group, a static one does not. */
    void leave(int index) {
        members.remove(index).consumer.close();
    }

    /** Closes a member without leaving the group, as if its machine had crashed. */
    void stopWithoutLeaving(int index) {
        var member = members.remove(index);
        member.consumer.close(
                CloseOptions.groupMembershipOperation(CloseOptions.GroupMembershipOperation.REMAIN_IN_GROUP));
    }

    Set<TopicPartition> assignment(int index) {
        return Set.copyOf(members.get(index).consumer.assignment());
    }

    int generation(int index) {
        return members.get(index).consumer.groupMetadata().generationId();
    }

    int rebalances(int index) {
        return members.get(index).rebalances;
    }

    /** Polls all members until they own these numbers of partitions, in any order, without overlap. */
    void awaitAssignment(int... sizes) {
        var expected = Arrays.stream(sizes).sorted().toArray();
        long deadline = System.nanoTime() + JavaClients.LIMIT.toNanos();
        while (!Arrays.equals(sizes(), expected) || hasOverlap()) {
            assertThat(System.nanoTime())
                    .as("time to reach %s, now %s", Arrays.toString(expected), Arrays.toString(sizes()))
                    .isLessThan(deadline);
            pollAll();
        }
    }

    /** Polls all members until they have read this many different keys. */
    void awaitRecords(int count) {
        long deadline = System.nanoTime() + JavaClients.LIMIT.toNanos();
        while (seen.size() < count) {
            assertThat(System.nanoTime())
                    .as("time to read %d keys, now %d", count, seen.size())
                    .isLessThan(deadline);
            pollAll();
        }
    }

    private void pollAll() {
        for (var member : members) {
            member.consumer.poll(Duration.ofMillis(20)).forEach(r -> seen.add(r.key()));
        }
    }

    private int[] sizes() {
        return members.stream()
                .mapToInt(m -> m.consumer.assignment().size())
                .sorted()
                .toArray();
    }

    private boolean hasOverlap() {
        var owners = new HashMap<TopicPartition, Member>();
        return members.stream().anyMatch(m -> m.consumer.assignment().stream().anyMatch(p -> owners.put(p, m) != null));
    }

    @Override
    public void close() {
        members.forEach(m -> m.consumer.close(CloseOptions.timeout(JavaClients.LIMIT)));
    }
}
