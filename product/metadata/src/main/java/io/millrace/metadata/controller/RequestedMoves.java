package io.millrace.metadata.controller;

import static io.millrace.metadata.PartitionChangeBuilder.without;
import static io.millrace.metadata.command.MoveRequestCommands.partition;

import io.millrace.metadata.BrokerRegistration;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.MetadataCommand;
import io.millrace.metadata.MetadataCommand.AdvanceMoves;
import io.millrace.metadata.MetadataCommand.EndMoves;
import io.millrace.metadata.PartitionImage;
import io.millrace.metadata.command.MoveRequestCommands;
import io.millrace.metadata.move.MovePlan.Step;
import io.millrace.metadata.move.MoveRequest;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides when the steps of a {@link MoveRequest} start, and when it ends. Steps that need an absent broker wait for its restart, and are
 * then given up. Times are nanoseconds of a monotonic clock. Not thread-safe.
 */
final class RequestedMoves {
    private Set<Integer> activeBrokers = Set.of();
    private long brokersChanged;

    /** Called when this broker has become the controller. */
    void reset(long now) {
        brokersChanged = now;
    }

    List<MetadataCommand> next(ClusterImage image, long now) {
        Set<Integer> before = activeBrokers;
        activeBrokers = image.brokers().values().stream()
                .filter(BrokerRegistration::active)
                .map(BrokerRegistration::id)
                .collect(Collectors.toSet());
        if (!activeBrokers.equals(before)) {
            brokersChanged = now;
        }
        boolean awaitsRestart = now - brokersChanged < MoveScheduler.TARGET_TIMEOUT_NANOS;
        return image.moves().runningRequests().stream()
                .flatMap(request -> next(image, request, awaitsRestart))
                .toList();
    }

    private Stream<MetadataCommand> next(ClusterImage image, MoveRequest request, boolean awaitsRestart) {
        List<Step> steps = request.plan().steps();
        long busy = MoveRequestCommands.activeSteps(image, request).stream()
                .flatMap(step -> partition(image, step).stream())
                .filter(now -> awaitsRestart || now.hasReplacementsInSync() || ReplicaLayout.isCopying(image, now))
                .count();
        if (request.started() == steps.size() && busy == 0) {
            return Stream.concat(
                    request.plan().parts().stream().map(MoveRequestCommands::electPreferredLeaders),
                    Stream.of(new EndMoves(request.id(), false)));
        }
        int starting = (int) steps.subList(request.started(), steps.size()).stream()
                .limit(Math.max(0, request.plan().atOnce() - busy))
                .takeWhile(step -> !awaitsRestart || hasItsBrokers(image, step))
                .count();
        return starting == 0 ? Stream.of() : Stream.of(new AdvanceMoves(request.id(), request.started() + starting));
    }

    private boolean hasItsBrokers(ClusterImage image, Step step) {
        return activeBrokers.containsAll(without(step.to(), step.from()))
                && partition(image, step).stream().allMatch(PartitionImage::hasLeader);
    }
}
