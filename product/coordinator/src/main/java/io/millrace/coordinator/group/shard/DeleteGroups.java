package io.millrace.coordinator.group.shard;

import io.millrace.coordinator.CoordinatorResult;
import io.millrace.coordinator.group.GroupShardCommand;
import io.millrace.coordinator.group.GroupShardCommand.Delete;
import io.millrace.coordinator.group.offsets.OffsetTombstones;
import io.millrace.coordinator.group.record.GroupRecord;
import io.millrace.coordinator.group.state.Group;
import io.millrace.coordinator.group.state.GroupResults;
import io.millrace.coordinator.group.state.GroupShardChange;
import io.millrace.coordinator.group.state.GroupStore;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.message.DeleteGroupsResponseData.DeletableGroupResult;
import org.apache.kafka.common.protocol.Errors;

/** Serves DeleteGroups, versions 0 to 2, for one group. Only groups without members can be deleted. */
final class DeleteGroups {
    private DeleteGroups() {}

    static CoordinatorResult<GroupShardCommand, GroupShardChange> delete(GroupStore store, Delete command) {
        Group group = store.group(command.groupId());
        DeletableGroupResult response = new DeletableGroupResult().setGroupId(command.groupId());
        if (group == null) {
            return GroupResults.reply(command.replyHandle(), response.setErrorCode(Errors.GROUP_ID_NOT_FOUND.code()));
        }
        if (!group.isEmpty()) {
            return GroupResults.reply(command.replyHandle(), response.setErrorCode(Errors.NON_EMPTY_GROUP.code()));
        }
        List<GroupRecord> tombstones = new ArrayList<>(OffsetTombstones.ofGroup(store, group.groupId()));
        tombstones.addAll(group.tombstones());
        return GroupResults.splittable(GroupResults.logged(tombstones), command.replyHandle(), response);
    }
}
