package io.millrace.simulation.client;

import io.millrace.simulation.check.GroupChecker;
import io.millrace.simulation.runtime.Timeline;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor.Assignment;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor.Subscription;
import org.apache.kafka.clients.consumer.internals.ConsumerProtocol;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData.JoinGroupRequestProtocol;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.SyncGroupRequestData.SyncGroupRequestAssignment;
import org.apache.kafka.common.message.SyncGroupResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.utils.Utils;

/** A group member with the classic protocol. It joins the group, assigns the partitions if it is the leader, and then uses its own ones. */
final class ClassicGroupClient {
    private static final int SESSION_TIMEOUT_MS = 2_000;

    private final Client client;
    private final String group;
    private final int partitions;
    private final GroupChecker checker;
    private int coordinator = -1;
    private String memberId = "";
    private int generation = -1;

    /** Number of the current attempt to join. Responses to requests of earlier attempts are ignored. */
    private int attempt;

    private Set<Integer> owned = Set.of();

    ClassicGroupClient(Client client, String group, int partitions, GroupChecker checker) {
        this.client = client;
        this.group = group;
        this.partitions = partitions;
        this.checker = checker;
    }

    Client client() {
        return client;
    }

    String group() {
        return group;
    }

    /** Whether this member owns the partition, as far as it knows. */
    boolean owns(int partition) {
        return owned.contains(partition);
    }

    String memberId() {
        return memberId;
    }

    int generation() {
        return generation;
    }

    /** Joins as a new member, as after a crash. */
    void restart() {
        memberId = "";
        start();
    }

    /** Joins the group again after a short pause. */
    void start() {
        int thisAttempt = ++attempt;
        owned = Set.of();
        client.process().after(client.process().timeline().between(0, 200 * Timeline.MILLIS), () -> {
            if (thisAttempt == attempt) {
                findCoordinator();
            }
        });
    }

    private <T extends ApiMessage> void send(
            int broker, ApiKeys key, int version, ApiMessage request, Class<T> type, Consumer<T> next) {
        int thisAttempt = attempt;
        client.send(broker, key, version, request, response -> {
            if (thisAttempt != attempt) {
                return;
            }
            if (type.isInstance(response)) {
                next.accept(type.cast(response));
            } else {
                restart();
            }
        });
    }

    /** Sends a request to the coordinator. Without a response, the member restarts. */
    <T extends ApiMessage> void sendToCoordinator(
            ApiKeys key, int version, ApiMessage request, Class<T> type, Consumer<T> next) {
        send(coordinator, key, version, request, type, next);
    }

    private void findCoordinator() {
        send(
                client.randomBroker(),
                ApiKeys.FIND_COORDINATOR,
                4,
                new FindCoordinatorRequestData().setKeyType((byte) 0).setCoordinatorKeys(List.of(group)),
                FindCoordinatorResponseData.class,
                response -> {
                    coordinator = response.coordinators().getFirst().nodeId();
                    if (coordinator < 0) {
                        start();
                    } else {
                        join();
                    }
                });
    }

    private void join() {
        JoinGroupRequestData request = new JoinGroupRequestData()
                .setGroupId(group)
                .setSessionTimeoutMs(SESSION_TIMEOUT_MS)
                .setRebalanceTimeoutMs(SESSION_TIMEOUT_MS / 2)
                .setMemberId(memberId)
                .setProtocolType("consumer");
        request.protocols().add(new JoinGroupRequestProtocol().setName("range").setMetadata(subscription()));
        sendToCoordinator(ApiKeys.JOIN_GROUP, 9, request, JoinGroupResponseData.class, this::onJoined);
    }

    private void onJoined(JoinGroupResponseData response) {
        Errors error = Errors.forCode(response.errorCode());
        if (error == Errors.MEMBER_ID_REQUIRED) {
            memberId = response.memberId();
            join();
        } else if (error != Errors.NONE) {
            onError(error);
        } else {
            memberId = response.memberId();
            generation = response.generationId();
            SyncGroupRequestData request = new SyncGroupRequestData()
                    .setGroupId(group)
                    .setGenerationId(generation)
                    .setMemberId(memberId)
                    .setProtocolType("consumer")
                    .setProtocolName("range");
            if (response.leader().equals(memberId)) {
                request.setAssignments(assignRoundRobin(response));
            }
            sendToCoordinator(ApiKeys.SYNC_GROUP, 5, request, SyncGroupResponseData.class, this::onSynced);
        }
    }

    private List<SyncGroupRequestAssignment> assignRoundRobin(JoinGroupResponseData joined) {
        int members = joined.members().size();
        return IntStream.range(0, members)
                .mapToObj(member -> new SyncGroupRequestAssignment()
                        .setMemberId(joined.members().get(member).memberId())
                        .setAssignment(assignment(partition -> partition % members == member)))
                .toList();
    }

    private byte[] subscription() {
        return Utils.toArray(ConsumerProtocol.serializeSubscription(new Subscription(List.of(client.topic()))));
    }

    private byte[] assignment(IntPredicate filter) {
        List<TopicPartition> assigned = IntStream.range(0, partitions)
                .filter(filter)
                .mapToObj(partition -> new TopicPartition(client.topic(), partition))
                .toList();
        return Utils.toArray(ConsumerProtocol.serializeAssignment(new Assignment(assigned)));
    }

    private void onSynced(SyncGroupResponseData response) {
        Errors error = Errors.forCode(response.errorCode());
        if (error != Errors.NONE) {
            onError(error);
            return;
        }
        Map<Integer, Long> positions = new TreeMap<>();
        if (response.assignment().length > 0) {
            ConsumerProtocol.deserializeAssignment(ByteBuffer.wrap(response.assignment()))
                    .partitions()
                    .forEach(partition -> positions.put(partition.partition(), 0L));
        }
        positions.keySet().forEach(partition -> {
            checker.onAssigned(memberId, generation, partition);
            checker.onStartedInNewGeneration(partition);
        });
        owned = Set.copyOf(positions.keySet());
        client.cluster().trace().add("%s owns %s in generation %d", memberId, positions.keySet(), generation);
        new AssignedPartitions(this, checker, positions).start();
    }

    /** Joins again after an error of the coordinator; as a new member if the group no longer knows this one. */
    void onError(Errors error) {
        client.cluster().trace().add("%s got %s in generation %d", memberId, error, generation);
        if (error == Errors.UNKNOWN_MEMBER_ID || error == Errors.FENCED_INSTANCE_ID) {
            restart();
        } else {
            start();
        }
    }
}
