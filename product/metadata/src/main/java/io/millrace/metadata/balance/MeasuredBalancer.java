package io.millrace.metadata.balance;

import io.millrace.metadata.balance.Placement.Step;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;

/**
 * Evens out bytes or traffic. Where one step would upset the numbers of replicas or leaders, a heavy partition changes places with a light one.
 *
 * <p>Measurements are noisy, so there are three margins. A broker gets attention only far from the average, and is then brought close to it. A
 * step has to narrow the gap between two brokers clearly, not just reverse it. And all steps for a broker are dropped if they gain little together.
 */
final class MeasuredBalancer {
    private static final double MAX_PART_OF_GAP = 2.0 / 3;
    /** Two partitions change places only if they differ by this part of their sum. */
    private static final double MIN_SWAP_GAIN = 0.1;
    /** Light partitions to try for a heavy one. */
    private static final int MAX_TRIED = 8;

    private static final int ANY_TOPIC = -1;
    private static final Comparator<Candidate> LIGHTEST_FIRST =
            Comparator.comparingLong(Candidate::amount).thenComparingInt(Candidate::partition);

    private final Placement placement;
    private final Metric metric;
    private final Metric topics;

    /** A possible step, with the amount that it transfers. */
    private record Candidate(int partition, long amount) {}

    /** Steps of the same kind in opposite directions leave the counts as they are. */
    private record Kind(int topic, Role giver) {}

    MeasuredBalancer(Placement placement, Metric metric) {
        this.placement = placement;
        this.metric = metric;
        topics = placement.metric(Goal.TOPIC_REPLICAS);
    }

    /** Changes of the leader come first, because they copy nothing. */
    void run() {
        if (metric.goal() == Goal.TRAFFIC) {
            run(Role.FOLLOWER);
        }
        run(Role.NONE);
    }

    /** @param taker the role of the broker that a step gives work to */
    private void run(Role taker) {
        int steps = -1;
        while (steps < placement.steps().size()) {
            steps = placement.steps().size();
            List<Integer> brokers = new ArrayList<>(placement.participants());
            brokers.sort(Comparator.comparingDouble(broker -> -Math.abs(deviation(broker))));
            for (int broker : brokers) {
                if (metric.isOutlier(0, broker)) {
                    correct(broker, taker);
                }
            }
        }
    }

    private double deviation(int broker) {
        return metric.amount(0, broker) - metric.average(0);
    }

    private void correct(int outlier, Role taker) {
        int stepsBefore = placement.steps().size();
        double before = deviation(outlier);
        List<Integer> partners = new ArrayList<>(placement.participants());
        // One large partition can put all other brokers far below the average. Small differences between them are
        // noise.
        partners.removeIf(partner -> Math.abs(before - deviation(partner)) <= 2 * metric.tolerance(0));
        partners.sort(Comparator.comparingDouble(broker -> Math.signum(before) * deviation(broker)));
        for (int partner : partners) {
            new Pair(before > 0 ? outlier : partner, before > 0 ? partner : outlier, outlier, taker).level();
        }
        if (Math.abs(before - deviation(outlier)) < metric.tolerance(0) / 2) {
            placement.undoFrom(stepsBefore);
        }
    }

    /** Moves load from one broker to another. One of them is the outlier. */
    private final class Pair {
        private final int high;
        private final int low;
        private final int outlier;
        private final Role taker;
        /** The steps from the low broker to the high one. */
        private final Map<Kind, NavigableSet<Candidate>> returns = new HashMap<>();

        Pair(int high, int low, int outlier, Role taker) {
            this.high = high;
            this.low = low;
            this.outlier = outlier;
            this.taker = taker;
        }

        /** The most that the next step may transfer; 0 if the pair is done. */
        private double limit() {
            double needed = outlier == high ? deviation(high) : -deviation(low);
            double gap = deviation(high) - deviation(low);
            double tolerance = metric.tolerance(0);
            return needed <= tolerance / 2 || gap <= tolerance
                    ? 0
                    : Math.min(MAX_PART_OF_GAP * gap, needed + tolerance);
        }

        void level() {
            if (limit() == 0) {
                return;
            }
            for (Candidate light : candidates(low, high)) {
                for (Kind kind : kinds(light, low)) {
                    returnsOf(kind).add(light);
                }
            }
            List<Candidate> heaviestFirst = candidates(high, low);
            heaviestFirst.sort(LIGHTEST_FIRST.reversed());
            for (Candidate heavy : heaviestFirst) {
                if (limit() == 0 || heavy.amount == 0) {
                    return;
                }
                if (placement.allows(heavy.partition, high, low)) {
                    move(heavy);
                }
            }
        }

        private List<Candidate> candidates(int from, int to) {
            List<Candidate> candidates = new ArrayList<>();
            for (int partition = 0; partition < placement.partitionCount(); partition++) {
                if (placement.role(partition, to) == taker && placement.allows(partition, from, to)) {
                    candidates.add(new Candidate(partition, placement.transfer(metric, partition, from, to)));
                }
            }
            return candidates;
        }

        /** Leaders are counted after bytes, so for bytes the role makes no difference. */
        private List<Kind> kinds(Candidate candidate, int giver) {
            Role role = metric.goal() == Goal.BYTES ? Role.FOLLOWER : placement.role(candidate.partition, giver);
            return List.of(new Kind(topics.scopeOf(candidate.partition), role), new Kind(ANY_TOPIC, role));
        }

        private void move(Candidate heavy) {
            Step step = new Step(heavy.partition, high, low, metric.goal());
            if (heavy.amount <= limit() && placement.isHarmless(step)) {
                placement.take(step);
                return;
            }
            for (Kind kind : kinds(heavy, high)) {
                for (Candidate light : lighter(heavy, kind)) {
                    List<Kind> kinds = kinds(light, low);
                    if (placement.takeBoth(step, new Step(light.partition, low, high, metric.goal()))) {
                        kinds.forEach(used -> returnsOf(used).remove(light));
                        return;
                    }
                }
            }
        }

        private NavigableSet<Candidate> returnsOf(Kind kind) {
            return returns.computeIfAbsent(kind, _ -> new TreeSet<>(LIGHTEST_FIRST));
        }

        private List<Candidate> lighter(Candidate heavy, Kind kind) {
            List<Candidate> lighter = new ArrayList<>();
            Candidate lightest = new Candidate(-1, (long) Math.ceil(heavy.amount - limit()));
            for (Candidate light : returnsOf(kind).tailSet(lightest)) {
                if (lighter.size() == MAX_TRIED
                        || heavy.amount - light.amount < MIN_SWAP_GAIN * (heavy.amount + light.amount)) {
                    break;
                }
                lighter.add(light);
            }
            return lighter;
        }
    }
}
