package io.millrace.teams;

import io.millrace.api.teams.TeamsReport;
import io.millrace.broker.api.produce.StorageLimit;
import io.millrace.broker.memory.BrokerMemory;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.ImageDelta;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.team.TeamLimits;
import io.millrace.protocol.operation.OperationClient;
import io.millrace.protocol.state.StateKind;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.kafka.common.errors.ApiException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Asks all brokers for the use of the teams, on a thread that starts with the first limit. It passes the result to the coordinators, and
 * knows the prefixes that have no room for further records. A broker that does not answer counts as empty, so a failure refuses nothing.
 * Safe for any thread.
 */
public final class TeamCounter implements MetadataLog.ImageListener, StorageLimit, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(TeamCounter.class);
    static final long INTERVAL_MS = 2_000;

    /** The shortest pause, if clients wait for a count. */
    private static final long PAUSE_MS = 50;

    private static final List<String> COUNTED =
            List.of(TeamLimits.STORED_BYTES, TeamLimits.GROUPS, TeamLimits.TRANSACTIONAL_IDS);

    private final int brokerId;
    private final MetadataLog metadata;
    private final Map<StateKind, TeamShares> shares = new EnumMap<>(StateKind.class);
    private final BlockingQueue<Boolean> wanted = new ArrayBlockingQueue<>(1);
    private final CountDownLatch closed = new CountDownLatch(1);
    private final CompletableFuture<Void> firstLimit = new CompletableFuture<>();
    private volatile List<TeamLimits> teams = List.of();
    private final StoredBytes storedBytes = new StoredBytes();
    private volatile boolean limitsBytes;
    private volatile List<Full> full = List.of();

    /** The teams that use nine tenths of their stored bytes. */
    private volatile List<TeamLimits> nearlyFull = List.of();

    private record Full(TeamLimits team, String message) {}

    public TeamCounter(int brokerId, BrokerMemory memory) {
        this.brokerId = brokerId;
        this.metadata = memory.metadata();
        var cluster = new TeamShares.Cluster(
                metadata::image, this::countSoon, () -> TimeUnit.NANOSECONDS.toMillis(System.nanoTime()));
        Map.of(
                        StateKind.GROUPS, TeamLimits.GROUPS,
                        StateKind.SHARE_STATE, TeamLimits.GROUPS,
                        StateKind.TRANSACTIONS, TeamLimits.TRANSACTIONAL_IDS)
                .forEach((kind, key) -> shares.put(kind, new TeamShares(memory.budget(kind), key, cluster)));
    }

    /** Returns the limits for the coordinator with this budget. */
    public TeamShares shares(StateKind kind) {
        return Objects.requireNonNull(shares.get(kind));
    }

    List<TeamShares> coordinators() {
        return List.of(shares(StateKind.GROUPS), shares(StateKind.TRANSACTIONS), shares(StateKind.SHARE_STATE));
    }

    StoredBytes storedBytes() {
        return storedBytes;
    }

    /** Whether a team that has this topic has reached its limit in the whole cluster. */
    boolean isFull(String topic) {
        return full.stream().anyMatch(each -> each.team().covers(topic));
    }

    /** Whether a group may keep records of a topic beyond their retention. It must not use up the stored bytes of another team. */
    public boolean mayHold(String group, String topic) {
        return nearlyFull.stream().allMatch(team -> !team.covers(topic) || group.startsWith(team.prefix()));
    }

    public List<TeamLimits> teams() {
        return teams;
    }

    /** @param brokers runs operations with the rights of a broker */
    public void start(OperationClient brokers) {
        var _ = firstLimit.thenRun(
                () -> Thread.ofPlatform().daemon().name("teams").start(() -> countUntilClosed(brokers)));
        metadata.subscribe(this);
    }

    @Override
    public void changed(ClusterImage before, ClusterImage after, ImageDelta delta) {
        if (!delta.topics().isEmpty()) {
            storedBytes.topicsChanged();
        }
        if (!before.access().quotas().equals(after.access().quotas())) {
            teams = TeamLimits.all(after.access().quotas());
            countSoon();
            if (!teams.isEmpty()) {
                firstLimit.complete(null);
            }
        }
    }

    private void countSoon() {
        var _ = wanted.offer(true);
    }

    private void countUntilClosed(OperationClient brokers) {
        try {
            while (!closed.await(PAUSE_MS, TimeUnit.MILLISECONDS)) {
                var _ = wanted.poll(INTERVAL_MS, TimeUnit.MILLISECONDS);
                try {
                    count(brokers, teams);
                } catch (RuntimeException e) {
                    LOG.atLevel(closed.getCount() == 0 || e instanceof ApiException ? Level.DEBUG : Level.WARN)
                            .setCause(e)
                            .log("Cannot count what the prefixes with limits use");
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void count(OperationClient brokers, List<TeamLimits> all) {
        Set<String> prefixes = all.stream().map(TeamLimits::prefix).collect(Collectors.toSet());
        coordinators().forEach(coordinator -> coordinator.retain(prefixes));
        boolean isEnforced = TeamLimits.areEnforced(metadata.image());
        limitsBytes = isEnforced && all.stream().anyMatch(team -> team.has(TeamLimits.STORED_BYTES));
        if (!isEnforced || all.stream().noneMatch(team -> COUNTED.stream().anyMatch(team::has))) {
            full = List.of();
            nearlyFull = List.of();
            return;
        }
        Map<String, List<TeamsReport.Use>> uses =
                brokers.call(TeamsReport.TYPE, new TeamsReport.Request("", true)).uses().stream()
                        .collect(Collectors.groupingBy(TeamsReport.Use::prefix));
        List<Full> nowFull = new ArrayList<>();
        List<TeamLimits> nowNearlyFull = new ArrayList<>();
        for (TeamLimits team : all) {
            List<TeamsReport.Use> parts = uses.getOrDefault(team.prefix(), List.of());
            List<TeamsReport.Use> others =
                    parts.stream().filter(part -> part.broker() != brokerId).toList();
            for (TeamShares coordinator : coordinators()) {
                String key = coordinator.key();
                coordinator.counted(
                        team,
                        new TeamShares.Count(
                                sum(others, TeamsReport.Use::use, key), sum(others, TeamsReport.Use::claims, key)));
            }
            long stored = sum(parts, TeamsReport.Use::use, TeamLimits.STORED_BYTES);
            if (stored >= team.limit(TeamLimits.STORED_BYTES) / 10 * 9) {
                nowNearlyFull.add(team);
            }
            if (stored >= team.limit(TeamLimits.STORED_BYTES)) {
                nowFull.add(new Full(
                        team,
                        team.refusal(
                                TeamLimits.STORED_BYTES,
                                "its topics have " + stored + " bytes",
                                "Shorten their retention, purge or delete topics")));
            }
        }
        full = List.copyOf(nowFull);
        nearlyFull = List.copyOf(nowNearlyFull);
    }

    private static long sum(
            List<TeamsReport.Use> parts, Function<TeamsReport.Use, Map<String, Long>> values, String key) {
        return parts.stream()
                .mapToLong(part -> values.apply(part).getOrDefault(key, 0L))
                .sum();
    }

    @Override
    public @Nullable String refusal(String topic) {
        for (Full each : full) {
            if (each.team().covers(topic)) {
                return each.message();
            }
        }
        if (limitsBytes) {
            storedBytes.changed(topic);
        }
        return null;
    }

    @Override
    public void close() {
        closed.countDown();
        countSoon();
    }
}
