package io.millrace.coordinator.group.consumer;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordinator.group.record.AssignedPartition;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

/** The invariants of a consumer group's state. In this package, because they need its internals. */
public final class ConsumerGroupStateInvariants {
    private ConsumerGroupStateInvariants() {}

    /** No partition is owned by two members or assigned to two members, and the index agrees with the members. */
    public static void check(ConsumerGroupState group) {
        Map<AssignedPartition, String> owners = new HashMap<>();
        Map<AssignedPartition, String> targetOwners = new HashMap<>();
        MemberIndex index = MemberIndex.EMPTY;
        for (ConsumerMember member : group.members().values()) {
            String memberId = member.memberId();
            member.assignment()
                    .owned()
                    .forEach(partition -> assertThat(owners.put(partition, memberId))
                            .as("other owner of %s than %s in %s", partition, memberId, group.groupId())
                            .isNull());
            group.targetAssignment(memberId)
                    .forEach(partition -> assertThat(targetOwners.put(partition, memberId))
                            .as("other target owner of %s than %s in %s", partition, memberId, group.groupId())
                            .isNull());
            assertThat(member.epoch()).isLessThanOrEqualTo(group.epochs().assignmentEpoch());
            index = index.with(member);
        }
        assertThat(group.index()).isEqualTo(index);
        assertThat(group.targetAssignments().keySet())
                .isSubsetOf(group.members().keySet());
        assertThat(group.epochs().assignmentEpoch())
                .isLessThanOrEqualTo(group.epochs().groupEpoch());
    }

    /** Describes the persistent part of the state, which is all but the deadlines. */
    public static String describePersistentState(ConsumerGroupState group) {
        Map<String, Object> members = new TreeMap<>();
        group.members()
                .forEach((memberId, member) -> members.put(
                        memberId,
                        member.metadata() + " " + member.epoch() + " "
                                + member.assignment().state() + " "
                                + new TreeMap<>(member.assignment().assigned()) + " "
                                + new TreeMap<>(member.assignment().pendingRevocation()) + " "
                                + group.targetAssignment(memberId).stream()
                                        .sorted()
                                        .toList()));
        return group.epochs() + "\n" + members + "\n" + new TreeMap<>(group.resolvedRegexes());
    }
}
