package io.millrace.coordinator.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordinator.ModelSeeds;
import io.millrace.coordinator.SimulatedWorld;
import io.millrace.coordinator.group.consumer.ConsumerGroupConfig;
import io.millrace.coordinator.group.shard.GroupCoordinatorFactory;
import io.millrace.coordinator.group.streams.StreamsGroupConfig;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.Member;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

/**
 * Lets members of a streams group join, leave, stall and lose responses in random order, while the coordinator moves.
 * No two members ever process the same task, and in the end each task has one.
 */
class StreamsGroupModelTest {
    private static final int RUNS = 8;
    private static final int STEPS = 150;
    private static final int PARTITIONS = 5;
    private static final int PROCESSES = 3;

    private final long seed = ModelSeeds.single();
    private final Random random = new Random(seed);
    private final SimulatedWorld world = new SimulatedWorld();
    private final SimulatedTopics topics = new SimulatedTopics();
    private final GroupCoordinator groups = GroupCoordinatorFactory.coordinator(
            GroupConfig.DEFAULTS, world.environment(), topics.context(ConsumerGroupConfig.DEFAULTS));
    private final List<SimulatedStreamsMember> members = new ArrayList<>();
    private int leaderEpoch;
    private int lastMember;

    @Test
    void noTaskIsProcessedTwiceAndNoneIsForgotten() {
        topics.configure("app", "streams.num.standby.replicas", "1");
        for (String name : List.of("in", "app-repartition", "app-changelog")) {
            topics.create(name, PARTITIONS);
        }
        moveCoordinator();
        for (int run = 0; run < RUNS; run++) {
            for (int step = 0; step < STEPS; step++) {
                step();
                checkTasks();
            }
            checkThatAllTasksAreAssigned();
        }
    }

    private void moveCoordinator() {
        int shard = groups.partitionFor("app");
        groups.onResignation(shard);
        groups.onElection(shard, ++leaderEpoch);
        world.settle();
    }

    private void step() {
        int choice = random.nextInt(100);
        if (members.isEmpty() || (choice < 4 && members.size() < 6)) {
            String id = "m" + ++lastMember;
            members.add(new SimulatedStreamsMember(
                    world, groups, id, "p" + random.nextInt(PROCESSES), random.nextInt(3) == 0 ? "i" + id : null));
            members.getLast().join();
        } else if (choice < 7) {
            members.remove(random.nextInt(members.size())).leave(-1);
        } else if (choice < 8) {
            // A crash: the member disappears, and its tasks are free when its session expires.
            members.remove(random.nextInt(members.size()));
        } else if (choice < 10) {
            moveCoordinator();
        } else if (choice < 30) {
            world.advance(random.nextInt(3_000));
        } else {
            heartbeat(members.get(random.nextInt(members.size())));
        }
    }

    private void heartbeat(SimulatedStreamsMember member) {
        switch (random.nextInt(8)) {
            case 0 -> member.heartbeatWithoutResponse();
            case 1 -> member.heartbeatWithoutTasks();
            default -> member.heartbeat();
        }
        if (member.isFenced()) {
            member.join();
        }
    }

    /** Ignores members that were removed, for example because of a timeout, and do not know it yet. */
    private void checkTasks() {
        Set<String> active = new HashSet<>();
        Set<String> known = knownMembers();
        for (SimulatedStreamsMember member : members) {
            if (!known.contains(member.memberId())) {
                continue;
            }
            for (String task : member.active()) {
                assertThat(active.add(task))
                        .as("-Dmodel.seed=%d: task %s has one member", seed, task)
                        .isTrue();
            }
        }
    }

    private Set<String> knownMembers() {
        var described = groups.describeStreamsGroups(List.of("app"));
        world.settle();
        return described.join().getFirst().members().stream()
                .map(Member::memberId)
                .collect(Collectors.toSet());
    }

    private void checkThatAllTasksAreAssigned() {
        if (members.isEmpty()) {
            return;
        }
        int sessionMs = StreamsGroupConfig.DEFAULTS.sessionTimeoutMs().value();
        for (int elapsedMs = 0; elapsedMs <= sessionMs + 10_000; elapsedMs += 2_000) {
            world.advance(2_000);
            for (SimulatedStreamsMember member : members) {
                member.heartbeat();
                if (member.isFenced()) {
                    member.join();
                }
                assertThat(member.error()).isEqualTo(Errors.NONE);
            }
            checkTasks();
        }
        Set<String> active = new TreeSet<>();
        members.forEach(member -> active.addAll(member.active()));
        assertThat(active).as("-Dmodel.seed=%d: all tasks", seed).hasSize(2 * PARTITIONS);
        int share = 2 * PARTITIONS / members.size();
        assertThat(members)
                .as("-Dmodel.seed=%d", seed)
                .allSatisfy(member -> assertThat(member.active()).hasSizeBetween(share, share + 1));
    }
}
