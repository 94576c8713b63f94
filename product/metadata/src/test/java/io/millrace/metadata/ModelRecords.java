package io.millrace.metadata;

import java.util.HashMap;
import java.util.Map;
import java.util.Random;

/**
 * Models the records of one partition by their number: how many each replica has, and how many are committed. This is enough to detect
 * elections that lose committed records. A leader commits the records that all in-sync replicas have, and none while there are fewer than
 * min.insync.replicas.
 */
final class ModelRecords {
    private final Map<Integer, Integer> countByBroker = new HashMap<>();
    private int committed;

    int count(int brokerId) {
        return countByBroker.getOrDefault(brokerId, 0);
    }

    void produce(int leader, int count) {
        countByBroker.merge(leader, count, Integer::sum);
    }

    /** The follower truncates its log to that of the leader, and then copies some of the missing records. */
    void fetch(int follower, int leader, Random random) {
        int kept = Math.min(count(follower), count(leader));
        countByBroker.put(follower, kept + random.nextInt(count(leader) - kept + 1));
    }

    void catchUp(int follower, int leader) {
        countByBroker.put(follower, count(leader));
    }

    /** The machine went down, and records that were only in its memory are lost. */
    void loseSome(int brokerId, Random random) {
        countByBroker.put(brokerId, random.nextInt(count(brokerId) + 1));
    }

    /** The disk was replaced. */
    void loseAll(int brokerId) {
        countByBroker.remove(brokerId);
    }

    /** @param inSync the in-sync replicas, and those that the leader has asked the controller to add or remove */
    void commit(PartitionImage partition, Iterable<Integer> inSync, int minInSync) {
        if (partition.inSync().size() < minInSync) {
            return;
        }
        int replicated = count(partition.leader());
        for (int id : inSync) {
            replicated = Math.min(replicated, count(id));
        }
        committed = Math.max(committed, replicated);
    }

    boolean canJoinInSync(int follower, int leader) {
        return count(follower) >= committed && count(follower) <= count(leader);
    }

    /** Committed records that the leader of an unclean election does not have are lost, as expected. */
    void electedUncleanly(int leader) {
        committed = Math.min(committed, count(leader));
    }

    /** Checks that the leader and all in-sync and eligible replicas have all committed records. */
    void check(String name, PartitionImage partition) {
        if (partition.hasLeader()) {
            checkReplica(name, partition, partition.leader());
        }
        partition.inSync().forEach(id -> checkReplica(name, partition, id));
        partition.recovery().eligible().forEach(id -> checkReplica(name, partition, id));
    }

    private void checkReplica(String name, PartitionImage partition, int brokerId) {
        if (count(brokerId) < committed) {
            throw new AssertionError(name + ": broker " + brokerId + " lacks committed records. Committed: " + committed
                    + ", by broker: " + countByBroker + ", " + partition);
        }
    }
}
