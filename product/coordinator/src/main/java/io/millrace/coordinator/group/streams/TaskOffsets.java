package io.millrace.coordinator.group.streams;

import io.millrace.coordinator.group.record.StreamsTask;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.TaskOffset;

/**
 * The changelog offsets that a member has reported for the tasks whose state it has. Each is the sum over the changelogs of
 * a task. They are not persistent, as in Kafka.
 *
 * @param offsets the position of the member's state
 * @param endOffsets the end of the changelogs
 */
public record TaskOffsets(Map<StreamsTask, Long> offsets, Map<StreamsTask, Long> endOffsets) {
    static final TaskOffsets NONE = new TaskOffsets(Map.of(), Map.of());

    /** Merges the lists of a heartbeat. Members omit a list that has not changed. */
    TaskOffsets with(StreamsGroupHeartbeatRequestData request, TopologyCheck topology) {
        return new TaskOffsets(
                request.taskOffsets() == null ? offsets : byTask(request.taskOffsets(), topology),
                request.taskEndOffsets() == null ? endOffsets : byTask(request.taskEndOffsets(), topology));
    }

    /** Keeps only the tasks of the topology, and one copy of each subtopology ID, which limits the memory of a member. */
    private static Map<StreamsTask, Long> byTask(List<TaskOffset> reported, TopologyCheck topology) {
        Map<StreamsTask, Long> byTask = new TreeMap<>();
        for (TaskOffset offset : reported) {
            StreamsTask task = new StreamsTask(offset.subtopologyId(), offset.partition());
            if (topology.contains(task)) {
                byTask.put(new StreamsTask(task.subtopology().intern(), task.partition()), offset.offset());
            }
        }
        return Collections.unmodifiableMap(byTask);
    }
}
