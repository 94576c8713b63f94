package io.millrace.metadata;

import io.millrace.metadata.standby.CopyMark;
import io.millrace.metadata.standby.PairRole;
import io.millrace.metadata.standby.StandbyLink;
import java.util.Collection;
import java.util.Optional;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;

/**
 * Says what clients cannot change, and why. Handlers, limits and the registry ask here, so that they need not know the standby. A partition
 * has its own answer for records, which changes only with its leader epoch.
 */
public final class ReadOnly {
    private ReadOnly() {}

    /** Whether another cluster decides the topics and schemas of this one. */
    public static boolean followsAnotherCluster(ClusterImage image) {
        return image.state().has(StateParts.STANDBY_LINK);
    }

    /** Returns the reason why only brokers can change the settings and partitions of a topic. */
    public static Optional<String> topic(ClusterImage image, String topic) {
        return StandbyMarks.of(image, topic).isReadOnly()
                ? Optional.of("The topic " + topic + " is a copy in this standby. Change it on the primary."
                        + upgradeAdvice(image))
                : Optional.empty();
    }

    /** A director of version 1.2 changes copies as a client, and shows the refusal in the status until its broker is upgraded. */
    private static String upgradeAdvice(ClusterImage image) {
        return image.brokers().values().stream()
                        .anyMatch(broker -> image.isLowestActiveBroker(broker.id())
                                && !broker.featureLevels().contains(FeatureLevel.TYPED_STATE))
                ? " The primary's changes arrive when this cluster's broker with the lowest id is upgraded."
                : "";
    }

    /** Returns the reason why a former primary creates no topic of this name: the new primary would lack its records. */
    public static Optional<String> newTopic(ClusterImage image, String topic) {
        return linkOfFormerPrimary(image)
                .filter(link -> belongsToPrimary(link, topic))
                .map(link -> "This cluster is no longer the primary. Create the topic " + topic + " on "
                        + link.primaryAddress() + '.');
    }

    /**
     * Returns the reason why a standby creates no topic of this name for a client: it would acknowledge the records of a producer that has the
     * wrong address, and could not copy the primary's topic. Topics outside the link are this cluster's own.
     */
    public static Optional<String> topicOfClient(ClusterImage image, String topic) {
        return StandbyMarks.link(image)
                .filter(link -> link.phase() != StandbyLink.Phase.PROMOTED && belongsToPrimary(link, topic))
                .map(
                        link -> "This cluster is a standby, so create the topic " + topic + " on "
                                + link.primaryAddress()
                                + ". For a topic of its own, first add the name to --exclude of 'millrace standby create --from HOST:PORT'.");
    }

    private static boolean belongsToPrimary(StandbyLink link, String topic) {
        return !InternalTopics.isReserved(topic) && link.selection().test(topic);
    }

    /** Whether a group cannot commit offsets for a topic, because the new primary would not get them. This also binds brokers. */
    public static boolean refusesOffsets(ClusterImage image, String group, String topic) {
        return linkOfFormerPrimary(image).isPresent()
                && linkThatCopies(image, group, topic).isPresent();
    }

    /**
     * Returns the reason why clients cannot change offsets or take jobs for a group in a topic. An offset of this cluster would make the group
     * skip records after a promotion, if the primary has that group or gets it later.
     */
    public static Optional<String> group(ClusterImage image, String group, String topic) {
        return linkThatCopies(image, group, topic)
                .map(
                        link -> "This cluster is a standby, and copies the offsets of the group " + group
                                + " from its primary. Run the same command with --bootstrap " + link.primaryAddress()
                                + ". For a group of its own, first add the name to --exclude-group of 'millrace standby create --from HOST:PORT'.");
    }

    /** Whether a standby sets a group's offsets in a topic even while the group has members. Those members can neither commit nor take jobs there. */
    public static boolean copiesOffsets(ClusterImage image, String group, String topic) {
        return StandbyMarks.of(image, topic).role() == CopyMark.Role.COPY
                && linkThatCopies(image, group, topic).isPresent();
    }

