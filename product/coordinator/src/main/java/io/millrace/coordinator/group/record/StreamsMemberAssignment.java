package io.millrace.coordinator.group.record;

import io.millrace.coordinator.record.RecordFieldReader;
import io.millrace.coordinator.record.RecordFieldWriter;
import java.util.HashMap;
import java.util.Map;

/**
 * The tasks that a member of a streams group has while it moves towards its target assignment. Kafka's
 * StreamsGroupCurrentMemberAssignmentValue.
 *
 * <pre>
 *   int32   member epoch             0: not assigned yet; -2: a static member that has left temporarily
 *   int32   previous member epoch    still accepted, as the response with the current epoch may have been lost
 *   int8    state                    1: stable, 2: must give up tasks, 3: waits for tasks of others
 *   {@link TaskLists}                assigned tasks: active, standby, warm-up
 *   {@link TaskLists}                tasks that the member must give up
 *   tagged fields                    none
 * </pre>
 *
 * @param revoking tasks that the member must give up; no other member gets them before that
 * @param activeSince the member epoch at which each active task of both lists was assigned
 */
public record StreamsMemberAssignment(
        int epoch,
        int previousEpoch,
        MemberState state,
        StreamsTasks assigned,
        StreamsTasks revoking,
        Map<StreamsTask, Integer> activeSince) {
    /** The assignment of a member that has just joined. */
    public static final StreamsMemberAssignment NONE =
            new StreamsMemberAssignment(0, 0, MemberState.STABLE, StreamsTasks.NONE, StreamsTasks.NONE, Map.of());

    public StreamsMemberAssignment {
        activeSince = Map.copyOf(activeSince);
    }

    /** The member epochs at which active tasks of one of the lists were assigned. */
    public Map<StreamsTask, Integer> activeSinceOf(StreamsTasks tasks) {
        Map<StreamsTask, Integer> since = new HashMap<>(activeSince);
        since.keySet().retainAll(tasks.active());
        return since;
    }

    void write(RecordFieldWriter out) {
        out.int32(epoch).int32(previousEpoch).int8(state.code() + 1);
        TaskLists.write(out, assigned, activeSince);
        TaskLists.write(out, revoking, activeSince);
        out.unsignedVarint(0);
    }

    static StreamsMemberAssignment read(RecordFieldReader in) {
        int epoch = in.int32();
        int previousEpoch = in.int32();
        MemberState state = MemberState.of((byte) (in.int8() - 1));
        Map<StreamsTask, Integer> activeSince = new HashMap<>();
        StreamsTasks assigned = TaskLists.readEpochs(in, activeSince, epoch);
        StreamsTasks revoking = TaskLists.readEpochs(in, activeSince, epoch);
        in.skipTaggedFields();
        return new StreamsMemberAssignment(epoch, previousEpoch, state, assigned, revoking, activeSince);
    }
}
