package io.millrace.console.cluster;

import io.millrace.api.admin.CancelMovesCall;
import io.millrace.api.admin.DescribeMovesCall;
import io.millrace.api.admin.MoveCall;
import io.millrace.api.report.ActivityQuery.Subject;
import io.millrace.api.report.ActivityRows.BalanceRow;
import io.millrace.console.view.Basis;
import io.millrace.console.view.ConfigEdit;
import io.millrace.console.view.ConsoleException;
import io.millrace.console.view.ConsoleRequest;
import io.millrace.console.view.ConsoleView;
import io.millrace.console.view.JsonObject;
import io.millrace.metadata.BrokerRegistration;
import io.millrace.metadata.PartitionImage;
import io.millrace.metadata.TopicImage;
import io.millrace.metadata.balance.BrokerDrain;
import io.millrace.metadata.balance.PlacedPartition;
import io.millrace.metadata.balance.ReplicaMove;
import io.millrace.metadata.balance.UsableBroker;
import io.millrace.metadata.config.keys.BrokerConfigs;
import io.millrace.metadata.move.MovePlan;
import io.millrace.metadata.move.MoveRequest.Progress;
import io.millrace.metadata.move.MoveRequest.State;
import io.millrace.protocol.operation.OperationType.Empty;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignablePartition;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignableTopic;
import org.apache.kafka.common.message.AlterPartitionReassignmentsResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/** Plans, starts and cancels moves of replicas, and lists the replicas that are not in sync. */
public record MovesPage(ConsoleView view) {
    public JsonObject list() {
        Map<TopicPartition, PartitionImage> behind = partitions(
                partition -> partition.inSync().size() < partition.replicas().size());
        ReplicaSizes sizes = behind.isEmpty() ? new ReplicaSizes(Map.of()) : ReplicaSizes.read(view);
        List<JsonObject> rows = new ArrayList<>();
        behind.forEach((id, partition) -> {
            for (int broker : partition.replicas()) {
                if (!partition.inSync().contains(broker)) {
                    rows.add(new JsonObject()
                            .put("topic", id.topic())
                            .put("partition", id.partition())
                            .put("broker", broker)
                            .put("moving", partition.reassignment().adding().contains(broker))
                            .put("copied", sizes.on(id, broker))
                            .put("bytes", sizes.largest(id)));
                }
            }
        });
        return progress()
                .put("active", partitions(PartitionImage::isReassigning).size())
                .put("replicas", JsonObject.of(rows));
    }

    private Map<Integer, Progress> plans() {
        return view.operations().call(DescribeMovesCall.TYPE, new Empty()).byBroker();
    }

    private JsonObject progress() {
        Map<Integer, Progress> byBroker = plans();
        List<Progress> plans = List.copyOf(byBroker.values());
        List<Progress> running = plans.stream().filter(Progress::isRunning).toList();
        Progress last = plans.isEmpty() ? Progress.NONE : plans.getLast();
        String failure = last.state() == State.ENDED && last.remaining() > 0
                ? last.remaining() + " of " + last.total()
                        + " moves were given up, because a client cancelled them, a broker was not running, or the replicas had changed"
                : null;
        return new JsonObject()
                .put("planned", running.stream().mapToInt(Progress::total).sum())
                .put("done", running.stream().mapToInt(Progress::done).sum())
                .put(basis(byBroker))
                .put("failure", failure);
    }

    /** A form that cancels one plan must not cancel the next one. */
    private static Basis basis(Map<Integer, Progress> plans) {
        Map<Integer, Integer> running = new TreeMap<>();
        plans.forEach((broker, plan) -> {
            if (plan.isRunning()) {
                running.put(broker, plan.total());
            }
        });
        return Basis.of("The plan of moves", running);
    }

    static Basis basis(ConsoleView view, BrokerRegistration broker) {
        return Basis.of("The cordon of broker " + broker.id(), view.cordonedLogDirs(broker.id()));
    }

