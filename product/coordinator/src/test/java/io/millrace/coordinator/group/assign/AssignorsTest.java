package io.millrace.coordinator.group.assign;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordinator.ModelSeeds;
import io.millrace.coordinator.group.assign.GroupSpec.MemberSpec;
import io.millrace.coordinator.group.record.AssignedPartition;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks the assignors with random groups. Members and topics change between assignments, and each one starts from the
 * previous one.
 */
class AssignorsTest {
    private static final int ROUNDS = 400;

    private final long seed = ModelSeeds.single();
    private final Random random = new Random(seed);
    private final Map<Uuid, TopicLayout> topics = new TreeMap<>();
    private final Map<String, MemberSpec> members = new TreeMap<>();
    private int lastMemberId;

    private static Assignor assignor(String name) {
        return Assignors.named(name).orElseThrow();
    }

    private void addTopic(int partitions, List<Set<String>> racks) {
        Uuid id = new Uuid(random.nextLong(), random.nextLong());
        topics.put(id, new TopicLayout(id, partitions, racks));
    }

    private void addMember(Set<Uuid> subscription, @Nullable String rack) {
        members.put("m" + lastMemberId++, new MemberSpec(null, rack, Set.copyOf(subscription), Set.of()));
    }

    /** Assigns the partitions, checks what must hold for each assignor, and updates the members. */
    private Map<String, Set<AssignedPartition>> assign(String name) {
        GroupSpec group = new GroupSpec(Map.copyOf(members), Map.copyOf(topics));
        Map<String, Set<AssignedPartition>> assignment = assignor(name).assign(group);
        assertThat(assignor(name).assign(group))
                .as("seed %d: second assignment with equal input", seed)
                .isEqualTo(assignment);
        checkComplete(assignment);
        assignment.forEach((memberId, partitions) -> members.computeIfPresent(
                memberId,
                (id, member) ->
                        new MemberSpec(member.instanceId(), member.rackId(), member.topics(), Set.copyOf(partitions))));
        return assignment;
    }

    /** Each subscribed partition has exactly one owner, which subscribes to the topic. */
    private void checkComplete(Map<String, Set<AssignedPartition>> assignment) {
        assertThat(assignment.keySet()).as("seed %d", seed).isEqualTo(members.keySet());
        Map<AssignedPartition, String> owners = new HashMap<>();
        assignment.forEach((memberId, partitions) -> partitions.forEach(partition -> {
            assertThat(Objects.requireNonNull(members.get(memberId)).topics().contains(partition.topicId()))
                    .as("seed %d: %s subscribes to the topic of %s", seed, memberId, partition)
                    .isTrue();
            assertThat(owners.put(partition, memberId))
                    .as("seed %d: second owner of %s", seed, partition)
                    .isNull();
        }));
        Set<AssignedPartition> subscribed = new HashSet<>();
        members.values().stream()
                .flatMap(member -> member.topics().stream())
                .distinct()
                .forEach(topicId -> subscribed.addAll(partitions(topicId)));
        assertThat(owners.keySet()).as("seed %d", seed).isEqualTo(subscribed);
    }

    private List<AssignedPartition> partitions(Uuid topicId) {
        TopicLayout topic = topics.get(topicId);
        return IntStream.range(0, topic == null ? 0 : topic.partitions())
                .mapToObj(index -> new AssignedPartition(topicId, index))
                .toList();
    }

    /** Adds or removes a topic or a member. */
    private void changeGroup(boolean haveEqualSubscriptions) {
        int choice = random.nextInt(10);
        if (topics.isEmpty() || choice == 0) {
            addTopic(1 + random.nextInt(9), List.of());
        } else if (choice == 1 && topics.size() > 1) {
            topics.remove(topics.keySet().iterator().next());
        } else if (choice < 6 || members.isEmpty()) {
            addMember(topics.keySet(), null);
        } else {
            members.remove(List.copyOf(members.keySet()).get(random.nextInt(members.size())));
        }
        members.replaceAll((memberId, member) -> {
            Set<Uuid> subscription = haveEqualSubscriptions ? topics.keySet() : maybeChange(member.topics());
            return new MemberSpec(null, null, Set.copyOf(subscription), member.assigned());
        });
    }

    private Set<Uuid> maybeChange(Set<Uuid> subscription) {
        if (random.nextInt(4) > 0) {
            return subscription;
        }
        return topics.keySet().stream().filter(topic -> random.nextBoolean()).collect(Collectors.toSet());
    }

    @Test
    void uniformBalancesEqualSubscriptionsWithTheFewestMoves() {
        for (int i = 0; i < ROUNDS; i++) {
            changeGroup(true);
            Map<String, Set<AssignedPartition>> before = new HashMap<>();
            members.forEach((memberId, member) -> before.put(memberId, existing(member.assigned())));
            Map<String, Set<AssignedPartition>> assignment = assign("uniform");

            if (members.isEmpty()) {
                continue;
            }
            int partitions = assignment.values().stream().mapToInt(Set::size).sum();
            int minimum = partitions / members.size();
            int membersWithOneMore = partitions % members.size();
            assertThat(assignment.values())
                    .as("seed %d", seed)
                    .allMatch(assigned -> assigned.size() == minimum || assigned.size() == minimum + 1);
            assertThat(countKept(before, assignment))
                    .as("seed %d, round %d: partitions that did not move", seed, i)
                    .isEqualTo(maxKept(before, minimum, membersWithOneMore));
        }
    }

