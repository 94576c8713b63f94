package io.millrace.cli.cluster;

import static org.apache.kafka.common.KafkaFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.balance.PlacedPartition;
import io.millrace.metadata.balance.ReplicaMove;
import io.millrace.metadata.move.MovePlan;
import io.millrace.metadata.move.MoveRequest.Progress;
import io.millrace.metadata.move.MoveRequest.State;
import io.millrace.protocol.operation.OperationClient;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.PartitionReassignment;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Runs plans against a model of Apache Kafka, which knows no operations, and finishes a reassignment after it was listed once. */
class ReassignmentRunTest {
    private static final List<Node> BROKERS = List.of(new Node(1, "a", 1), new Node(2, "b", 1));

    private final Map<TopicPartition, PartitionReassignment> active = new HashMap<>();
    private final List<String> events = new ArrayList<>();

    @Test
    void movesOnePartitionAtATimeWithKafkasRequestsAndThenElectsLeaders() {
        var kafka = (Admin) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {Admin.class, OperationClient.class},
                (_, method, arguments) -> answer(method, arguments));

        Progress result = new ReassignmentRun(kafka)
                .run(List.of(move(0), move(1)), 1, new ReassignmentThrottle(kafka, MovePlan.DEFAULT_RATE), _ -> {});

        assertThat(result).isEqualTo(new Progress(State.ENDED, 2, 2, 20));
        assertThat(events)
                .containsExactly("start t-0 to [2]", "finish t-0", "start t-1 to [2]", "finish t-1", "elect 2");
    }

    private static ReplicaMove move(int partition) {
        return new ReplicaMove(new PlacedPartition("t", partition, List.of(1), 10), List.of(2));
    }

    private Object answer(Method method, Object[] arguments) throws ReflectiveOperationException {
        return switch (method.getName()) {
            case "find" -> Optional.empty();
            case "alterPartitionReassignments" -> result(method, start((Map<?, ?>) arguments[0]));
            case "listPartitionReassignments" -> {
                var listed = Map.copyOf(active);
                listed.keySet().forEach(partition -> events.add("finish " + partition));
                active.clear();
                yield result(method, completedFuture(listed));
            }
            case "describeCluster" -> result(method, completedFuture(BROKERS), null, null, null);
            case "describeTopics" -> result(method, null, Map.of("t", completedFuture(topic())));
            case "electLeaders" -> {
                events.add("elect " + ((Set<?>) arguments[1]).size());
                yield result(method, completedFuture(Map.of()));
            }
            default -> throw new UnsupportedOperationException(method.getName());
        };
    }

    private Map<Object, Object> start(Map<?, ?> targets) {
        Map<Object, Object> started = new HashMap<>();
        targets.forEach((partition, target) -> {
            var replicas = ((NewPartitionReassignment) ((Optional<?>) target).orElseThrow()).targetReplicas();
            events.add("start " + partition + " to " + replicas);
            active.put((TopicPartition) partition, new PartitionReassignment(List.of(2, 1), replicas, List.of(1)));
            started.put(partition, completedFuture(true).thenApply(_ -> null));
        });
        return started;
    }

    private static TopicDescription topic() {
        Node leader = BROKERS.getFirst();
        return new TopicDescription(
                "t",
                false,
                List.of(
                        new TopicPartitionInfo(0, leader, BROKERS, List.of(leader)),
                        new TopicPartitionInfo(1, leader, BROKERS, List.of(leader))));
    }

    /** The results of Kafka's admin client have no public constructors. */
    private static Object result(Method method, @Nullable Object... parts) throws ReflectiveOperationException {
        for (Constructor<?> constructor : method.getReturnType().getDeclaredConstructors()) {
            if (constructor.getParameterCount() == parts.length) {
                constructor.setAccessible(true);
                return constructor.newInstance(parts);
            }
        }
        throw new NoSuchMethodException(method.getReturnType().getName());
    }
}
