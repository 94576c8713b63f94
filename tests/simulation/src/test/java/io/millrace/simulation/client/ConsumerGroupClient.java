package io.millrace.simulation.client;

import static io.millrace.broker.groups.CoordinatorLookup.coordinator;

import io.millrace.simulation.check.GroupChecker;
import io.millrace.simulation.cluster.WorkloadTopics;
import io.millrace.simulation.runtime.Timeline;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData.TopicPartitions;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData.Assignment;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopics;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FindCoordinatorRequest.CoordinatorType;
import org.jspecify.annotations.Nullable;

/**
 * A group member with the protocol of KIP-848. Its heartbeats report the partitions that it owns. It releases those that are no longer
 * assigned to it, and continues new ones at the group's committed offsets.
 */
final class ConsumerGroupClient {
    private static final int REBALANCE_TIMEOUT_MS = 30_000;
    private static final int JOIN_EPOCH = 0;
    private static final int LEAVE_EPOCH = -1;
    private static final Set<Errors> FENCED = Set.of(Errors.UNKNOWN_MEMBER_ID, Errors.FENCED_MEMBER_EPOCH);

    private final Client client;
    private final String group;
    private final GroupChecker checker;
    private final CoordinatorLookup coordinator;

    /** Next offset of each owned partition. */
    private final Map<Integer, Long> positions = new HashMap<>();

    private String id;
    private int epoch = JOIN_EPOCH;

    /** Whether the coordinator knows the owned partitions, so that the next heartbeat can leave them out. */
    private boolean isReported;

    private int restarts;

    ConsumerGroupClient(Client client, String group, GroupChecker checker) {
        this.client = client;
        this.group = group;
        this.checker = checker;
        this.id = client.name() + ".0";
        coordinator = new CoordinatorLookup(client, CoordinatorType.GROUP, group);
    }

    void start() {
        coordinator.refresh(this::sendHeartbeat);
    }

    /** Continues with null if there is no response. */
    private <T extends ApiMessage> void send(
            ApiKeys key, int version, ApiMessage request, Class<T> type, Consumer<@Nullable T> next) {
        if (coordinator.broker() < 0) {
            later(this::start);
            return;
        }
        client.send(
                coordinator.broker(),
                key,
                version,
                request,
                response -> next.accept(type.isInstance(response) ? type.cast(response) : null));
    }

    private void later(Runnable next) {
        client.process().after(client.memberPauseNanos(50, 400), next);
    }

    private void sendHeartbeat() {
        ConsumerGroupHeartbeatRequestData request = new ConsumerGroupHeartbeatRequestData()
                .setGroupId(group)
                .setMemberId(id)
                .setMemberEpoch(epoch)
                .setTopicPartitions(isReported ? null : ownedPartitions());
        if (!isReported) {
            request.setRebalanceTimeoutMs(REBALANCE_TIMEOUT_MS).setSubscribedTopicNames(List.of(client.topic()));
        }
        long sentNanos = client.process().timeline().nowNanos();
        // As in Kafka, a coordinator answers until it learns that it was replaced.
        // Those answers extend no session at the new coordinator.
        boolean extendsSession =
                coordinator.broker() == coordinator(client.cluster().quorum().latest(), group);
        send(ApiKeys.CONSUMER_GROUP_HEARTBEAT, 1, request, ConsumerGroupHeartbeatResponseData.class, response -> {
            isReported = response != null && response.errorCode() == Errors.NONE.code();
            if (isReported) {
                if (extendsSession) {
                    checker.onHeartbeat(id, sentNanos);
                }
                onHeartbeat(response);
            } else {
                onError(response == null ? Errors.NETWORK_EXCEPTION : Errors.forCode(response.errorCode()));
            }
        });
    }

    private List<TopicPartitions> ownedPartitions() {
        return positions.isEmpty()
                ? List.of()
                : List.of(new TopicPartitions()
                        .setTopicId(WorkloadTopics.topicId(client.topic()))
                        .setPartitions(List.copyOf(positions.keySet())));
    }

    private void onError(Errors error) {
        if (error == Errors.GROUP_ID_NOT_FOUND) {
            // The group has become a classic one without this member. That is fatal for Kafka's consumer, so the
            // application restarts.
            releaseAll();
            later(this::restart);
            return;
        }
        if (FENCED.contains(error)) {
            releaseAll();
        }
        later(this::start);
    }

    /** Whether this member owns the partition, as far as it knows. */
    boolean owns(int partition) {
        return positions.containsKey(partition);
    }

    private void releaseAll() {
        positions.keySet().forEach(partition -> checker.onReleased(id, partition));
        positions.clear();
        epoch = JOIN_EPOCH;
        isReported = false;
        client.cluster().trace().add("%s is no longer in the group", id);
    }

