package io.millrace.metadata.command;

import static io.millrace.metadata.PartitionChangeBuilder.without;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.MetadataCommand.AdvanceMoves;
import io.millrace.metadata.MetadataCommand.ElectLeaders;
import io.millrace.metadata.MetadataCommand.EndMoves;
import io.millrace.metadata.MetadataCommand.MoveReplicas;
import io.millrace.metadata.MetadataCommand.PartitionMove;
import io.millrace.metadata.MetadataCommand.TopicPartitions;
import io.millrace.metadata.MetadataLog.Applied;
import io.millrace.metadata.PartitionImage;
import io.millrace.metadata.RefusedCommandException;
import io.millrace.metadata.TopicImage;
import io.millrace.metadata.config.CordonedLogDirs;
import io.millrace.metadata.move.MoveImage.AutomaticMove;
import io.millrace.metadata.move.MoveKind;
import io.millrace.metadata.move.MovePlan;
import io.millrace.metadata.move.MovePlan.Step;
import io.millrace.metadata.move.MoveRequest;
import io.millrace.metadata.move.MoveRequest.Progress;
import io.millrace.metadata.move.MoveRequest.State;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;

/** Stores the plans of drains and rebalances, and starts their steps as automatic moves. The partitions show the state of each step. */
public final class MoveRequestCommands {
    private MoveRequestCommands() {}

    static Applied request(ClusterImage image, MovePlan plan, boolean appends) {
        requireValid(image, plan);
        MoveRequest replaced = image.moves().requests().get(plan.broker());
        List<Step> kept = replaced == null ? List.of() : activeSteps(image, replaced);
        int started = kept.size();
        if (appends) {
            if (replaced == null || progress(image, replaced).state() == State.CANCELLED) {
                throw new RefusedCommandException(
                        Errors.NO_REASSIGNMENT_IN_PROGRESS, "Somebody has cancelled the moves");
            }
            kept = replaced.plan().steps();
            started = replaced.started();
        }
        Map<TopicPartition, Step> steps = new LinkedHashMap<>();
        Stream.concat(
                        kept.stream(),
                        plan.steps().stream()
                                .filter(step -> partition(image, step).isPresent()))
                .forEach(step -> steps.putIfAbsent(new TopicPartition(step.topic(), step.partition()), step));
        Optional<Progress> result = steps.isEmpty() ? Optional.of(Progress.NONE) : Optional.empty();
        MovePlan merged = plan.withSteps(List.copyOf(steps.values()));
        return with(image, new MoveRequest(image.version() + 1, merged, started, result))
                .done();
    }

    private static void requireValid(ClusterImage image, MovePlan plan) {
        if (plan.broker() != MovePlan.REBALANCE && !image.brokers().containsKey(plan.broker())) {
            throw new RefusedCommandException(Errors.BROKER_ID_NOT_REGISTERED, "There is no broker " + plan.broker());
        }
        if (plan.atOnce() < 1 || plan.bytesPerSecond() < 1) {
            throw new RefusedCommandException(
                    Errors.INVALID_REQUEST,
                    "Cannot move " + plan.atOnce() + " partitions at once at " + plan.bytesPerSecond()
                            + " bytes per second. Both must be at least 1");
        }
        if (plan.steps().size() > MovePlan.MAX_STEPS) {
            throw new RefusedCommandException(
                    Errors.INVALID_REQUEST,
                    "The plan has " + plan.steps().size() + " moves, but the limit is " + MovePlan.MAX_STEPS
                            + ". Send it in parts");
        }
    }

    static Applied advance(ClusterImage image, AdvanceMoves command) {
        MoveRequest request = running(image, command.requestId());
        MovePlan plan = request.plan();
        int until = Math.clamp(command.until(), request.started(), plan.steps().size());
        return AutomaticMoveCommands.move(
                with(image, new MoveRequest(request.id(), plan, until, Optional.empty())),
                start(image, MoveKind.REQUESTED, plan.withSteps(plan.steps().subList(request.started(), until))));
    }