    private Set<AssignedPartition> existing(Set<AssignedPartition> partitions) {
        return partitions.stream()
                .filter(partition -> partitions(partition.topicId()).contains(partition))
                .collect(Collectors.toSet());
    }

    private static int countKept(
            Map<String, Set<AssignedPartition>> before, Map<String, Set<AssignedPartition>> after) {
        return before.entrySet().stream()
                .mapToInt(member -> (int) member.getValue().stream()
                        .filter(after.getOrDefault(member.getKey(), Set.of())::contains)
                        .count())
                .sum();
    }

    /** How many partitions can keep their owner in a balanced assignment. */
    private static int maxKept(Map<String, Set<AssignedPartition>> before, int minimum, int membersWithOneMore) {
        long aboveMinimum =
                before.values().stream().filter(owned -> owned.size() > minimum).count();
        int kept = before.values().stream()
                .mapToInt(owned -> Math.min(owned.size(), minimum))
                .sum();
        return kept + (int) Math.min(aboveMinimum, membersWithOneMore);
    }

    @Test
    void uniformBalancesDifferentSubscriptions() {
        for (int i = 0; i < ROUNDS; i++) {
            changeGroup(false);
            Map<String, Set<AssignedPartition>> assignment = assign("uniform");

            assignment.forEach((memberId, partitions) ->
                    partitions.forEach(partition -> members.forEach((other, member) -> {
                        if (member.topics().contains(partition.topicId())) {
                            int otherCount = Objects.requireNonNull(assignment.get(other))
                                    .size();
                            assertThat(partitions.size())
                                    .as(
                                            "seed %d: partitions of %s, of which %s could go to %s",
                                            seed, memberId, partition, other)
                                    .isLessThanOrEqualTo(otherCount + 1);
                        }
                    })));
            assertThat(assign("uniform"))
                    .as("seed %d: assignment of an unchanged group", seed)
                    .isEqualTo(assignment);
        }
    }

    @Test
    void rangeAssignsEqualRangesOfCoPartitionedTopics() {
        for (int i = 0; i < ROUNDS; i++) {
            changeGroup(true);
            Map<String, Set<AssignedPartition>> assignment = assign("range");

            assignment.forEach((memberId, partitions) -> {
                Map<Integer, Set<Set<Integer>>> rangesByPartitionCount = new HashMap<>();
                for (TopicLayout topic : topics.values()) {
                    Set<Integer> range = partitions.stream()
                            .filter(partition -> partition.topicId().equals(topic.id()))
                            .map(AssignedPartition::index)
                            .collect(Collectors.toSet());
                    checkRange(range, topic);
                    rangesByPartitionCount
                            .computeIfAbsent(topic.partitions(), count -> new HashSet<>())
                            .add(range);
                }
                assertThat(rangesByPartitionCount.values())
                        .as("seed %d: ranges of topics with equal partition counts", seed)
                        .allMatch(ranges -> ranges.size() == 1);
            });
            assertThat(assign("range"))
                    .as("seed %d: assignment of an unchanged group", seed)
                    .isEqualTo(assignment);
        }
    }

    /** The partitions are consecutive, and as many as each member should get. */
    private void checkRange(Set<Integer> range, TopicLayout topic) {
        int minimum = topic.partitions() / members.size();
        assertThat(range.size()).as("seed %d", seed).isBetween(minimum, minimum + 1);
        if (!range.isEmpty()) {
            int first = Collections.min(range);
            assertThat(range)
                    .as("seed %d", seed)
                    .containsExactlyInAnyOrderElementsOf(
                            IntStream.range(first, first + range.size()).boxed().toList());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"uniform", "range"})
    void prefersPartitionsInTheRackOfTheMember(String name) {
        List<Set<String>> racks = new ArrayList<>();
        for (int index = 0; index < 12; index++) {
            racks.add(Set.of("r" + (name.equals("uniform") ? index % 3 : 2 - index / 4)));
        }
        addTopic(12, racks);
        for (int i = 0; i < 6; i++) {
            addMember(topics.keySet(), "r" + i % 3);
        }
        GroupSpec group = new GroupSpec(members, topics);

        assign(name)
                .forEach((memberId, partitions) -> assertThat(partitions)
                        .as("partitions of %s", memberId)
                        .hasSize(2)
                        .allMatch(partition -> group.isInRack(memberId, partition)));
    }

    @Test
    @Timeout(300)
    void assignsTenThousandPartitionsToAThousandMembers() {
        for (int i = 0; i < 200; i++) {
            addTopic(50, List.of());
        }
        for (int i = 0; i < 1_000; i++) {
            addMember(topics.keySet(), null);
        }
        assertThat(assign("uniform").values()).allMatch(partitions -> partitions.size() == 10);
        assertThat(assign("range").values()).allMatch(partitions -> partitions.size() % 200 == 0);
    }
}
