package io.millrace.coordinator.group.type;

import io.millrace.coordinator.CoordinatorResult;
import io.millrace.coordinator.Timer;
import io.millrace.coordinator.Timestamps;
import io.millrace.coordinator.group.GroupShardCommand;
import io.millrace.coordinator.group.state.GroupShardChange;
import java.util.List;

/**
 * Handles the events that concern all groups of one type in a shard. Requests go to methods of the implementations, as
 * they differ between the types. Used by the thread of the shard.
 */
public interface GroupTypeHandler {
    /** Starts the sessions and other timers of all groups, after the shard was loaded from the log. */
    CoordinatorResult<GroupShardCommand, GroupShardChange> onLoaded(Timestamps now);

    /** Handles topics that were created or deleted, or got other partitions or replicas. */
    CoordinatorResult<GroupShardCommand, GroupShardChange> onTopicsChanged(List<String> topics, Timestamps now);

    /**
     * All timers that the current state of the groups needs. The runtime asks for them after it has reverted changes.
     */
    List<Timer<GroupShardCommand>> timers();
}
