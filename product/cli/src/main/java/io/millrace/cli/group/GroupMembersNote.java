package io.millrace.cli.group;

import io.millrace.cli.report.AdminFacts;
import org.apache.kafka.clients.admin.Admin;

/** Tells the reader of a preview that the members of a group can make the cluster refuse the change. */
final class GroupMembersNote {
    private GroupMembersNote() {}

    /** Returns a further line, or empty text if the group has no members. */
    static String of(Admin admin, String group) {
        return AdminFacts.groupsWithMembers(admin).contains(group)
                ? "\nGroup " + group + " has members. The change is refused until those that it affects have stopped."
                : "";
    }
}
