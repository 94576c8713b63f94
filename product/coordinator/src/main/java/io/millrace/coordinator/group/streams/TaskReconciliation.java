package io.millrace.coordinator.group.streams;

import io.millrace.coordinator.group.record.MemberState;
import io.millrace.coordinator.group.record.StreamsMemberAssignment;
import io.millrace.coordinator.group.record.StreamsTask;
import io.millrace.coordinator.group.record.StreamsTasks;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Moves a member of a streams group towards its target assignment:
 *
 * <pre>
 * has tasks outside of the target   keeps its epoch until it reports that it has given them up
 * otherwise                         moves to the assignment epoch and gets all target tasks that are free
 * </pre>
 *
 * So a task gets a new active member only after the previous one has stopped. Members of one process share a state
 * directory, so only one of them can have a task, in any role. A member that has a standby task keeps it until it can
 * process the task itself.
 */
final class TaskReconciliation {
    private TaskReconciliation() {}

    /** Returns the next assignment of a member, or the current one if nothing changes. */
    static StreamsMemberAssignment next(StreamsGroupState group, StreamsMember member, ReportedTasks reported) {
        StreamsMemberAssignment current = member.assignment();
        boolean mustWait =
                current.state() == MemberState.UNREVOKED_PARTITIONS && !reported.hasGivenUp(current.revoking());
        if (mustWait || member.isReconciled(group.assignmentEpoch().epoch())) {
            return current;
        }
        StreamsTasks target = group.targetAssignment(member.memberId());
        StreamsTasks assigned = current.assigned();
        StreamsTasks surplus = assigned.without(target);
        StreamsTasks revoked = new StreamsTasks(
                surplus.active(), minus(surplus.standby(), target.active()), minus(surplus.warmup(), target.active()));
        return revoked.isEmpty() || (reported.isJoining() && reported.hasGivenUp(revoked))
                ? advance(group, member, target)
                : revoke(current, revoked, target);
    }

    private static StreamsMemberAssignment revoke(
            StreamsMemberAssignment current, StreamsTasks revoked, StreamsTasks target) {
        StreamsTasks kept = current.assigned().without(revoked);
        Set<StreamsTask> standby = new HashSet<>(kept.standby());
        revoked.active().stream().filter(target.standby()::contains).forEach(standby::add);
        return new StreamsMemberAssignment(
                current.epoch(),
                current.previousEpoch(),
                MemberState.UNREVOKED_PARTITIONS,
                new StreamsTasks(kept.active(), standby, kept.warmup()),
                revoked,
                current.activeSince());
    }

    private static StreamsMemberAssignment advance(StreamsGroupState group, StreamsMember member, StreamsTasks target) {
        StreamsMemberAssignment current = member.assignment();
        int epoch = group.assignmentEpoch().epoch();
        OtherMembers others = OtherMembers.of(group, member);
        Map<StreamsTask, Integer> active = new HashMap<>();
        Set<StreamsTask> standby = new HashSet<>();
        Set<StreamsTask> warmup = new HashSet<>();
        for (StreamsTask task : target.active()) {
            Integer since = current.assigned().active().contains(task)
                    ? current.activeSince().get(task)
                    : null;
            if (since != null) {
                active.put(task, since);
            } else if (others.allowActive(task)) {
                active.put(task, epoch);
            } else if (current.assigned().standby().contains(task)) {
                standby.add(task);
            } else if (current.assigned().warmup().contains(task)) {
                warmup.add(task);
            }
        }
        addFree(target.standby(), others, standby);
        addFree(target.warmup(), others, warmup);
        StreamsTasks assigned = new StreamsTasks(active.keySet(), standby, warmup);
        return new StreamsMemberAssignment(
                epoch,
                epoch == current.epoch() ? current.previousEpoch() : current.epoch(),
                assigned.equals(target) ? MemberState.STABLE : MemberState.UNRELEASED_PARTITIONS,
                assigned,
                StreamsTasks.NONE,
                active);
    }

    private static void addFree(Set<StreamsTask> target, OtherMembers others, Set<StreamsTask> assigned) {
        target.stream().filter(task -> !others.onSameProcess().contains(task)).forEach(assigned::add);
    }

    private static Set<StreamsTask> minus(Set<StreamsTask> tasks, Collection<StreamsTask> removed) {
        Set<StreamsTask> left = new HashSet<>(tasks);
        left.removeAll(removed);
        return left;
    }

    /**
     * The tasks of the other members, including those that they have yet to give up.
     *
     * @param onSameProcess tasks in any role of members on the process of the member
     */
    private record OtherMembers(Set<StreamsTask> active, Set<StreamsTask> onSameProcess) {
        static OtherMembers of(StreamsGroupState group, StreamsMember member) {
            Set<StreamsTask> active = new HashSet<>();
            Set<StreamsTask> onSameProcess = new HashSet<>();
            for (StreamsMember other : group.members().values()) {
                if (other.memberId().equals(member.memberId())) {
                    continue;
                }
                StreamsMemberAssignment assignment = other.assignment();
                active.addAll(assignment.activeSince().keySet());
                if (other.metadata().processId().equals(member.metadata().processId())) {
                    for (StreamsTasks tasks : new StreamsTasks[] {assignment.assigned(), assignment.revoking()}) {
                        onSameProcess.addAll(tasks.active());
                        onSameProcess.addAll(tasks.standby());
                        onSameProcess.addAll(tasks.warmup());
                    }
                }
            }
            return new OtherMembers(active, onSameProcess);
        }

        boolean allowActive(StreamsTask task) {
            return !active.contains(task) && !onSameProcess.contains(task);
        }
    }
}