    private void onHeartbeat(ConsumerGroupHeartbeatResponseData response) {
        epoch = response.memberEpoch();
        Assignment assignment = response.assignment();
        if (assignment == null) {
            positions.keySet().forEach(partition -> checker.onAssigned(id, epoch, partition));
            work();
            return;
        }
        Set<Integer> assigned = new TreeSet<>();
        assignment.topicPartitions().forEach(topic -> assigned.addAll(topic.partitions()));
        Set<Integer> revoked = new TreeSet<>(positions.keySet());
        revoked.removeAll(assigned);
        Set<Integer> added = new TreeSet<>(assigned);
        added.removeAll(positions.keySet());
        assigned.forEach(partition -> checker.onAssigned(id, epoch, partition));
        client.cluster().trace().add("%s owns %s in epoch %d, is assigned %s", id, positions.keySet(), epoch, assigned);
        if (!revoked.isEmpty() && client.process().timeline().oneIn(2)) {
            isReported = false; // still processes its records, and reports the revoked partitions as owned
            later(this::sendHeartbeat);
            return;
        }
        isReported = revoked.isEmpty() && added.isEmpty();
        commit(() -> {
            revoked.forEach(partition -> {
                checker.onReleased(id, partition);
                positions.remove(partition);
            });
            startPartitions(added);
        });
    }

    /** Continues new partitions at the group's committed offsets. */
    private void startPartitions(Set<Integer> added) {
        added.forEach(partition -> checker.onStarted(id, partition));
        if (added.isEmpty()) {
            later(this::sendHeartbeat);
            return;
        }
        Map<Integer, Long> minOffsets = new HashMap<>();
        added.forEach(partition -> minOffsets.put(partition, checker.committed(partition)));
        BooleanSupplier wasDeleted = client.watchDeletions();
        OffsetFetchRequestGroup request =
                new OffsetFetchRequestGroup().setGroupId(group).setMemberId(id).setMemberEpoch(epoch);
        request.setTopics(List.of(
                new OffsetFetchRequestTopics().setName(client.topic()).setPartitionIndexes(List.copyOf(added))));
        send(
                ApiKeys.OFFSET_FETCH,
                9,
                new OffsetFetchRequestData().setGroups(List.of(request)),
                OffsetFetchResponseData.class,
                response -> {
                    added.forEach(partition -> positions.put(partition, minOffsets.get(partition)));
                    if (response != null
                            && response.groups().getFirst().errorCode() == Errors.NONE.code()
                            && !wasDeleted.getAsBoolean()) {
                        onOffsets(response.groups().getFirst(), minOffsets);
                    }
                    later(this::sendHeartbeat);
                });
    }

    private void onOffsets(OffsetFetchResponseGroup response, Map<Integer, Long> minOffsets) {
        response.topics().getFirst().partitions().forEach(partition -> {
            int index = partition.partitionIndex();
            long offset = Math.max(0, partition.committedOffset());
            checker.onFetched(id, index, offset, minOffsets.getOrDefault(index, 0L));
            positions.put(index, offset);
        });
    }

    /** Reads and commits some records before the next heartbeat, or leaves the group, or crashes. */
    private void work() {
        Timeline timeline = client.process().timeline();
        if (timeline.oneIn(40)) {
            leave();
        } else if (timeline.oneIn(60)) {
            later(this::restart);
        } else {
            positions.replaceAll(
                    (partition, offset) -> offset + timeline.random().nextInt(5));
            commit(() -> later(this::sendHeartbeat));
        }
    }

    /** Joins as a new member without leaving the group, as after a crash. */
    private void restart() {
        positions.clear();
        id = client.name() + "." + ++restarts;
        epoch = JOIN_EPOCH;
        isReported = false;
        sendHeartbeat();
    }

    private void leave() {
        ConsumerGroupHeartbeatRequestData request = new ConsumerGroupHeartbeatRequestData()
                .setGroupId(group)
                .setMemberId(id)
                .setMemberEpoch(LEAVE_EPOCH);
        releaseAll();
        send(
                ApiKeys.CONSUMER_GROUP_HEARTBEAT,
                1,
                request,
                ConsumerGroupHeartbeatResponseData.class,
                response -> later(this::start));
    }

    private void commit(Runnable next) {
        if (positions.isEmpty()) {
            next.run();
            return;
        }
        Map<Integer, Long> offsets = new TreeMap<>(positions);
        OffsetCommitRequestTopic topic = new OffsetCommitRequestTopic().setName(client.topic());
        offsets.forEach((partition, offset) -> topic.partitions()
                .add(new OffsetCommitRequestPartition()
                        .setPartitionIndex(partition)
                        .setCommittedOffset(offset)));
        OffsetCommitRequestData request = new OffsetCommitRequestData()
                .setGroupId(group)
                .setGenerationIdOrMemberEpoch(epoch)
                .setMemberId(id)
                .setTopics(List.of(topic));
        send(ApiKeys.OFFSET_COMMIT, 9, request, OffsetCommitResponseData.class, response -> {
            if (response == null) {
                offsets.forEach(checker::onCommitUnanswered);
            } else if (response.topics().getFirst().partitions().getFirst().errorCode() == Errors.NONE.code()) {
                offsets.forEach(checker::onCommitted);
            }
            next.run();
        });
    }
}
