package io.millrace.coordinator.group.state;

import io.millrace.coordinator.CoordinatorResult;
import io.millrace.coordinator.Reply;
import io.millrace.coordinator.ReplyHandle;
import io.millrace.coordinator.Timer;
import io.millrace.coordinator.group.GroupShardCommand;
import io.millrace.coordinator.group.record.GroupRecord;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/** Creates the results of commands to a shard of groups. */
public final class GroupResults {
    /** Changes nothing and replies to no request. */
    public static final CoordinatorResult<GroupShardCommand, GroupShardChange> NONE =
            new CoordinatorResult<>(List.of(), List.of(), List.of(), true);

    private GroupResults() {}

    /** Replies to a request and changes nothing. */
    public static <T> CoordinatorResult<GroupShardCommand, GroupShardChange> reply(
            ReplyHandle<T> replyHandle, T response) {
        return new CoordinatorResult<>(List.of(), List.of(new Reply<>(replyHandle, response)), List.of(), true);
    }

    /** Applies changes and replies to a request. All records go into one batch, so the log gets all of them or none. */
    public static <T> CoordinatorResult<GroupShardCommand, GroupShardChange> atomic(
            List<GroupShardChange> changes, ReplyHandle<T> replyHandle, T response) {
        return new CoordinatorResult<>(changes, List.of(new Reply<>(replyHandle, response)), List.of(), true);
    }

    /** Applies changes and replies to a request. The records may be split into several batches. */
    public static <T> CoordinatorResult<GroupShardCommand, GroupShardChange> splittable(
            List<GroupShardChange> changes, ReplyHandle<T> replyHandle, T response) {
        return new CoordinatorResult<>(changes, List.of(new Reply<>(replyHandle, response)), List.of(), false);
    }

    /** The changes that these records make. */
    public static List<GroupShardChange> logged(Collection<? extends GroupRecord> records) {
        return records.stream()
                .<GroupShardChange>map(GroupShardChange.Logged::new)
                .toList();
    }

    /** Adds changes before those of a result. */
    public static CoordinatorResult<GroupShardCommand, GroupShardChange> prepend(
            List<GroupShardChange> changes, CoordinatorResult<GroupShardCommand, GroupShardChange> result) {
        List<GroupShardChange> all = new ArrayList<>(changes);
        all.addAll(result.changes());
        return new CoordinatorResult<>(all, result.replies(), result.timers(), result.atomic());
    }

    /** Combines independent results, for example of several groups. Their records may be written in several batches. */
    public static CoordinatorResult<GroupShardCommand, GroupShardChange> merge(
            List<CoordinatorResult<GroupShardCommand, GroupShardChange>> results) {
        List<GroupShardChange> changes = new ArrayList<>();
        List<Reply<?>> replies = new ArrayList<>();
        List<Timer<GroupShardCommand>> timers = new ArrayList<>();
        for (CoordinatorResult<GroupShardCommand, GroupShardChange> result : results) {
            changes.addAll(result.changes());
            replies.addAll(result.replies());
            timers.addAll(result.timers());
        }
        return new CoordinatorResult<>(changes, replies, timers, false);
    }
}
