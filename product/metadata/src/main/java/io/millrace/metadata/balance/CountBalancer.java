package io.millrace.metadata.balance;

import io.millrace.metadata.balance.Placement.Step;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** Evens out the number of replicas, by copies, or the number of leaders, by changes of the leader alone, in one scope of a metric. */
final class CountBalancer {
    /** With thousands of partitions, comparing all of them for each step would take minutes. */
    private static final int MAX_COMPARED = 32;

    private final Placement placement;
    private final Metric metric;
    private final int scope;
    private final int[] partitions;
    private final boolean countsLeaders;
    /** The same count for all topics, which decides between equal brokers. */
    private final Metric overall;
    /** Decides between partitions, so that later goals need few steps. */
    private final Metric measured;

    private final List<Integer> brokers;
    /** By source and target: whether no step was found between them. */
    private final boolean[][] exhausted;

    private int cursor;

    CountBalancer(Placement placement, Metric metric, int scope) {
        this.placement = placement;
        this.metric = metric;
        this.scope = scope;
        partitions = metric.scopes().get(scope).partitions().stream()
                .mapToInt(Integer::intValue)
                .toArray();
        countsLeaders = metric.goal() == Goal.TOPIC_LEADERS || metric.goal() == Goal.LEADERS;
        overall = placement.metric(countsLeaders ? Goal.LEADERS : Goal.REPLICAS);
        measured = placement.metric(countsLeaders ? Goal.TRAFFIC : Goal.BYTES);
        brokers = new ArrayList<>(placement.participants());
        exhausted =
                new boolean[placement.brokerIds().size()][placement.brokerIds().size()];
    }

    void run() {
        boolean moved = true;
        while (moved && metric.isUneven(scope)) {
            brokers.sort(Comparator.<Integer>comparingLong(broker -> metric.amount(scope, broker))
                    .thenComparingLong(broker -> overall.amount(0, broker))
                    .thenComparingLong(broker -> measured.amount(0, broker)));
            moved = takeDirectStep() || (countsLeaders && takeChain());
        }
    }

    private boolean helps(int from, int to) {
        return from != to && metric.harm(scope, from, to, 1) < 0;
    }

    private boolean takeDirectStep() {
        for (int from : brokers.reversed()) {
            for (int to : brokers) {
                if (!exhausted[from][to] && helps(from, to)) {
                    Optional<Step> step = bestStep(from, to);
                    if (step.isPresent()) {
                        placement.take(step.get());
                        return true;
                    }
                    exhausted[from][to] = true;
                }
            }
        }
        return false;
    }

    /** Continues after the partitions that the last call has compared. */
    private Optional<Step> bestStep(int from, int to) {
        double wanted = (double) Math.max(0, measured.amount(0, from) - measured.amount(0, to))
                / Math.max(2, overall.amount(0, from) - overall.amount(0, to));
        List<Step> candidates = new ArrayList<>();
        for (int i = 0; i < partitions.length && candidates.size() < MAX_COMPARED; i++) {
            cursor = (cursor + 1) % partitions.length;
            if (isPossible(partitions[cursor], from, to)) {
                candidates.add(new Step(partitions[cursor], from, to, metric.goal()));
            }
        }
        return candidates.stream()
                .min(Comparator.comparingInt(this::addedCopies)
                        .thenComparingDouble(
                                step -> Math.abs(placement.transfer(measured, step.partition(), from, to) - wanted)));
    }

    /** A step can also redirect or take back a copy that the plan has already. */
    private int addedCopies(Step step) {
        return Boolean.compare(
                placement.hadReplica(step.partition(), step.from()), placement.hadReplica(step.partition(), step.to()));
    }

    private boolean isPossible(int partition, int from, int to) {
        return placement.role(partition, to) == (countsLeaders ? Role.FOLLOWER : Role.NONE)
                && placement.allows(partition, from, to)
                && placement.isHarmless(new Step(partition, from, to, metric.goal()));
    }

    /** Passes leadership on over other brokers, when the broker with too few leaders follows no partition of the one with too many. */
    private boolean takeChain() {
        Map<Integer, Map<Integer, Step>> edges = new HashMap<>();
        for (int partition : partitions) {
            int from = placement.leader(partition);
            Map<Integer, Step> targets = edges.computeIfAbsent(from, _ -> new LinkedHashMap<>());
            for (int to : brokers) {
                if (!targets.containsKey(to) && isPossible(partition, from, to)) {
                    targets.put(to, new Step(partition, from, to, metric.goal()));
                }
            }
        }
        for (int from : brokers.reversed()) {
            Deque<Step> chain = shortestChain(from, edges);
            if (!chain.isEmpty()) {
                chain.forEach(placement::take);
                return true;
            }
        }
        return false;
    }

    private Deque<Step> shortestChain(int start, Map<Integer, Map<Integer, Step>> edges) {
        Map<Integer, Step> reachedBy = new HashMap<>();
        Deque<Integer> open = new ArrayDeque<>(List.of(start));
        Deque<Step> chain = new ArrayDeque<>();
        while (!open.isEmpty()) {
            int broker = open.remove();
            if (helps(start, broker)) {
                for (int at = broker; at != start; at = chain.getFirst().from()) {
                    chain.addFirst(Objects.requireNonNull(reachedBy.get(at)));
                }
                break;
            }
            for (Step step : edges.getOrDefault(broker, Map.of()).values()) {
                if (step.to() != start && reachedBy.putIfAbsent(step.to(), step) == null) {
                    open.add(step.to());
                }
            }
        }
        return chain;
    }
}
