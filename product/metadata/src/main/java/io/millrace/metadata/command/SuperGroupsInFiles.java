package io.millrace.metadata.command;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.MetadataCommand.ChangeConfigs;
import io.millrace.metadata.MetadataCommand.ConfigChange;
import io.millrace.metadata.access.UserGroups;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.security.auth.KafkaPrincipal;

/**
 * The groups that {@code super.users} in the configuration files of brokers has named before groups could match. They stay inactive
 * until an administrator activates them, also when the last ACL for them is deleted.
 *
 * <p>They are stored with the configuration of all brokers, under names that clients neither see nor set.
 */
public final class SuperGroupsInFiles {
    private static final ConfigResource ALL_BROKERS = new ConfigResource(ConfigResource.Type.BROKER, "");
    private static final String PREFIX = "millrace.super.groups.on.broker.";
    /** As in {@code super.users}, so no name contains it. */
    private static final String SEPARATOR = ";";

    private SuperGroupsInFiles() {}

    public static Set<String> in(ClusterImage image) {
        return image.brokers().keySet().stream()
                .flatMap(broker -> of(image, broker).stream())
                .collect(Collectors.toSet());
    }

    private static Set<String> of(ClusterImage image, int broker) {
        return Stream.ofNullable(image.configs(ALL_BROKERS).get(PREFIX + broker))
                .flatMap(names -> Stream.of(names.split(SEPARATOR, -1)))
                .collect(Collectors.toSet());
    }

    /** The command of a starting broker; empty if its groups are stored already. It adds the inactive ones, and drops those that have left the file. */
    public static Optional<ChangeConfigs> announce(ClusterImage image, int broker, Set<KafkaPrincipal> superUsers) {
        Set<String> stored = of(image, broker);
        Set<String> groups = superUsers.stream()
                .flatMap(principal -> UserGroups.name(principal.toString()).stream())
                .filter(group -> stored.contains(group)
                        || image.access().groups().inactive().contains(group))
                .collect(Collectors.toCollection(TreeSet::new));
        if (groups.equals(stored)) {
            return Optional.empty();
        }
        String key = PREFIX + broker;
        return Optional.of(new ChangeConfigs(List.of(
                groups.isEmpty()
                        ? new ConfigChange(ALL_BROKERS, Map.of(), List.of(key))
                        : new ConfigChange(ALL_BROKERS, Map.of(key, String.join(SEPARATOR, groups)), List.of()))));
    }
}
