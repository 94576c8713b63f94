package io.millrace.coordinator.group.shard;

import io.millrace.coordinator.group.GroupCoordinator;
import io.millrace.coordinator.group.GroupCoordinator.GroupClient;
import io.millrace.coordinator.group.ReplyTracker;
import io.millrace.coordinator.group.record.AssignedPartition;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData.TopicPartitions;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * A consumer with the consumer protocol (KIP-848) that sometimes restarts, leaves or changes its subscription. It sends
 * one heartbeat at a time, revokes partitions before it reports that, and sends all fields after an error.
 */
final class SimulatedConsumer {
    private static final List<List<String>> SUBSCRIPTIONS =
            List.of(List.of("ta", "tb"), List.of("ta"), List.of("tb", "tc"));

    private final GroupCoordinator coordinator;
    private final ConsumerGroupInvariants invariants;
    private final ReplyTracker replies;
    private final Random random;
    private final String group;
    private final @Nullable String instanceId;
    private final int index;
    /** Number of restarts. Each one gives the consumer a new member ID. */
    private int restarts;

    private int epoch;
    private boolean isMember;
    private boolean hasPendingRequest;
    private boolean sendsAllFields = true;
    private boolean hasUnreportedChange;
    private List<String> topics;
    private String regex = "";
    private Set<AssignedPartition> assigned = Set.of();
    private Set<AssignedPartition> owned = new HashSet<>();

    SimulatedConsumer(
            GroupCoordinator coordinator,
            ConsumerGroupInvariants invariants,
            ReplyTracker replies,
            Random random,
            String group,
            int index) {
        this.coordinator = coordinator;
        this.invariants = invariants;
        this.replies = replies;
        this.random = random;
        this.group = group;
        this.index = index;
        this.instanceId = index % 4 == 0 ? "i" + index : null;
        this.topics = SUBSCRIPTIONS.getFirst();
    }

    String group() {
        return group;
    }

    private String memberId() {
        return "m" + index + "." + restarts;
    }

    /** A static member keeps its partitions when its member ID changes. */
    private String identity() {
        return instanceId == null ? memberId() : instanceId;
    }

    /** Does something at random, unless a request is pending. */
    void act() {
        int choice = random.nextInt(100);
        if (hasPendingRequest) {
            return;
        }
        if (!isMember) {
            if (choice < 40) {
                join();
            }
        } else if (choice < 75) {
            poll();
        } else if (choice < 82) {
            changeSubscription();
        } else if (choice < 88) {
            leave(-1);
        } else if (choice < 92 && instanceId != null) {
            leave(-2);
        } else if (choice < 94) {
            restart();
        }
    }

    void join() {
        if (!isMember && !hasPendingRequest) {
            isMember = true;
            epoch = 0;
            sendsAllFields = true;
            assigned = Set.of();
            owned = new HashSet<>();
            heartbeat();
        }
    }

    /** Follows the assignment, consumes the owned partitions and sends a heartbeat. */
    void poll() {
        if (!hasPendingRequest) {
            hasUnreportedChange |= owned.retainAll(assigned);
            hasUnreportedChange |= owned.addAll(assigned);
            consume();
            heartbeat();
        }
    }

    private void consume() {
        owned.forEach(partition -> invariants.onConsume(group, partition, epoch, identity()));
    }

    private void changeSubscription() {
        topics = SUBSCRIPTIONS.get(random.nextInt(SUBSCRIPTIONS.size()));
        regex = random.nextInt(3) == 0 ? "t[c-e]" : "";
        sendsAllFields = true;
        heartbeat();
    }

    /** Stops without leaving the group. It can join again under another member ID. */
    private void restart() {
        isMember = false;
        restarts++;
    }

    private void leave(int leaveEpoch) {
        ConsumerGroupHeartbeatRequestData request = new ConsumerGroupHeartbeatRequestData()
                .setGroupId(group)
                .setMemberId(memberId())
                .setInstanceId(instanceId)
                .setMemberEpoch(leaveEpoch);
        restart();
        replies.expect(coordinator.consumerGroupHeartbeat(client(), request), response -> {});
    }

    private static GroupClient client() {
        return new GroupClient((short) 1, "model", "/10.0.0.1", _ -> true, false);
    }

    private void heartbeat() {
        ConsumerGroupHeartbeatRequestData request = new ConsumerGroupHeartbeatRequestData()
                .setGroupId(group)
                .setMemberId(memberId())
                .setMemberEpoch(epoch);
        if (sendsAllFields) {
            request.setInstanceId(instanceId)
                    .setRebalanceTimeoutMs(8_000)
                    .setSubscribedTopicNames(topics)
                    .setSubscribedTopicRegex(regex);
        }
        if (sendsAllFields || hasUnreportedChange) {
            request.setTopicPartitions(topicPartitions(owned));
        }
        hasPendingRequest = true;
        int requestRestarts = restarts;
        replies.expect(coordinator.consumerGroupHeartbeat(client(), request), response -> {
            hasPendingRequest = false;
            if (isMember && requestRestarts == restarts) {
                onResponse(response);
            }
        });
    }

    private static List<TopicPartitions> topicPartitions(Set<AssignedPartition> partitions) {
        Map<Uuid, List<Integer>> byTopic = new TreeMap<>();
        partitions.forEach(partition -> byTopic.computeIfAbsent(partition.topicId(), id -> new ArrayList<>())
                .add(partition.index()));
        return byTopic.entrySet().stream()
                .map(topic -> new TopicPartitions().setTopicId(topic.getKey()).setPartitions(topic.getValue()))
                .toList();
    }

    private void onResponse(ConsumerGroupHeartbeatResponseData response) {
        switch (Errors.forCode(response.errorCode())) {
            case NONE -> {
                sendsAllFields = false;
                hasUnreportedChange = false;
                epoch = response.memberEpoch();
                if (response.assignment() != null) {
                    assigned = new HashSet<>();
                    response.assignment()
                            .topicPartitions()
                            .forEach(topic -> topic.partitions()
                                    .forEach(partition ->
                                            assigned.add(new AssignedPartition(topic.topicId(), partition))));
                }
                consume();
            }
            case FENCED_MEMBER_EPOCH,
                    UNKNOWN_MEMBER_ID,
                    UNRELEASED_INSTANCE_ID,
                    GROUP_ID_NOT_FOUND,
                    FENCED_INSTANCE_ID -> {
                isMember = false;
                owned = new HashSet<>();
            }
            default -> sendsAllFields = true;
        }
    }

    boolean isMember() {
        return isMember;
    }

    Set<AssignedPartition> owned() {
        return owned;
    }

    /** The topics among the existing ones that the consumer subscribes to. */
    Set<String> subscribedTopics(Set<String> existing) {
        return existing.stream()
                .filter(topic -> topics.contains(topic) || (!regex.isEmpty() && topic.matches(regex)))
                .collect(Collectors.toSet());
    }
}
