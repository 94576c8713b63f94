package io.millrace.metadata.move;

import java.util.List;
import java.util.stream.Gatherers;

/**
 * The moves of a drain or a rebalance, in their order.
 *
 * @param broker the id of the drained broker, or {@link #REBALANCE}. The cluster runs one plan for each value
 * @param atOnce the number of partitions to copy at the same time
 * @param bytesPerSecond the limit for what each broker sends and fetches for the copies, or {@link #DEFAULT_RATE}
 */
public record MovePlan(int broker, int atOnce, long bytesPerSecond, List<Step> steps) {
    public static final int REBALANCE = -1;
    public static final int DEFAULT_AT_ONCE = 10;

    /** Stands for the rate of automatic moves. */
    public static final long DEFAULT_RATE = Long.MAX_VALUE;

    /** So many steps fit into one metadata command, and into one request on a small heap, even with the longest topic names. */
    public static final int MAX_STEPS = 2_500;

    public MovePlan {
        steps = List.copyOf(steps);
    }

    /**
     * @param from the replicas at the time of planning. The step is skipped if the partition has others
     * @param bytes to copy
     */
    public record Step(String topic, int partition, List<Integer> from, List<Integer> to, long bytes) {
        public Step {
            from = List.copyOf(from);
            to = List.copyOf(to);
        }
    }

    public MovePlan withSteps(List<Step> newSteps) {
        return new MovePlan(broker, atOnce, bytesPerSecond, newSteps);
    }

    /** Splits the plan into one or more parts of at most {@link #MAX_STEPS}. */
    public List<MovePlan> parts() {
        return steps.isEmpty()
                ? List.of(this)
                : steps.stream()
                        .gather(Gatherers.windowFixed(MAX_STEPS))
                        .map(this::withSteps)
                        .toList();
    }

    public static String describe(int broker) {
        return broker == REBALANCE ? "rebalance" : "drain of broker " + broker;
    }
}
