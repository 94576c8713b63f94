package io.millrace.teams;

import io.millrace.coordinator.Admission;
import io.millrace.coordinator.OwnerLimits;
import io.millrace.coordinator.OwnerSizes;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.team.TeamLimits;
import io.millrace.protocol.state.StateBudget;
import io.millrace.protocol.state.StateBudget.Priority;
import io.millrace.protocol.state.StateKind;
import io.millrace.teams.NameAllowance.Verdict;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Enforces the {@link TeamLimits} in one coordinator of this broker: the number of groups or transactional ids in the cluster, and the
 * share of the coordinator's memory budget. It never removes state. Safe for any thread.
 */
public final class TeamShares implements OwnerLimits {
    private static final Logger LOG = LoggerFactory.getLogger(TeamShares.class);

    /** Time for which a name is kept free for a client that was told to retry. */
    private static final long WANTED_MS = 5_000;

    private static final long WARNING_INTERVAL_MS = 60_000;

    private final StateBudget budget;
    private final String key;
    private final Cluster cluster;
    private final Set<OwnerSizes> shards = ConcurrentHashMap.newKeySet();
    private final Map<String, Team> teams = new ConcurrentHashMap<>();

    /**
     * @param recount asks for a call of {@link #counted} soon, without blocking
     * @param steadyMs a monotonic clock
     */
    record Cluster(Supplier<ClusterImage> image, Runnable recount, LongSupplier steadyMs) {}

    /** @param claimed the names, and those that may be added without a further count */
    record Count(long names, long claimed) {}

    record Refusal(String message, long agoMs) {}

    /** Guarded by its own lock. */
    private static final class Team {
        private @Nullable NameAllowance allowance;
        private long wantedUntilMs = Long.MIN_VALUE;
        private long nextWarningMs = Long.MIN_VALUE;
        private long refusedMs;
        private String refusal = "";
        private @Nullable TeamLimits refusedBy;
    }

    /** @param key the limit of the names in this budget */
    TeamShares(StateBudget budget, String key, Cluster cluster) {
        this.budget = budget;
        this.key = key;
        this.cluster = cluster;
    }

    StateBudget budget() {
        return budget;
    }

    String key() {
        return key;
    }

    /** Whether the number of names is limited here. The delivery state of share groups has the names of the group coordinator. */
    boolean countsNames() {
        return budget.kind() != StateKind.SHARE_STATE;
    }

    private List<TeamLimits> limitsOf(String name) {
        return TeamLimits.forName(cluster.image().get(), name);
    }

    @Override
    public void add(OwnerSizes shard) {
        shards.add(shard);
    }

    @Override
    public void remove(OwnerSizes shard) {
        shards.remove(shard);
    }

    @Override
    public Errors admit(String owner, boolean isNew, Admission admission) {
        for (TeamLimits limits : limitsOf(owner)) {
            Errors error = isNew && countsNames() && limits.has(key) ? admitName(limits) : Errors.NONE;
            if (error == Errors.NONE) {
                error = admitBytes(limits, admission);
            }
            if (error != Errors.NONE) {
                return error;
            }
        }
        return Errors.NONE;
    }

    private Errors admitName(TeamLimits limits) {
        Team team = team(limits);
        boolean isAlone = cluster.image().get().brokers().size() == 1;
        synchronized (team) {
            long present = total(limits).names() - 1;
            NameAllowance allowance = isAlone ? new NameAllowance(0, present, Long.MAX_VALUE) : team.allowance;
            Verdict verdict = allowance == null ? Verdict.RECOUNT : allowance.decide(limits.limit(key), present);
            if (verdict == Verdict.ADMIT) {
                team.wantedUntilMs = Long.MIN_VALUE;
                return Errors.NONE;
            }
            cluster.recount().run();
            if (allowance == null || verdict == Verdict.RECOUNT) {
                team.wantedUntilMs = cluster.steadyMs().getAsLong() + WANTED_MS;
                return Errors.COORDINATOR_LOAD_IN_PROGRESS;
            }
            refused(limits, limits.refusal(key, "it has " + (allowance.others() + present), remedy()));
            return Errors.POLICY_VIOLATION;
        }
    }

