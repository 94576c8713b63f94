package io.millrace.console.cluster;

import io.millrace.console.view.ConsoleException;
import io.millrace.console.view.ConsoleView;
import io.millrace.console.view.JsonObject;
import io.millrace.metadata.PartitionImage;
import io.millrace.metadata.balance.ReplicaMove;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignablePartition;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignableTopic;
import org.apache.kafka.common.message.AlterPartitionReassignmentsResponseData;
import org.apache.kafka.common.message.ElectLeadersRequestData;
import org.apache.kafka.common.message.ElectLeadersResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * Starts the moves of a plan a few at a time, because copies compete with clients for disk and network. If this broker stops, the
 * cluster finishes the active moves and the rest of the plan is lost. Safe for any thread.
 */
public final class MoveQueue {
    private static final int AT_ONCE = 10;
    private static final long POLL_MS = 500;
    /** Enough to outlast the election of a controller. */
    private static final int ATTEMPTS_MAX = 30;

    private final ScheduledExecutorService timer;
    private final Queue<ReplicaMove> waiting = new ArrayDeque<>();
    private final Set<TopicPartition> active = new HashSet<>();
    private @Nullable Future<?> polling;
    private @Nullable String failure;
    private int total;
    private int failedAttempts;

    public MoveQueue(ScheduledExecutorService timer) {
        this.timer = timer;
    }

    /**
     * @param view of the user in whose name the moves start
     * @param thenElect whether the plan ends with an election of all preferred leaders
     */
    synchronized void start(ConsoleView view, List<ReplicaMove> moves, boolean thenElect) throws ConsoleException {
        if (polling != null) {
            throw new ConsoleException("Another plan is running. Wait for it, or cancel its moves");
        }
        waiting.addAll(moves);
        total = moves.size();
        failure = null;
        failedAttempts = 0;
        polling = timer.scheduleWithFixedDelay(() -> advance(view, thenElect), 0, POLL_MS, TimeUnit.MILLISECONDS);
    }

    private synchronized void advance(ConsoleView view, boolean thenElect) {
        try {
            active.removeIf(id ->
                    partition(view, id).filter(PartitionImage::isReassigning).isEmpty());
            while (active.size() < AT_ONCE && !waiting.isEmpty()) {
                startMove(view, waiting.element());
                waiting.remove();
                failedAttempts = 0;
            }
            if (active.isEmpty()) {
                if (thenElect) {
                    electPreferredLeaders(view);
                }
                stop();
            }
        } catch (ConsoleException | IOException | RuntimeException e) {
            if (++failedAttempts == ATTEMPTS_MAX) {
                failure = e.getMessage();
                stop();
            }
        }
    }

    private static Optional<PartitionImage> partition(ConsoleView view, TopicPartition id) {
        return ConsoleView.partition(view.placement().get(id.topic()), id.partition());
    }

    /** A partition whose preferred leader is not in sync keeps its leader. */
    private static void electPreferredLeaders(ConsoleView view) throws ConsoleException, IOException {
        var response = view.send(
                (short) 2, new ElectLeadersRequestData().setTopicPartitions(null), new ElectLeadersResponseData());
        ConsoleException.requireNoError(
                response.errorCode(), Errors.forCode(response.errorCode()).message());
    }

    /** Skips the partitions of deleted topics. */
    private void startMove(ConsoleView view, ReplicaMove move) throws ConsoleException, IOException {
        TopicPartition id =
                new TopicPartition(move.partition().topic(), move.partition().partition());
        Optional<PartitionImage> now = partition(view, id);
        if (now.isPresent()) {
            if (!now.get().targetReplicas().equals(move.replicas())
                    && !now.get().replicas().equals(move.partition().replicas())) {
                throw new ConsoleException("The replicas of " + id + " have changed since the plan was made");
            }
            reassign(view, id, move.replicas());
            active.add(id);
        }
    }

    /** Forgets the plan. Its active moves continue. */
    synchronized void stop() {
        waiting.clear();
        active.clear();
        total = 0;
        if (polling != null) {
            polling.cancel(false);
            polling = null;
        }
    }

    synchronized JsonObject progress() {
        return new JsonObject()
                .put("planned", total)
                .put("done", total - waiting.size() - active.size())
                .put("failure", failure);
    }

    /** @param replicas null cancels the active move */
    static void reassign(ConsoleView view, TopicPartition id, @Nullable List<Integer> replicas)
            throws ConsoleException, IOException {
        var topic = new ReassignableTopic()
                .setName(id.topic())
                .setPartitions(List.of(new ReassignablePartition()
                        .setPartitionIndex(id.partition())
                        .setReplicas(replicas)));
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
}
