package io.millrace.metadata.balance;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;

/**
 * One quantity that brokers should share evenly, such as bytes or leaders. It is added up by scope, which is a topic or the whole cluster. Around
 * the average of a scope lies a band of amounts that count as even. Brokers and partitions are indexes of {@link Placement}. Not thread-safe.
 */
final class Metric {
    /** Counts may differ from the average by a twentieth, so small ones must be as even as possible. */
    private static final int COUNT_TOLERANCE_DIVISOR = 20;

    private static final double MEASURED_TOLERANCE = 0.1;
    private static final double KIB = 1 << 10;
    private static final double MIB = 1 << 20;
    private static final double GIB = 1 << 30;

    private final Goal goal;
    private final List<Scope> scopes;
    private final int[] participants;
    private final boolean[] participates;
    private final int[] scopeOf;
    /** By role and partition. */
    private final long[][] weights;
    /** By scope and broker. */
    private final long[][] amounts;
    /** By scope, the sum of the participants' amounts. */
    private final long[] totals;

    /** @param name what is counted, such as "leaders of topic orders" */
    record Scope(String name, List<Integer> partitions) {}

    /** @param participants the brokers that share the quantity */
    Metric(
            Goal goal,
            List<Scope> scopes,
            List<MeasuredPartition> partitions,
            int brokerCount,
            int[] participants,
            Weights weights) {
        this.goal = goal;
        this.scopes = scopes;
        this.participants = participants;
        participates = new boolean[brokerCount];
        Arrays.stream(participants).forEach(broker -> participates[broker] = true);
        scopeOf = new int[partitions.size()];
        this.weights = new long[Role.values().length][partitions.size()];
        for (int scope = 0; scope < scopes.size(); scope++) {
            for (int partition : scopes.get(scope).partitions()) {
                scopeOf[partition] = scope;
                this.weights[Role.FOLLOWER.rank()][partition] = weights.follower.applyAsLong(partitions.get(partition));
                this.weights[Role.LEADER.rank()][partition] = weights.leader.applyAsLong(partitions.get(partition));
            }
        }
        amounts = new long[scopes.size()][brokerCount];
        totals = new long[scopes.size()];
    }

    /** What a replica adds to its broker's amount. */
    record Weights(ToLongFunction<MeasuredPartition> follower, ToLongFunction<MeasuredPartition> leader) {}

    Goal goal() {
        return goal;
    }

    List<Scope> scopes() {
        return scopes;
    }

    int scopeOf(int partition) {
        return scopeOf[partition];
    }

    long weight(int partition, Role role) {
        return weights[role.rank()][partition];
    }

    long amount(int scope, int broker) {
        return amounts[scope][broker];
    }

    void add(int partition, int broker, long amount) {
        amounts[scopeOf[partition]][broker] += amount;
        totals[scopeOf[partition]] += participates[broker] ? amount : 0;
    }

    double average(int scope) {
        return (double) totals[scope] / Math.max(1, participants.length);
    }

    private boolean isMeasured() {
        return goal == Goal.BYTES || goal == Goal.TRAFFIC;
    }

    /** Half the width of the band. For measured quantities it has a constant part, because small differences are not worth a move. */
    double tolerance(int scope) {
        return switch (goal) {
            case BYTES -> MEASURED_TOLERANCE * average(scope) + 16 * MIB;
            case TRAFFIC -> MEASURED_TOLERANCE * average(scope) + 256 * KIB;
            default -> Math.floor(average(scope) / COUNT_TOLERANCE_DIVISOR);
        };
    }

    /** The squared distance of an amount from the band. */
    private double cost(int scope, long amount) {
        double average = average(scope);
        double distance = Math.max(amount - Math.ceil(average), Math.floor(average) - amount) - tolerance(scope);
        return distance > 0 ? distance * distance : 0;
    }

    /** How much more uneven the scope becomes if an amount goes from one broker to another; negative if it becomes more even. */
    double harm(int scope, int from, int to, long amount) {
        long source = amounts[scope][from];
        long target = amounts[scope][to];
        return amount == 0
                ? 0
                : (cost(scope, source - amount) - cost(scope, source))
                        + (cost(scope, target + amount) - cost(scope, target));
    }

    /** Whether a broker's amount calls for moves. A measured one has to be well outside the band, so that noise does not count. */
    boolean isOutlier(int scope, int broker) {
        return isMeasured()
                ? Math.abs(amounts[scope][broker] - average(scope)) > 2 * tolerance(scope)
                : cost(scope, amounts[scope][broker]) > 0;
    }

    boolean isUneven(int scope) {
        for (int broker : participants) {
            if (isOutlier(scope, broker)) {
                return true;
            }
        }
        return false;
    }

    /** @param brokerIds by index */
    String describe(int scope, List<Integer> brokerIds) {
        long[] ofScope = amounts[scope];
        int most = IntStream.of(participants)
                .reduce((a, b) -> ofScope[b] > ofScope[a] ? b : a)
                .orElseThrow();
        int least = IntStream.of(participants)
                .reduce((a, b) -> ofScope[b] < ofScope[a] ? b : a)
                .orElseThrow();
        return "uneven " + scopes.get(scope).name() + " (" + format(ofScope[most]) + " on broker " + brokerIds.get(most)
                + ", " + format(ofScope[least]) + " on broker " + brokerIds.get(least) + ')';
    }

    private String format(long amount) {
        if (!isMeasured()) {
            return Long.toString(amount);
        }
        boolean isLarge = amount >= GIB;
        return String.format(Locale.ROOT, "%.1f", amount / (isLarge ? GIB : MIB))
                + (isLarge ? " GiB" : " MiB")
                + (goal == Goal.TRAFFIC ? "/s" : "");
    }
}
