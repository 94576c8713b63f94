package io.millrace.simulation.client;

import io.millrace.simulation.check.GroupChecker;
import io.millrace.simulation.check.Violations;
import io.millrace.simulation.cluster.Cluster;
import io.millrace.simulation.cluster.WorkloadTopics;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/**
 * A consumer group of two or three members. Each uses the classic protocol or that of KIP-848, so the group may change its protocol as
 * members join and leave.
 */
public final class GroupWorkload {
    private static final int FIRST_HOST = 200;
    private static final String GROUP = "g";

    private final int partitions;
    private final List<Runnable> starts = new ArrayList<>();

    /** For each member, whether it owns a partition. */
    private final List<IntPredicate> owners = new ArrayList<>();

    public GroupWorkload(Cluster cluster, int partitions, Violations violations) {
        this.partitions = partitions;
        Random random = cluster.timeline().random();
        int size = 2 + random.nextInt(2);
        int classicMembers = random.nextInt(size + 1);
        boolean isMixed = classicMembers > 0 && classicMembers < size;
        GroupChecker checker = new GroupChecker(cluster.timeline(), violations, isMixed);
        for (int i = 0; i < size; i++) {
            Client client = new Client(cluster, "member" + i, FIRST_HOST + i, WorkloadTopics.PLAIN);
            if (i < classicMembers) {
                ClassicGroupClient member = new ClassicGroupClient(client, GROUP, partitions, checker);
                starts.add(member::start);
                owners.add(member::owns);
            } else {
                ConsumerGroupClient member = new ConsumerGroupClient(client, GROUP, checker);
                starts.add(member::start);
                owners.add(member::owns);
            }
        }
    }

    public void start() {
        starts.forEach(Runnable::run);
    }

    /** Partitions that no member owns. */
    public List<Integer> unassignedPartitions() {
        return IntStream.range(0, partitions)
                .filter(index -> owners.stream().noneMatch(owner -> owner.test(index)))
                .boxed()
                .toList();
    }
}