    /** Returns the command that starts all steps whose partitions are as planned, and whose new brokers are not being drained. */
    public static MoveReplicas start(ClusterImage image, MoveKind kind, MovePlan plan) {
        List<PartitionMove> moves = plan.steps().stream()
                .filter(step -> partition(image, step)
                        .filter(now -> now.hasLeader() && has(now, step.from()))
                        .isPresent())
                .filter(step -> without(step.to(), step.from()).stream()
                        .noneMatch(id -> CordonedLogDirs.areWildcard(image, id)))
                .map(step -> move(image, step, step.to()))
                .toList();
        return new MoveReplicas(kind, "moving replicas for the " + MovePlan.describe(plan.broker()), moves);
    }

    /** Kafka's tools know no plans, and end a drain only by removing the cordon. */
    static void cancelUncordonedDrains(ClusterImage before, ImageBuilder next) {
        for (MoveRequest request : before.moves().runningRequests()) {
            int broker = request.plan().broker();
            if (CordonedLogDirs.areWildcard(before, broker) && !CordonedLogDirs.areWildcard(next.image(), broker)) {
                end(next, new EndMoves(request.id(), true));
            }
        }
    }

    static Applied end(ImageBuilder next, EndMoves command) {
        ClusterImage image = next.image();
        MoveRequest request = running(image, command.requestId());
        MovePlan plan = request.plan();
        Progress result = count(image, request, command.cancelled() ? State.CANCELLED : State.ENDED);
        List<PartitionMove> back = activeSteps(image, request).stream()
                .map(step -> move(image, step, step.from()))
                .toList();
        return AutomaticMoveCommands.move(
                next.moves(all -> all.withRequest(
                        new MoveRequest(request.id(), plan.withSteps(List.of()), 0, Optional.of(result)))),
                new MoveReplicas(
                        MoveKind.REQUESTED, "stopping the copies of the " + MovePlan.describe(plan.broker()), back));
    }

    public static ElectLeaders electPreferredLeaders(MovePlan plan) {
        return new ElectLeaders(
                false,
                plan.steps().stream()
                        .map(step -> new TopicPartitions(step.topic(), List.of(step.partition())))
                        .toList());
    }

    public static Progress progress(ClusterImage image, MoveRequest request) {
        return request.result().orElseGet(() -> count(image, request, State.RUNNING));
    }

    /** The steps of deleted topics count as done. */
    private static Progress count(ClusterImage image, MoveRequest request, State state) {
        List<Step> done = request.startedSteps().stream()
                .filter(step -> partition(image, step).stream().allMatch(now -> has(now, step.to())))
                .toList();
        long bytes = done.stream().mapToLong(Step::bytes).sum();
        return new Progress(state, request.plan().steps().size(), done.size(), bytes);
    }

    /** The steps whose moves are in progress, unless a repair or a user has changed them. */
    public static List<Step> activeSteps(ClusterImage image, MoveRequest request) {
        return request.startedSteps().stream()
                .filter(step -> image.topic(step.topic())
                        .flatMap(topic -> image.moves().move(topic.id(), step.partition()))
                        .equals(Optional.of(new AutomaticMove(MoveKind.REQUESTED, step.from()))))
                .filter(step ->
                        partition(image, step).orElseThrow().targetReplicas().equals(step.to()))
                .toList();
    }

    public static Optional<PartitionImage> partition(ClusterImage image, Step step) {
        return image.topic(step.topic())
                .map(TopicImage::partitions)
                .filter(all -> step.partition() >= 0 && step.partition() < all.size())
                .map(all -> all.get(step.partition()));
    }

    private static boolean has(PartitionImage partition, List<Integer> replicas) {
        return !partition.isReassigning() && partition.replicas().equals(replicas);
    }

    private static PartitionMove move(ClusterImage image, Step step, List<Integer> replicas) {
        TopicImage topic = image.topic(step.topic()).orElseThrow();
        int epoch = topic.partitions().get(step.partition()).partitionEpoch();
        return new PartitionMove(topic.id(), step.partition(), epoch, replicas);
    }

    private static ImageBuilder with(ClusterImage image, MoveRequest request) {
        return ImageBuilder.of(image).moves(all -> all.withRequest(request));
    }

    private static MoveRequest running(ClusterImage image, long id) {
        return image.moves().runningRequests().stream()
                .filter(request -> request.id() == id)
                .findAny()
                .orElseThrow(() -> new RefusedCommandException(
                        Errors.NO_REASSIGNMENT_IN_PROGRESS, "The plan has just ended, or another one has replaced it"));
    }
}
