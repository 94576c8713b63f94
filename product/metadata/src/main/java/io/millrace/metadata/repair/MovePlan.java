package io.millrace.metadata.repair;

import java.util.List;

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

    /** So many steps fit into one metadata command. */
    public static final int MAX_STEPS = 10_000;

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

    public static String describe(int broker) {
        return broker == REBALANCE ? "rebalance" : "drain of broker " + broker;
    }
}
