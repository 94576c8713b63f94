package io.millrace.metadata.command;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.MetadataCommand.ChangeState;
import io.millrace.metadata.StateParts;
import io.millrace.metadata.access.UserGroups;
import io.millrace.metadata.state.GroupNames;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.apache.kafka.common.security.auth.KafkaPrincipal;

/**
 * The groups that {@code super.users} in the configuration files of brokers has named before groups could match. They stay inactive
 * until an administrator activates them, also when the last ACL for them is deleted.
 */
public final class SuperGroupsInFiles {
    private SuperGroupsInFiles() {}

    public static Set<String> in(ClusterImage image) {
        return image.brokers().keySet().stream()
                .flatMap(broker -> of(image, broker).stream())
                .collect(Collectors.toSet());
    }

    private static Set<String> of(ClusterImage image, int broker) {
        return image.state().get(StateParts.SUPER_GROUPS_IN_FILE, broker).stream()
                .flatMap(groups -> groups.names().stream())
                .collect(Collectors.toSet());
    }

    /** The command of a starting broker; empty if its groups are stored already. It adds the inactive ones, and drops those that have left the file. */
    public static Optional<ChangeState> announce(ClusterImage image, int broker, Set<KafkaPrincipal> superUsers) {
        Set<String> stored = of(image, broker);
        Set<String> groups = superUsers.stream()
                .flatMap(principal -> UserGroups.name(principal.toString()).stream())
                .filter(group -> stored.contains(group)
                        || image.access().groups().inactive().contains(group))
                .collect(Collectors.toCollection(TreeSet::new));
        if (groups.equals(stored)) {
            return Optional.empty();
        }
        return Optional.of(new ChangeState(
                groups.isEmpty()
                        ? StateParts.SUPER_GROUPS_IN_FILE.remove(broker)
                        : StateParts.SUPER_GROUPS_IN_FILE.set(broker, new GroupNames(List.copyOf(groups)))));
    }
}