    /** Below feature level 12, a standby accepts all commits, because its director may be a client. */
    private static Optional<StandbyLink> linkThatCopies(ClusterImage image, String group, String topic) {
        return StandbyMarks.link(image)
                .filter(link -> StandbyMarks.storesRoles(image)
                        && StandbyMarks.of(image, topic).isReadOnly()
                        && !link.isOwnGroup(group));
    }

    /**
     * Returns the reason why clients cannot delete a group: the next cut would restore it, or the new primary would keep it.
     *
     * @param topics those in which the group has offsets
     */
    public static Optional<String> groupDeletion(ClusterImage image, String group, Collection<String> topics) {
        if (group.equals(StandbyLink.SAVED_CUT_GROUP)) {
            return StandbyMarks.link(image)
                    .filter(_ -> StandbyMarks.storesRoles(image))
                    .map(_ -> "This standby stores its last cut in the group " + group + ". A promotion deletes it.");
        }
        // Version 1.2 kept the groups that the primary had deleted. The operator removes them before the link gets its
        // own groups.
        boolean isFromLevel11 =
                StandbyMarks.link(image).flatMap(StandbyLink::ownGroups).isEmpty()
                        && linkOfFormerPrimary(image).isEmpty();
        return topics.stream()
                .filter(_ -> !isFromLevel11)
                .flatMap(topic -> group(image, group, topic).stream())
                .findFirst();
    }

    private static Optional<StandbyLink> linkOfFormerPrimary(ClusterImage image) {
        return StandbyMarks.link(image)
                .filter(link -> StandbyMarks.role(image, link.primaryId()).refusesClients());
    }

    /** Whether a transaction that has written to a topic cannot commit. */
    public static boolean refusesCommits(ClusterImage image, String topic) {
        return StandbyMarks.of(image, topic).isReadOnly() && !isYielding(image);
    }

    /** Whether a transaction that has sent an offset of a group in a topic cannot commit. */
    public static boolean refusesCommits(ClusterImage image, String group, String topic) {
        return group(image, group, topic).isPresent() && !isYielding(image);
    }

    /** Open transactions can commit during a planned switch, which still copies their markers and offsets. */
    private static boolean isYielding(ClusterImage image) {
        return StandbyMarks.link(image)
                .filter(link -> StandbyMarks.role(image, link.primaryId()).kind() == PairRole.Kind.YIELDING)
                .isPresent();
    }

    /** Whether a copy has no cleanup policy, because it delays the primary's change of the policy. An operator can then choose one. */
    public static boolean awaitsCleanupPolicy(ClusterImage image, String topic) {
        String key = TopicConfig.CLEANUP_POLICY_CONFIG;
        return image.state()
                        .get(StateParts.COPY_DELAYS, topic)
                        .filter(delays -> delays.settings().containsKey(key))
                        .isPresent()
                && ""
                        .equals(image.configs(new ConfigResource(ConfigResource.Type.TOPIC, topic))
                                .get(key));
    }

    /** Returns the reason why the registry takes no new schemas. */
    public static Optional<String> schemas(ClusterImage image) {
        return followsAnotherCluster(image)
                ? Optional.of(
                        "This cluster is a standby, and its primary assigns the ids of schemas. Register the schema there.")
                : Optional.empty();
    }

    /** Returns the reason why clients cannot delete or import schemas, or change their settings. A later copy would not undo that. */
    public static Optional<String> schemaChanges(ClusterImage image) {
        return StandbyMarks.link(image)
                .filter(_ -> hasOnlyGuardingBrokers(image))
                .map(link -> "This cluster is a standby, and copies the schemas from its primary. Make the change on "
                        + link.primaryAddress()
                        + ". If the primary is lost, run 'millrace standby promote --force' here first.");
    }

    /** Whether no broker runs version 1.2, which copies from the primary as any client would. */
    public static boolean hasOnlyGuardingBrokers(ClusterImage image) {
        return image.brokers().values().stream()
                .allMatch(broker -> broker.featureLevels().contains(FeatureLevel.TYPED_STATE));
    }

    /** Returns the message for a producer whose partition is read-only. */
    public static String recordsMessage(String topic) {
        return "The topic " + topic + " is read-only, because this cluster is a standby. Write to its primary.";
    }
}
