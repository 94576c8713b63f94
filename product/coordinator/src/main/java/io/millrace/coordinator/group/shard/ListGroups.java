package io.millrace.coordinator.group.shard;

import io.millrace.coordinator.ShardRouter.ShardList;
import io.millrace.coordinator.group.GroupShardCommand.ListAll;
import io.millrace.coordinator.group.state.GroupStore;
import java.util.List;
import java.util.Locale;
import org.apache.kafka.common.message.ListGroupsResponseData.ListedGroup;
import org.apache.kafka.common.protocol.Errors;

/** Serves ListGroups, versions 0 to 5, for one shard. */
final class ListGroups {
    private ListGroups() {}

    static ShardList<ListedGroup> list(GroupStore store, ListAll command) {
        List<ListedGroup> groups = store.groups().stream()
                .filter(group -> command.types().isEmpty() || command.types().contains(group.typeName()))
                .filter(group -> command.states().isEmpty()
                        || command.states().contains(group.stateName().toLowerCase(Locale.ROOT)))
                .map(group -> new ListedGroup()
                        .setGroupId(group.groupId())
                        .setProtocolType(group.protocolTypeName())
                        .setGroupState(group.stateName())
                        .setGroupType(group.typeName()))
                .toList();
        return new ShardList<>(Errors.NONE, groups);
    }
}
