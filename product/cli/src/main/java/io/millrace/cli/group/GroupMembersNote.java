package io.millrace.cli.group;

import io.millrace.cli.command.AdminCommand;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.GroupState;

/** Tells the reader of a preview that the members of a group can make the cluster refuse the change. */
final class GroupMembersNote {
    private GroupMembersNote() {}

    /** Returns a further line, or empty text if the group has no members. */
    static String of(Admin admin, String group) {
        boolean hasMembers = AdminCommand.await(admin.listGroups().valid()).stream()
                .filter(listed -> listed.groupId().equals(group))
                .flatMap(listed -> listed.groupState().stream())
                .anyMatch(state -> state != GroupState.EMPTY && state != GroupState.DEAD);
        return hasMembers
                ? "\nGroup " + group + " has members. The change is refused until those that it affects have stopped."
                : "";
    }
}
