package io.millrace.restore;

import io.millrace.metadata.PartitionImage;
import io.millrace.remote.restore.SavedGroup;
import io.millrace.remote.restore.SavedPartition;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.errors.InterruptException;

/** Leads the partition leaders through the steps of one restore point, and collects their reports. Used by one thread. */
final class PointSteps {
    private static final long STEP_MS_MAX = 25_000;

    private final Leaders leaders;
    private final long number;
    private final boolean acceptsOmissions;
    /** The partitions of each broker that has not failed. */
    private final Map<Integer, Map<TopicIdPartition, Integer>> epochsByBroker = new HashMap<>();

    private final Map<TopicIdPartition, PartitionImage> partitions;
    private final Map<TopicIdPartition, String> problems = new HashMap<>();

    /** Sends a request to a broker, which may be this one. */
    interface Leaders {
        CompletableFuture<PointReport> send(int brokerId, PointRequest request);
    }

    /** @param acceptsOmissions false to throw a KafkaException at the first problem */
    PointSteps(
            Leaders leaders, long number, Map<TopicIdPartition, PartitionImage> partitions, boolean acceptsOmissions) {
        this.leaders = leaders;
        this.number = number;
        this.partitions = partitions;
        this.acceptsOmissions = acceptsOmissions;
        partitions.forEach((id, partition) -> {
            if (partition.hasLeader()) {
                epochsByBroker
                        .computeIfAbsent(partition.leader(), _ -> new HashMap<>())
                        .put(id, partition.leaderEpoch());
            } else {
                problems.put(id, "it has no leader");
            }
        });
    }

    /** Fixes the offsets of groups and the ends of partitions, while no transaction commits. */
    void cut(Map<TopicIdPartition, SavedPartition> previous, Set<String> sparsePacks) {
        requireNoProblem();
        run(
                STEP_MS_MAX,
                epochs -> new PointRequest(
                        PointRequest.Step.PREPARE,
                        number,
                        epochs,
                        epochs.keySet().stream()
                                .flatMap(id -> Stream.ofNullable(previous.get(id)))
                                .toList(),
                        sparsePacks));
        Set<Integer> brokers = Set.copyOf(epochsByBroker.keySet());
        PointRequest release = PointRequest.of(PointRequest.Step.RELEASE, number);
        try {
            for (var step :
                    List.of(PointRequest.Step.HOLD, PointRequest.Step.READ_GROUPS, PointRequest.Step.READ_ENDS)) {
                run(LocalPoint.HOLD_MS_MAX, _ -> PointRequest.of(step, number));
            }
        } catch (KafkaException e) {
            brokers.forEach(broker -> {
                var _ = leaders.send(broker, release); // if it fails, the hold ends by its time limit
            });
            throw e;
        }
        run(STEP_MS_MAX, _ -> release);
    }

    /**
     * Checks that the brokers have spoken as leaders. A former one may have had an old state, and a new coordinator may not have held
     * its commits.
     *
     * @param afterCut from an image with all changes up to the end of the cut
     */
    void checkLeaders(Map<TopicIdPartition, PartitionImage> afterCut) {
        afterCut.forEach((id, partition) -> {
            PartitionImage before = partitions.get(id);
            if (before == null) {
                problems.put(id, "it was created during the point");
            } else if (before.leaderEpoch() != partition.leaderEpoch()) {
                problems.putIfAbsent(id, "its leader changed during the point");
            }
        });
        requireNoProblem();
    }

    /** Returns the sum of the final reports. */
    PointReport upload() {
        List<SavedPartition> saved = new ArrayList<>();
        List<SavedGroup> groups = new ArrayList<>();
        while (!epochsByBroker.isEmpty()) {
            run(STEP_MS_MAX, _ -> PointRequest.of(PointRequest.Step.UPLOAD, number))
                    .forEach((broker, report) -> {
                        if (report.done()) {
                            epochsByBroker.remove(broker);
                            saved.addAll(report.partitions());
                            groups.addAll(report.groups());
                        }
                    });
        }
        return new PointReport(true, problems, saved, groups);
    }

    private Map<Integer, PointReport> run(
            long limitMs, Function<Map<TopicIdPartition, Integer>, PointRequest> request) {
        Map<Integer, CompletableFuture<PointReport>> responses = new HashMap<>();
        epochsByBroker.forEach((broker, epochs) -> responses.put(broker, leaders.send(broker, request.apply(epochs))));
        Deadline deadline = Deadline.in(limitMs);
        Map<Integer, PointReport> reports = new HashMap<>();
        responses.forEach((broker, response) -> {
            try {
                PointReport report = deadline.await(response);
                report.problems().forEach(problems::putIfAbsent);
                reports.put(broker, report);
            } catch (InterruptException e) {
                throw e;
            } catch (KafkaException e) {
                Objects.requireNonNull(epochsByBroker.remove(broker))
                        .keySet()
                        .forEach(id -> problems.putIfAbsent(
                                id, "its leader, broker " + broker + ", has failed: " + e.getMessage()));
            }
        });
        requireNoProblem();
        return reports;
    }

    private void requireNoProblem() {
        if (!acceptsOmissions && !problems.isEmpty()) {
            throw new KafkaException(describe(problems));
        }
    }

    /** Names one of the problems. */
    static String describe(Map<TopicIdPartition, String> problems) {
        var first = Collections.min(
                problems.entrySet(),
                Comparator.comparing(
                        problem -> problem.getKey().topicPartition().toString()));
        return first.getKey().topicPartition()
                + (problems.size() > 1 ? " (and " + (problems.size() - 1) + " more)" : "") + ": " + first.getValue();
    }
}
