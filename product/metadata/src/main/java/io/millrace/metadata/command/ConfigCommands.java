package io.millrace.metadata.command;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.ElectionSettings;
import io.millrace.metadata.MetadataCommand.ChangeConfigs;
import io.millrace.metadata.MetadataCommand.ConfigChange;
import io.millrace.metadata.MetadataLog.Applied;
import io.millrace.metadata.PartitionChangeBuilder;
import io.millrace.metadata.PartitionImage;
import io.millrace.metadata.RefusedCommandException;
import io.millrace.metadata.TopicImage;
import io.millrace.metadata.config.keys.BrokerAclKeys;
import io.millrace.metadata.legacy.LegacyRule;
import io.millrace.metadata.team.TeamRules;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.protocol.Errors;
import org.pcollections.PMap;

/** Applies changes of dynamic configuration and of typed state. The handler that built the command has validated the values. */
final class ConfigCommands {
    private ConfigCommands() {}

    static Applied change(ClusterImage image, ChangeConfigs command) {
        Map<ConfigResource, PMap<String, String>> changed = new HashMap<>();
        for (ConfigChange change : command.changes()) {
            requireValid(image, change.resource());
            PMap<String, String> before = changed.getOrDefault(change.resource(), image.configs(change.resource()));
            changed.put(change.resource(), before.minusAll(change.remove()).plusAll(change.set()));
        }
        ImageBuilder next = ImageBuilder.of(image);
        changed.forEach(next::configs);
        StateCommands.change(image, next, command.state());
        Stream.concat(
                        changed.keySet().stream()
                                .filter(resource -> resource.type() == ConfigResource.Type.GROUP)
                                .map(ConfigResource::name),
                        command.state().stream().flatMap(change -> change.group().stream()))
                .forEach(group -> TeamRules.requireGroupConfigs(image, next.image(), group));
        if (!LegacyRule.SINGLE_NODE_ELECTIONS.appliesTo(image)) {
            command.changes().stream()
                    .filter(ConfigCommands::affectsElections)
                    .forEach(change -> updatePartitions(next, change.resource()));
            if (StateCommands.affectElections(command.state())) {
                updatePartitions(next, ElectionSettings.ALL_BROKERS);
            }
        }
        if (!LegacyRule.NO_ENFORCEMENT.appliesTo(image)
                && command.changes().stream().anyMatch(ConfigCommands::addsSuperUsers)) {
            next.access(image.access().enforce());
        }
        MoveRequestCommands.cancelUncordonedDrains(image, next);
        return next.done();
    }

    private static boolean addsSuperUsers(ConfigChange change) {
        return change.resource().type() == ConfigResource.Type.BROKER
                && !change.set().getOrDefault(BrokerAclKeys.SUPER_USERS, "").isBlank();
    }

    private static boolean affectsElections(ConfigChange change) {
        return Stream.concat(change.set().keySet().stream(), change.remove().stream())
                .anyMatch(ElectionSettings.KEYS::contains);
    }

    /**
     * Updates eligible replicas and leaders after a change of their settings. For example, with a lower min.insync.replicas the leader can
     * commit records that eligible replicas do not have, so they are no longer eligible.
     */
    private static void updatePartitions(ImageBuilder next, ConfigResource resource) {
        ClusterImage image = next.image();
        Collection<TopicImage> topics = switch (resource.type()) {
            case TOPIC -> List.of(next.topic(resource.name()));
            case BROKER ->
                resource.equals(ElectionSettings.ALL_BROKERS) ? image.topics().values() : List.of();
            default -> List.of();
        };
        for (TopicImage topic : topics) {
            ElectionSettings settings = ElectionSettings.of(image, topic.name());
            for (int index = 0; index < topic.partitions().size(); index++) {
                PartitionImage partition = topic.partitions().get(index);
                next.partition(
                        topic.name(), index, new PartitionChangeBuilder(partition, settings, image.brokers()).build());
            }
        }
    }

    private static void requireValid(ClusterImage image, ConfigResource resource) {
        switch (resource.type()) {
            case TOPIC -> requireTopic(image, resource.name());
            case BROKER -> requireBrokerId(resource.name());
            case GROUP, CLIENT_METRICS -> requireName(resource);
            case BROKER_LOGGER, UNKNOWN ->
                throw new RefusedCommandException(
                        Errors.INVALID_REQUEST,
                        "The cluster stores no configuration for resources of type " + resource.type());
        }
    }

    static void requireTopic(ClusterImage image, String name) {
        if (!image.topics().containsKey(name)) {
            throw new RefusedCommandException(
                    Errors.UNKNOWN_TOPIC_OR_PARTITION, "The topic '" + name + "' does not exist.");
        }
    }

    /** The name is empty for the default of all brokers. A broker can be configured before it registers. */
    private static void requireBrokerId(String name) {
        if (!name.isEmpty() && !name.chars().allMatch(c -> c >= '0' && c <= '9')) {
            throw new RefusedCommandException(
                    Errors.INVALID_REQUEST, "Invalid broker id '" + name + "': it must be a number");
        }
    }

    private static void requireName(ConfigResource resource) {
        if (resource.name().isEmpty()) {
            throw new RefusedCommandException(
                    Errors.INVALID_REQUEST, "The name of the " + resource.type() + " resource is empty");
        }
    }
}