    /** Sizes and traffic change all the time, so a previewed plan is based only on the brokers that can take replicas. */
    private Basis requireSameBrokers(ConsoleRequest request) throws ConsoleException {
        Basis basis = Basis.of("The set of brokers that take replicas", brokers());
        basis.requireUnchanged(request);
        return basis;
    }

    public JsonObject rebalance(ConsoleRequest request) throws ConsoleException, IOException {
        view.requireOnCluster(AclOperation.ALTER);

        Basis basis = requireSameBrokers(request);
        Map<ReplicaMove, String> reasons = new LinkedHashMap<>();
        List<String> remaining = new ArrayList<>();
        for (BalanceRow row : view.report(Subject.BALANCE, "", BalanceRow.class).rows()) {
            if (row.topic().isEmpty()) {
                remaining.add(row.reason());
            } else {
                PlacedPartition partition =
                        new PlacedPartition(row.topic(), row.partition(), row.before(), row.bytes());
                reasons.put(
                        new ReplicaMove(partition, row.after()), row.reason() + (row.pinned() ? "; it is pinned" : ""));
            }
        }
        long elections = reasons.keySet().stream().filter(MovesPage::isElection).count();
        return run(request, MovePlan.REBALANCE, List.copyOf(reasons.keySet()), reasons::get)
                .put(basis)
                .put("elections", elections)
                .put("remaining", remaining);
    }

    private static boolean isElection(ReplicaMove move) {
        return move.replicas().equals(move.partition().replicas());
    }

    public JsonObject drain(ConsoleRequest request) throws ConsoleException, IOException {
        view.requireOnCluster(AclOperation.ALTER);
        Basis basis = requireSameBrokers(request);
        BrokerRegistration broker = broker(request);
        if (brokers().stream().noneMatch(other -> other.acceptsReplicas() && other.brokerId() != broker.id())) {
            throw new ConsoleException(
                    "No other broker can take the replicas of broker " + broker.id() + ". Add a broker first");
        }
        boolean cordons = request.flag("apply") && !broker.fenced();
        String cordonedBefore = view.cordonedLogDirs(broker.id());
        if (cordons) {
            cordon(broker, Optional.of("*"));
        }
        BrokerDrain drain = BrokerDrain.of(broker.id(), brokers(), movable());
        List<ReplicaMove> moves = new ArrayList<>(drain.moves());
        if (request.flag("fewerReplicas")) {
            moves.addAll(drain.fewerReplicas(broker.id()));
        }
        int staying = partitions(partition -> partition.targetReplicas().contains(broker.id()))
                        .size()
                - moves.size();
        try {
            return run(request, broker.id(), moves, _ -> "drain").put(basis).put("staying", staying);
        } catch (ApiException refusal) {
            if (cordons) {
                cordon(broker, Optional.of(cordonedBefore).filter(directories -> !directories.isEmpty()));
            }
            throw refusal;
        }
    }

    public JsonObject uncordon(ConsoleRequest request) throws ConsoleException, IOException {
        BrokerRegistration broker = broker(request);
        if (request.find(Basis.FIELD).isPresent()) {
            basis(view, broker).requireUnchanged(request);
        }
        cordon(broker, Optional.empty());
        return new JsonObject();
    }

    public JsonObject cancel(ConsoleRequest request) throws ConsoleException, IOException {
        view.requireOnCluster(AclOperation.ALTER);
        Map<Integer, Progress> plans = plans();
        basis(plans).requireUnchanged(request);
        plans.forEach((broker, plan) -> {
            if (plan.isRunning()) {
                view.operations().call(CancelMovesCall.TYPE, new CancelMovesCall.Request(broker));
            }
        });
        for (TopicPartition id : partitions(PartitionImage::isReassigning).keySet()) {
            cancelReassignment(id);
        }
        return new JsonObject();
    }