    /** Clients that return to their earlier size go on, also if the limit is newer than they are. */
    private Errors admitBytes(TeamLimits limits, Admission admission) {
        if (admission.priority() == Priority.CLEANUP) {
            return Errors.NONE;
        }
        if (limits.allowsMemory(key, total(limits).bytes(), budget.usedBytes(), budget.limitBytes(admission.priority()))
                || admission.resumes().getAsBoolean()) {
            return Errors.NONE;
        }
        refused(
                limits,
                limits.refusal(
                        TeamLimits.MEMORY_PERCENT,
                        "it has " + memoryPercent(limits) + " % of a broker's memory budget '"
                                + budget.kind().label() + "', which leaves no room for " + admission.subject(),
                        remedy()));
        return admission.priority() == Priority.NEW ? Errors.POLICY_VIOLATION : admission.error();
    }

    private String remedy() {
        return key.equals(TeamLimits.GROUPS)
                ? "Delete unused groups with 'millrace group delete GROUP'"
                : "Reuse transactional ids, have idle ones removed with 'millrace transaction expire --prefix PREFIX --idle TIME'";
    }

    /** Most responses of coordinators have no message, so the log and {@code doctor} have to tell the reason. */
    private void refused(TeamLimits limits, String message) {
        Team team = team(limits);
        long nowMs = cluster.steadyMs().getAsLong();
        synchronized (team) {
            team.refusal = message;
            team.refusedBy = limits;
            team.refusedMs = nowMs;
            if (nowMs >= team.nextWarningMs) {
                team.nextWarningMs = nowMs + WARNING_INTERVAL_MS;
                LOG.warn("Refused a request. {}", message);
            }
        }
    }

    /** Empty if the limits have changed since. */
    Optional<Refusal> lastRefusal(TeamLimits limits) {
        Team team = team(limits);
        synchronized (team) {
            return !limits.equals(team.refusedBy)
                    ? Optional.empty()
                    : Optional.of(new Refusal(team.refusal, cluster.steadyMs().getAsLong() - team.refusedMs));
        }
    }

    @Override
    public @Nullable String explain(String owner, Errors error) {
        if (error != Errors.POLICY_VIOLATION) {
            return null;
        }
        return limitsOf(owner).stream()
                .flatMap(limits -> lastRefusal(limits).stream())
                .min(Comparator.comparingLong(Refusal::agoMs))
                .map(Refusal::message)
                .orElse(null);
    }

    /** Returns the names of a team on this broker. */
    Count count(TeamLimits limits) {
        Team team = team(limits);
        synchronized (team) {
            long names = total(limits).names();
            return new Count(names, Math.max(names, team.allowance == null ? 0 : team.allowance.claim()));
        }
    }

    /** Takes the sum of the other brokers' counts. */
    void counted(TeamLimits limits, Count others) {
        Team team = team(limits);
        int brokers = Math.max(1, cluster.image().get().brokers().size());
        synchronized (team) {
            boolean isWanted = cluster.steadyMs().getAsLong() < team.wantedUntilMs;
            team.allowance = limits.has(key)
                    ? NameAllowance.claim(
                            limits.limit(key),
                            others.names(),
                            others.claimed(),
                            total(limits).names(),
                            brokers,
                            isWanted)
                    : null;
        }
    }

    /** Forgets all other teams. */
    void retain(Set<String> prefixes) {
        teams.keySet().retainAll(prefixes);
        shards.forEach(shard -> shard.retainTotals(prefixes));
    }

    long memoryPercent(TeamLimits limits) {
        return 100 * total(limits).bytes() / Math.max(1, budget.limitBytes());
    }

    /** Returns the estimated heap of each name on this broker. */
    Map<String, Long> sizes() {
        Map<String, Long> all = new HashMap<>();
        shards.forEach(shard -> shard.addTo(all));
        return all;
    }

    private Team team(TeamLimits limits) {
        return teams.computeIfAbsent(limits.prefix(), _ -> new Team());
    }

    private OwnerSizes.Total total(TeamLimits limits) {
        return shards.stream()
                .map(shard -> shard.total(limits.prefix()))
                .reduce(OwnerSizes.Total.NONE, OwnerSizes.Total::plus);
    }
}
