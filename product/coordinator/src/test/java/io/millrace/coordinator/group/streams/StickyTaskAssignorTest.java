package io.millrace.coordinator.group.streams;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordinator.ModelSeeds;
import io.millrace.coordinator.group.record.StreamsMemberMetadata;
import io.millrace.coordinator.group.record.StreamsTask;
import io.millrace.coordinator.group.record.StreamsTasks;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class StickyTaskAssignorTest {
    private static StreamsMember member(String id, String process, Map<String, String> tags) {
        return StreamsMember.create(id)
                .withMetadata(new StreamsMemberMetadata(null, null, id, "", 0, 0, process, null, tags));
    }

    private static Set<StreamsTask> tasks(String subtopology, int count) {
        return IntStream.range(0, count)
                .mapToObj(partition -> new StreamsTask(subtopology, partition))
                .collect(Collectors.toSet());
    }

    @Test
    void taskWithoutOwnerGoesToTheMemberWithItsNewestState() {
        StreamsTask task = new StreamsTask("0", 0);
        List<StreamsMember> members = List.of(
                member("a", "p1", Map.of()),
                member("b", "p2", Map.of()).withTaskOffsets(new TaskOffsets(Map.of(task, 5L), Map.of())),
                member("c", "p3", Map.of()).withTaskOffsets(new TaskOffsets(Map.of(task, 9L), Map.of())));

        Map<String, StreamsTasks> assignment =
                new StickyTaskAssignor(members, Map.of(), List.of()).assign(Set.of(task), Set.of(), 0);

        assertThat(assignment).containsEntry("c", new StreamsTasks(Set.of(task), Set.of(), Set.of()));
    }

    @Test
    void spreadsTasksEvenlyAndMovesAsFewAsPossible() {
        long seed = ModelSeeds.single();
        Random random = new Random(seed);
        Map<String, StreamsTasks> assignment = Map.of();
        Set<StreamsTask> stateful = tasks("1", 17);
        Set<StreamsTask> stateless = tasks("0", 10);
        List<StreamsMember> members = new ArrayList<>();
        for (int round = 0; round < 200; round++) {
            if (members.isEmpty() || (members.size() < 12 && random.nextBoolean())) {
                members.add(member("m" + round, "p" + random.nextInt(5), Map.of()));
            } else {
                members.remove(random.nextInt(members.size()));
            }
            if (members.isEmpty()) {
                continue;
            }
            Map<String, StreamsTasks> next =
                    new StickyTaskAssignor(members, assignment, List.of()).assign(stateful, stateless, 1);
            check(seed, members, next, 27);
            Map<String, StreamsTasks> again =
                    new StickyTaskAssignor(members, next, List.of()).assign(stateful, stateless, 1);
            next.forEach((id, tasks) -> assertThat(again.get(id))
                    .as("-Dmodel.seed=%d: no task moves without a reason", seed)
                    .extracting(StreamsTasks::active)
                    .isEqualTo(tasks.active()));
            assignment = next;
        }
    }

    private static void check(
            long seed, List<StreamsMember> members, Map<String, StreamsTasks> assignment, int activeTasks) {
        int share = activeTasks / members.size();
        Set<StreamsTask> active = new HashSet<>();
        Set<List<Object>> onProcesses = new HashSet<>();
        for (StreamsMember member : members) {
            StreamsTasks tasks = assignment.getOrDefault(member.memberId(), StreamsTasks.NONE);
            assertThat(tasks.active()).as("-Dmodel.seed=%d", seed).hasSizeBetween(share, share + 1);
            active.addAll(tasks.active());
            for (Set<StreamsTask> role : List.of(tasks.active(), tasks.standby())) {
                role.forEach(task -> assertThat(
                                onProcesses.add(List.of(member.metadata().processId(), task)))
                        .as("-Dmodel.seed=%d: a process has a task once", seed)
                        .isTrue());
            }
        }
        assertThat(active).hasSize(activeTasks);
    }

    @Test
    void prefersStandbysWithOtherTagValues() {
        List<StreamsMember> members = List.of(
                member("a", "pa", Map.of("zone", "1")),
                member("b", "pb", Map.of("zone", "1")),
                member("c", "pc", Map.of("zone", "2")),
                member("d", "pd", Map.of("zone", "2")));
        Map<String, StreamsTasks> assignment =
                new StickyTaskAssignor(members, Map.of(), List.of("zone")).assign(tasks("0", 8), Set.of(), 1);
        for (StreamsTask task : tasks("0", 8)) {
            Set<String> zones = members.stream()
                    .filter(member -> {
                        StreamsTasks tasks = assignment.getOrDefault(member.memberId(), StreamsTasks.NONE);
                        return tasks.active().contains(task) || tasks.standby().contains(task);
                    })
                    .map(member -> member.metadata().clientTags().getOrDefault("zone", ""))
                    .collect(Collectors.toSet());
            assertThat(zones).containsExactlyInAnyOrder("1", "2");
        }
    }

    @Test
    void memberWithTheStateTakesOverTheTask() {
        StreamsMember survivor = member("b", "pb", Map.of());
        StreamsMember other = member("c", "pc", Map.of());
        StreamsTask task = new StreamsTask("0", 0);
        Map<String, StreamsTasks> previous = Map.of(
                "gone", new StreamsTasks(Set.of(task), Set.of(), Set.of()),
                "c", new StreamsTasks(Set.of(), Set.of(task), Set.of()));
        assertThat(new StickyTaskAssignor(List.of(survivor, other), previous, List.of())
                        .assign(Set.of(task), Set.of(), 0))
                .containsEntry("c", new StreamsTasks(Set.of(task), Set.of(), Set.of()));
    }
}
