package io.millrace.metadata.balance;

import io.millrace.metadata.balance.Placement.Step;
import io.millrace.metadata.load.DiskSpace.FileSystem;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;

/** Moves replicas away from file systems that are filling up, the largest first, and only to other file systems. */
record DiskShedding(Placement placement) {
    /** Well below the level at which shedding starts. */
    private static final double END_USED = 0.8;
    /** A replica that is a smaller part of its file system is not worth a move. */
    private static final double MIN_PART = 1e-5;

    private List<FileSystem> filling(int broker) {
        return placement.space().of(placement.brokerIds().get(broker)).stream()
                .filter(FileSystem::isFilling)
                .toList();
    }

    void run() {
        for (int broker = 0; broker < placement.brokerIds().size(); broker++) {
            for (FileSystem fileSystem : filling(broker)) {
                shed(broker, fileSystem);
            }
        }
    }

    private void shed(int broker, FileSystem source) {
        List<Integer> largestFirst = IntStream.range(0, placement.partitionCount())
                .filter(partition -> placement.isMovable(partition)
                        && placement.role(partition, broker) != Role.NONE
                        && placement.fileSystems(partition, broker).contains(source)
                        && source.usedWith(placement.bytes(partition)) - source.usedWith(0) >= MIN_PART)
                .boxed()
                .sorted(Comparator.comparingLong(placement::bytes).reversed())
                .toList();
        Metric replicas = placement.metric(Goal.TOPIC_REPLICAS);
        for (int partition : largestFirst) {
            if (source.usedWith(0) <= END_USED) {
                return;
            }
            placement.participants().stream()
                    .filter(target -> accepts(partition, broker, target))
                    .min(Comparator.<Integer>comparingLong(
                                    target -> replicas.amount(replicas.scopeOf(partition), target))
                            .thenComparingDouble(target -> usedWith(partition, target)))
                    .ifPresent(target -> placement.take(new Step(partition, broker, target, Goal.DISK)));
        }
    }

    /** The source's own file system is above the limit, so it is never a target. Neither is one whose size is unknown. */
    private boolean accepts(int partition, int from, int to) {
        return placement.role(partition, to) == Role.NONE
                && placement.rackGain(partition, from, to) >= 0
                && usedWith(partition, to) <= END_USED;
    }

    private double usedWith(int partition, int broker) {
        return placement.fileSystems(partition, broker).stream()
                .mapToDouble(fileSystem -> fileSystem.usedWith(placement.bytes(partition)))
                .max()
                .orElse(1);
    }

    /** Describes the fullest file system of a broker. */
    String describe(int broker) {
        int id = placement.brokerIds().get(broker);
        double used = placement.space().of(id).stream()
                .mapToDouble(fileSystem -> fileSystem.usedWith(0))
                .max()
                .orElse(0);
        return "a filling disk (" + Math.round(100 * used) + " % used on broker " + id + ')';
    }

    /** Describes the file systems that are filling up, unless all brokers share a single one. */
    List<String> remaining() {
        long fileSystems = placement.brokerIds().stream()
                .flatMap(id -> placement.space().of(id).stream())
                .distinct()
                .count();
        List<String> remaining = new ArrayList<>();
        for (int broker = 0; fileSystems > 1 && broker < placement.brokerIds().size(); broker++) {
            if (!filling(broker).isEmpty()) {
                remaining.add(describe(broker));
            }
        }
        return remaining;
    }
}
