package io.millrace.metadata.command;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.MetadataCommand.AlterUserGroups;
import io.millrace.metadata.MetadataLog.Applied;
import io.millrace.metadata.RefusedCommandException;
import io.millrace.metadata.access.UserGroups;
import io.millrace.metadata.config.keys.BrokerAclKeys;
import io.millrace.metadata.legacy.LegacyRule;
import io.millrace.protocol.state.HeapSizes;
import java.util.Collection;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.protocol.Errors;
import org.pcollections.HashTreePSet;
import org.pcollections.PMap;
import org.pcollections.PSet;

/** Changes the groups of users, and keeps the ACLs for groups from matching that were stored when they could not. */
public final class UserGroupCommands {
    static final int USERS_MAX = 100_000;
    static final int GROUPS_PER_USER_MAX = 200;
    static final int NAME_CHARS_MAX = 1_024;

    private UserGroupCommands() {}

    /** The groups of a cluster. Below their feature level, all that it names are inactive. */
    public static UserGroups in(ClusterImage image) {
        return LegacyRule.NO_USER_GROUPS.appliesTo(image)
                ? UserGroups.of(Map.of(), named(image, image.access().acls()))
                : image.access().groups();
    }

    /** The groups in ACLs and in {@code super.users}, as far as the cluster knows them. */
    private static Set<String> named(ClusterImage image, Collection<AclBinding> acls) {
        Set<String> named = new HashSet<>(UserGroups.namedIn(acls));
        named.addAll(SuperGroupsInFiles.in(image));
        image.configs().forEach((resource, values) -> {
            if (resource.type() == ConfigResource.Type.BROKER) {
                for (String principal :
                        values.getOrDefault(BrokerAclKeys.SUPER_USERS, "").split(";", -1)) {
                    UserGroups.name(principal.strip()).ifPresent(named::add);
                }
            }
        });
        return named;
    }

    /** A group is no longer inactive when the last ACL for it is deleted. */
    static UserGroups afterDeletion(ClusterImage before, Collection<AclBinding> remaining) {
        UserGroups groups = before.access().groups();
        if (groups.inactive().isEmpty()) {
            return groups;
        }
        Set<String> gone = named(before, before.access().acls());
        gone.removeAll(named(before, remaining));
        return groups.withInactive(groups.inactive().minusAll(gone));
    }

    static Applied alter(ClusterImage image, AlterUserGroups command) {
        UserGroups before = image.access().groups();
        PMap<String, PSet<String>> byUser = before.byUser();
        for (var change : command.remove().entrySet()) {
            PSet<String> groups = before.ofUser(change.getKey()).minusAll(change.getValue());
            byUser = with(byUser, change.getKey(), groups);
        }
        for (var change : new TreeMap<>(command.add()).entrySet()) {
            requireName("user", change.getKey());
            change.getValue().forEach(group -> requireName("group", group));
            PSet<String> groups =
                    byUser.getOrDefault(change.getKey(), HashTreePSet.empty()).plusAll(change.getValue());
            requireAtMost(groups.size(), GROUPS_PER_USER_MAX, "User " + change.getKey(), "groups");
            byUser = with(byUser, change.getKey(), groups);
        }
        requireAtMost(byUser.size(), USERS_MAX, "The cluster", "users with groups");
        UserGroups after = new UserGroups(byUser, inactive(image, command));
        return ImageBuilder.of(image).access(image.access().withGroups(after)).done();
    }

    private static PMap<String, PSet<String>> with(
            PMap<String, PSet<String>> byUser, String user, PSet<String> groups) {
        return groups.isEmpty() ? byUser.minus(user) : byUser.plus(user, groups);
    }

    private static PSet<String> inactive(ClusterImage image, AlterUserGroups command) {
        PSet<String> inactive = image.access().groups().inactive();
        Set<String> named = command.deactivate().isEmpty()
                ? Set.of()
                : named(image, image.access().acls());
        for (String group : command.deactivate()) {
            if (named.contains(group) && !inactive.contains(group)) {
                throw new RefusedCommandException(
                        Errors.INVALID_REQUEST,
                        "Group:" + group + " is in use, so it cannot become inactive. Remove its ACLs instead");
            }
        }
        PSet<String> changed = inactive.minusAll(command.activate()).plusAll(command.deactivate());
        requireAtMost(changed.size(), AccessCommands.MAX_ACLS, "The cluster", "inactive groups");
        return changed;
    }

    private static void requireName(String kind, String name) {
        if (name.isBlank() || name.equals(UserGroups.ANY) || name.length() > NAME_CHARS_MAX) {
            throw new RefusedCommandException(
                    Errors.INVALID_REQUEST,
                    "Invalid " + kind + " name '" + HeapSizes.shortened(name) + "': it needs 1 to " + NAME_CHARS_MAX
                            + " characters, and cannot be *");
        }
    }

    private static void requireAtMost(int count, int max, String owner, String things) {
        if (count > max) {
            throw new RefusedCommandException(
                    Errors.POLICY_VIOLATION,
                    owner + " would have " + count + ' ' + things + ", and the limit is " + max
                            + ": remove unused ones");
        }
    }
}
