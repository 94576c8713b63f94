package io.millrace.replication.follower;

import io.millrace.replication.partition.Partition;
import io.millrace.replication.throttle.ReplicationThrottle;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.apache.kafka.common.message.FetchRequestData.ReplicaState;

/**
 * Assigns partitions to fetchers: num.replica.fetchers for each leader, created at their first use. Changed on the
 * metadata log's thread; {@link #reportPosition}, {@link #giveUpSilentLeaders} and {@link #close} are safe for any thread.
 */
public final class ReplicaFetchers {
    private final ReplicationEnvironment environment;
    private final ReplicationConfig config;
    private final ReplicationThrottle throttle;
    private final RecordKeeper keeper;
    private final Supplier<ReplicaState> replicaState;
    private final Map<Integer, List<ReplicaFetcher>> byLeader = new HashMap<>();
    private final Map<ReplicaId, Assignment> assignments = new HashMap<>();

    private int fetchersPerLeader;
    private boolean closed;

    private record Assignment(ReplicaFetcher fetcher, Partition partition, int leader, int leaderEpoch) {}

    /** @param replicaState this broker's id and current broker epoch */
    public ReplicaFetchers(
            ReplicationEnvironment environment,
            ReplicationConfig config,
            ReplicationThrottle throttle,
            RecordKeeper keeper,
            Supplier<ReplicaState> replicaState) {
        this.throttle = throttle;
        this.keeper = keeper;
        this.environment = environment;
        this.config = config;
        this.replicaState = replicaState;
        this.fetchersPerLeader = config.fetchers();
    }

    /** Fetches a partition from this leader, and no longer from an earlier one. */
    public synchronized void follow(ReplicaId id, Partition partition, int leader, int leaderEpoch) {
        List<ReplicaFetcher> fetchers = byLeader.computeIfAbsent(leader, this::createFetchers);
        ReplicaFetcher fetcher = fetchers.get(Math.floorMod(id.hashCode(), fetchers.size()));
        Assignment next = new Assignment(fetcher, partition, leader, leaderEpoch);
        Assignment previous = assignments.put(id, next);
        if (next.equals(previous)) {
            return;
        }
        if (previous != null && previous.fetcher != next.fetcher) {
            previous.fetcher.unfollow(id);
        }
        next.fetcher.follow(partition, leaderEpoch);
    }

    private List<ReplicaFetcher> createFetchers(int leader) {
        List<ReplicaFetcher> fetchers = new ArrayList<>();
        for (int i = 0; i < fetchersPerLeader; i++) {
            ReplicationEnvironment own = environment.with(environment.leaders().forFetcher(i));
            fetchers.add(new ReplicaFetcher(leader, own, config, throttle, keeper, replicaState));
        }
        return fetchers;
    }

    public synchronized void unfollow(ReplicaId id) {
        Assignment previous = assignments.remove(id);
        if (previous != null) {
            previous.fetcher.unfollow(id);
        }
    }

    /**
     * Distributes the partitions over another number of fetchers for each leader. An old fetcher may still append what
     * it has received. The new one's response then does not fit the log's end any more and is ignored, so no record is
     * appended twice.
     */
    public synchronized void resize(int newFetchersPerLeader) {
        if (closed || newFetchersPerLeader == fetchersPerLeader) {
            return;
        }
        fetchersPerLeader = newFetchersPerLeader;
        List<ReplicaFetcher> previous =
                byLeader.values().stream().flatMap(List::stream).toList();
        byLeader.clear();
        Map.copyOf(assignments)
                .forEach((id, assignment) ->
                        follow(id, assignment.partition(), assignment.leader(), assignment.leaderEpoch()));
        previous.forEach(ReplicaFetcher::close);
    }

    /** Number of fetchers for a leader. */
    synchronized int count(int leader) {
        return byLeader.getOrDefault(leader, List.of()).size();
    }

    /** Reports the current position of this replica to its leader at once. */
    public synchronized void reportPosition(ReplicaId id) {
        Assignment assignment = assignments.get(id);
        if (assignment != null) {
            assignment.fetcher.reportPosition(id);
        }
    }

    /** See {@link ReplicaFetcher#giveUpIfSilent}. */
    public void giveUpSilentLeaders() {
        List<ReplicaFetcher> all;
        synchronized (this) {
            all = byLeader.values().stream().flatMap(List::stream).toList();
        }
        all.forEach(ReplicaFetcher::giveUpIfSilent);
    }

    public synchronized void close() {
        closed = true;
        byLeader.values().forEach(fetchers -> fetchers.forEach(ReplicaFetcher::close));
    }
}
