package io.millrace.simulation;

import io.millrace.simulation.runtime.Timeline;
import java.util.Random;

/**
 * The parameters of a run, which its seed determines.
 *
 * @param partitions partitions of the topic without transactions
 * @param jobs number of exactly-once jobs
 * @param isDurableOnDisk {@code durability=disk}, otherwise {@code durability=memory}
 * @param faultsNanos how long faults are injected
 * @param pauseNanos approximate pause of a producer between two batches
 */
record SimulationPlan(
        int brokers, int partitions, int jobs, boolean isDurableOnDisk, long faultsNanos, long pauseNanos) {
    static final int REPLICATION_FACTOR = 3;
    static final int MIN_IN_SYNC_REPLICAS = 2;

    static SimulationPlan random(Random random) {
        int brokers = 3 + random.nextInt(3);
        boolean isDurableOnDisk = random.nextInt(4) > 0;
        int jobs = random.nextInt(3);
        if (random.nextInt(8) == 0) {
            // High load: followers always fetch more than they have flushed.
            return new SimulationPlan(brokers, 1, jobs, isDurableOnDisk, 3 * Timeline.SECONDS, 4 * Timeline.MILLIS);
        }
        long faultsNanos = (3 + random.nextInt(7)) * Timeline.SECONDS;
        int partitions = 1 + random.nextInt(3);
        return new SimulationPlan(brokers, partitions, jobs, isDurableOnDisk, faultsNanos, 150 * Timeline.MILLIS);
    }
}