    private void cancelReassignment(TopicPartition id) throws ConsoleException, IOException {
        var partition =
                new ReassignablePartition().setPartitionIndex(id.partition()).setReplicas(null);
        var topic = new ReassignableTopic().setName(id.topic()).setPartitions(List.of(partition));
        var response = view.send(
                (short) 0,
                new AlterPartitionReassignmentsRequestData().setTopics(List.of(topic)),
                new AlterPartitionReassignmentsResponseData());
        ConsoleException.requireNoError(response.errorCode(), response.errorMessage());
        var result = response.responses().getFirst().partitions().getFirst();
        if (result.errorCode() != Errors.NO_REASSIGNMENT_IN_PROGRESS.code()) {
            ConsoleException.requireNoError(result.errorCode(), result.errorMessage());
        }
    }

    private JsonObject run(
            ConsoleRequest request,
            int broker,
            List<ReplicaMove> moves,
            Function<ReplicaMove, @Nullable String> reason) {
        if (request.flag("apply")) {
            var steps = moves.stream().map(ReplicaMove::toStep).toList();
            MoveCall.send(
                    view.operations(), new MovePlan(broker, MovePlan.DEFAULT_AT_ONCE, MovePlan.DEFAULT_RATE, steps));
        }
        List<JsonObject> rows = moves.stream()
                .filter(move -> !isElection(move))
                .map(move -> new JsonObject()
                        .put(
                                "partition",
                                move.partition().topic() + "-"
                                        + move.partition().partition())
                        .put("before", move.partition().replicas())
                        .put("after", move.replicas())
                        .put("reason", reason.apply(move))
                        .put("bytes", move.bytes()))
                .toList();
        return JsonObject.of(rows)
                .put("bytes", moves.stream().mapToLong(ReplicaMove::bytes).sum());
    }

    private void cordon(BrokerRegistration broker, Optional<String> directories) throws ConsoleException, IOException {
        view.requireOnCluster(AclOperation.ALTER_CONFIGS);
        new ConfigEdit(
                        new ConfigResource(ConfigResource.Type.BROKER, Integer.toString(broker.id())),
                        BrokerConfigs.CORDONED_LOG_DIRS,
                        directories)
                .apply(view, broker.id());
    }

    private BrokerRegistration broker(ConsoleRequest request) throws ConsoleException {
        int id = request.intNumber("broker", -1);
        return view.brokers().stream()
                .filter(broker -> broker.id() == id)
                .findFirst()
                .orElseThrow(() -> new ConsoleException("There is no broker " + id));
    }

    private List<UsableBroker> brokers() {
        return view.brokers().stream()
                .map(broker -> new UsableBroker(
                        broker.id(), Optional.ofNullable(broker.rack()), broker.active() && !view.isCordoned(broker)))
                .toList();
    }

    /** Leaves out partitions without a leader: their moves would never finish. */
    private List<PlacedPartition> movable() {
        ReplicaSizes sizes = ReplicaSizes.read(view);
        List<PlacedPartition> placed = new ArrayList<>();
        partitions(partition -> partition.hasLeader() && !partition.isReassigning())
                .forEach((id, partition) -> placed.add(
                        new PlacedPartition(id.topic(), id.partition(), partition.replicas(), sizes.largest(id))));
        return placed;
    }

    private Map<TopicPartition, PartitionImage> partitions(Predicate<PartitionImage> filter) {
        Map<TopicPartition, PartitionImage> found =
                new TreeMap<>(Comparator.comparing(TopicPartition::topic).thenComparingInt(TopicPartition::partition));
        for (TopicImage topic : view.placement().values()) {
            for (TopicPartition id : ConsoleView.partitions(topic)) {
                PartitionImage partition = topic.partitions().get(id.partition());
                if (filter.test(partition)) {
                    found.put(id, partition);
                }
            }
        }
        return found;
    }
}
