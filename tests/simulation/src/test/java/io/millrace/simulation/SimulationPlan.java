package io.millrace.simulation;

import io.millrace.simulation.cluster.PlantedBug;
import io.millrace.simulation.cluster.WorkloadTopics;
import io.millrace.simulation.files.FileCase;
import io.millrace.simulation.files.FileKind;
import io.millrace.simulation.runtime.Timeline;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import java.util.Set;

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
        int brokers,
        int partitions,
        int jobs,
        boolean isDurableOnDisk,
        long faultsNanos,
        long pauseNanos,
        Set<Extra> extras) {
    static final int REPLICATION_FACTOR = 3;
    static final int MIN_IN_SYNC_REPLICAS = 2;
    static final long FIRST_SHARE_GROUP_SEED = 1_000_000;
    static final long FIRST_REDRIVE_SEED = 2_000_000;
    static final long FIRST_SINGLE_REPLICA_SEED = -2_000_000;
    static final long FIRST_TRANSPORT_SEED = -4_000_000;
    static final long FIRST_RACK_READER_SEED = -6_000_000;

    /** The parts that only some runs have. */
    enum Extra {
        TIERED_STORAGE,
        RETENTION,
        DAMAGED_BATCHES,
        FILE_FAULTS,
        SHARE_GROUP,
        /** The share group has a back-off, a delay or key order. */
        WAITING_RECORDS,
        /** The share group gets its dead letters back. */
        REDRIVES,
        /** The topic without transactions has one replica, so only the recovery of its logs knows its producers. */
        SINGLE_REPLICA,

        /** The brokers are in three racks, and the topics of clients replicate through a bucket. */
        BUCKET_TRANSPORT,

        /** The brokers are in three racks, and consumers read in each of them. */
        RACK_READERS
    }

    static SimulationPlan random(Random random, Set<Extra> extras) {
        int brokers = 3 + random.nextInt(3);
        // At durability=memory, a power failure beside a faulty file would hit two copies of a record.
        boolean isDurableOnDisk =
                random.nextInt(4) > 0 || extras.contains(Extra.FILE_FAULTS) || extras.contains(Extra.SINGLE_REPLICA);
        int jobs = random.nextInt(3);
        if (random.nextInt(8) == 0) {
            // High load: followers always fetch more than they have flushed.
            return new SimulationPlan(
                    brokers, 1, jobs, isDurableOnDisk, 3 * Timeline.SECONDS, 4 * Timeline.MILLIS, extras);
        }
        long faultsNanos = (3 + random.nextInt(7)) * Timeline.SECONDS;
        int partitions = 1 + random.nextInt(3);
        return new SimulationPlan(
                brokers, partitions, jobs, isDurableOnDisk, faultsNanos, 150 * Timeline.MILLIS, extras);
    }

    static Set<Extra> extrasOf(long seed, PlantedBug bug) {
        if (bug.needsRackReaders()) {
            return Set.of(Extra.RACK_READERS);
        }
        if (bug != PlantedBug.NONE) {
            return bug.needsShareGroup() ? Set.of(Extra.SHARE_GROUP) : Set.of();
        }
        if (seed < FIRST_TRANSPORT_SEED) {
            Extra further = List.of(Extra.BUCKET_TRANSPORT, Extra.SHARE_GROUP, Extra.RACK_READERS)
                    .get(Math.floorMod(seed, 3));
            return EnumSet.of(Extra.RACK_READERS, further);
        }
        if (seed < FIRST_SINGLE_REPLICA_SEED) {
            Extra further = List.of(Extra.RETENTION, Extra.DAMAGED_BATCHES, Extra.SHARE_GROUP, Extra.TIERED_STORAGE)
                    .get(Math.floorMod(seed, 4));
            return EnumSet.of(Extra.BUCKET_TRANSPORT, further);
        }
        if (seed < 0) {
            return Set.of(Extra.SINGLE_REPLICA);
        }
        Set<Extra> extras = EnumSet.allOf(Extra.class);
        extras.removeIf(extra -> switch (extra) {
            case TIERED_STORAGE -> seed % 5 != 4;
            case RETENTION -> seed % 7 != 3;
            case DAMAGED_BATCHES -> seed % 2 != 1;
            case FILE_FAULTS -> seed % 4 != 2;
            case SHARE_GROUP -> seed < FIRST_SHARE_GROUP_SEED;
            case WAITING_RECORDS -> seed < FIRST_SHARE_GROUP_SEED || seed % 3 == 0;
            case REDRIVES -> seed < FIRST_REDRIVE_SEED;
            case SINGLE_REPLICA, BUCKET_TRANSPORT, RACK_READERS -> true;
        });
        return extras;
    }

    static SimulationPlan of(FileCase fileCase, Random random) {
        Set<Extra> extras = EnumSet.of(Extra.FILE_FAULTS);
        if (random.nextInt(5) == 0 || fileCase.kind() == FileKind.CACHED_BLOCK) {
            extras.add(Extra.TIERED_STORAGE);
        }
        boolean isDurableOnDisk = random.nextInt(4) > 0 || fileCase.kind() == FileKind.JOURNAL;
        return new SimulationPlan(
                REPLICATION_FACTOR, 2, 1, isDurableOnDisk, 2 * Timeline.SECONDS, 150 * Timeline.MILLIS, extras);
    }

    int replicas(String topic) {
        return has(Extra.SINGLE_REPLICA) && topic.equals(WorkloadTopics.PLAIN) ? 1 : REPLICATION_FACTOR;
    }

    int segmentBytes() {
        return has(Extra.FILE_FAULTS) ? 800 : 2_500;
    }

    boolean has(Extra extra) {
        return extras.contains(extra);
    }

    /** The part of the consumed records that clients delete. Uploads and faults of files need old segments. */
    double deletedShare() {
        if (has(Extra.FILE_FAULTS)) {
            return 0.2;
        }
        return has(Extra.TIERED_STORAGE) ? 0.5 : 1;
    }
}
