package io.millrace.coordinator.group.record;

import io.millrace.coordinator.record.MalformedRecordException;
import io.millrace.coordinator.record.RecordFieldReader;
import io.millrace.coordinator.record.RecordFieldWriter;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * The current assignment of a consumer group member. Kafka's ConsumerGroupCurrentMemberAssignmentValue.
 *
 * <pre>
 *   int16   version                  0
 *   int32   member epoch             0: not assigned yet; -2: a static member that has left temporarily
 *   int32   previous member epoch    still accepted, as the response with the current epoch may have been lost
 *   int8    state                    {@link MemberState}
 *   {@link PartitionLists}           assigned partitions
 *   {@link PartitionLists}           partitions pending revocation
 *   tagged fields                    none
 * </pre>
 *
 * @param assigned partitions, each with the member epoch at which it was assigned (KIP-1251)
 * @param pendingRevocation partitions that the member must revoke, with epochs as above; no other member gets them
 *     before that
 */
public record CurrentAssignmentValue(
        int memberEpoch,
        int previousMemberEpoch,
        MemberState state,
        Map<AssignedPartition, Integer> assigned,
        Map<AssignedPartition, Integer> pendingRevocation) {
    /** The assignment of a member that has just joined. */
    public static final CurrentAssignmentValue NONE =
            new CurrentAssignmentValue(0, 0, MemberState.STABLE, Map.of(), Map.of());

    public CurrentAssignmentValue {
        assigned = Map.copyOf(assigned);
        pendingRevocation = Map.copyOf(pendingRevocation);
    }

    /** Whether the partition is assigned or pending revocation, so that no other member may get it. */
    public boolean owns(AssignedPartition partition) {
        return assigned.containsKey(partition) || pendingRevocation.containsKey(partition);
    }

    /** The assigned partitions and those pending revocation. */
    public Set<AssignedPartition> owned() {
        if (pendingRevocation.isEmpty()) {
            return assigned.keySet();
        }
        Set<AssignedPartition> owned = new HashSet<>(assigned.keySet());
        owned.addAll(pendingRevocation.keySet());
        return owned;
    }

    void write(RecordFieldWriter out) {
        out.int32(memberEpoch).int32(previousMemberEpoch).int8(state.code());
        PartitionLists.write(out, assigned);
        PartitionLists.write(out, pendingRevocation);
        out.unsignedVarint(0);
    }

    /**
     * Reads the fields after the version.
     *
     * @throws MalformedRecordException if the value is truncated or a length is invalid
     */
    static CurrentAssignmentValue read(RecordFieldReader in) {
        int memberEpoch = in.int32();
        int previousMemberEpoch = in.int32();
        MemberState state = MemberState.of(in.int8());
        Map<AssignedPartition, Integer> assigned = PartitionLists.readEpochs(in, memberEpoch);
        Map<AssignedPartition, Integer> pendingRevocation = PartitionLists.readEpochs(in, memberEpoch);
        in.skipTaggedFields();
        return new CurrentAssignmentValue(memberEpoch, previousMemberEpoch, state, assigned, pendingRevocation);
    }
}
