package io.millrace.coordinator.group.streams;

import io.millrace.coordinator.group.record.StreamsTask;
import io.millrace.coordinator.group.record.StreamsTasks;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.TaskIds;
import org.jspecify.annotations.Nullable;

/**
 * The tasks that a member says it has.
 *
 * @param isKnown whether the request says so. Members omit tasks that have not changed
 * @param isJoining whether the member joins: then it has no tasks, and expects no response with more
 */
record ReportedTasks(StreamsTasks tasks, boolean isKnown, boolean isJoining) {
    static ReportedTasks of(StreamsGroupHeartbeatRequestData request) {
        boolean isJoining = request.memberEpoch() == 0;
        StreamsTasks tasks = new StreamsTasks(
                tasks(request.activeTasks()), tasks(request.standbyTasks()), tasks(request.warmupTasks()));
        return new ReportedTasks(tasks, isJoining || request.activeTasks() != null, isJoining);
    }

    private static Set<StreamsTask> tasks(@Nullable List<TaskIds> subtopologies) {
        Set<StreamsTask> tasks = new HashSet<>();
        if (subtopologies != null) {
            subtopologies.forEach(subtopology -> subtopology
                    .partitions()
                    .forEach(partition -> tasks.add(new StreamsTask(subtopology.subtopologyId(), partition))));
        }
        return tasks;
    }

    boolean hasGivenUp(StreamsTasks revoked) {
        return isKnown && tasks.isDisjoint(revoked);
    }
}
