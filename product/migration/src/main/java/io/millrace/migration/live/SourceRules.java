package io.millrace.migration.live;

import io.millrace.metadata.InternalTopics;
import io.millrace.metadata.config.TopicOrigin;
import io.millrace.migration.MigrationException;
import io.millrace.migration.cluster.ClusterIdentity;
import io.millrace.migration.cluster.ClusterPolicies;
import io.millrace.migration.cluster.OriginRules;
import io.millrace.migration.cluster.TopicDefinition;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;

/** Decides whether the source of a migration is still the cluster from which the target has its data. Pure. */
final class SourceRules {
    private static final String KEPT =
            " The copy has stopped, and has deleted nothing. The target may have the only copy of the data: keep it.";

    private SourceRules() {}

    /** @throws MigrationException if the source has been replaced or emptied while the migration runs */
    static void requireSameSource(ClusterIdentity before, ClusterIdentity now) {
        before.replacementIn(now).ifPresent(change -> {
            throw new MigrationException("The source " + change + '.' + KEPT + " Check --from.");
        });
    }

    /**
     * Finds an emptied source that had no topics to recognise it by.
     *
     * @param hadTopics whether the source had topics when the earlier policies were read
     */
    static void requireSomePolicies(boolean hadTopics, ClusterPolicies before, ClusterPolicies now) {
        if (!hadTopics && isEmpty(now) && before.acls().size() + before.quotas().size() > 0) {
            throw new MigrationException(
                    "The source has no ACLs, quotas or users any more, so it may have lost its data." + KEPT
                            + " If you have removed them, do the same in the target, and run the command again.");
        }
    }

    private static boolean isEmpty(ClusterPolicies policies) {
        return policies.acls().isEmpty()
                && policies.quotas().isEmpty()
                && policies.users().isEmpty();
    }

    /**
     * Compares the source with what earlier runs have copied. A target can have topics from several clusters.
     *
     * @param selected the topics to copy
     * @param origins of the target's topics
     * @return a warning if the target has topics from another cluster
     * @throws MigrationException if the source has replaced the cluster of an earlier run
     */
    static Optional<String> checkEarlierCopies(
            ClusterIdentity source, List<TopicDefinition> selected, Map<String, TopicOrigin> origins) {
        Map<String, TopicOrigin> known = new TreeMap<>(origins);
        known.values().removeIf(origin -> origin.clusterId().isEmpty());
        if (!known.isEmpty() && source.topicIds().keySet().stream().allMatch(InternalTopics::isReserved)) {
            String topic = known.keySet().iterator().next();
            throw new MigrationException("The source, cluster " + source.clusterId() + ", has no topics, but "
                    + describe(topic, known) + KEPT + " Check --from.");
        }
        known.values().removeIf(origin -> origin.clusterId().equals(source.clusterId()));
        for (TopicDefinition topic : selected) {
            TopicOrigin origin = known.get(topic.name());
            if (origin != null && !OriginRules.areRelated(topic, origin)) {
                throw new MigrationException(
                        "The source is the cluster " + source.clusterId() + ", but " + describe(topic.name(), known)
                                + KEPT + " Check --from. To copy the other topics of this source, add --exclude "
                                + topic.name() + '.');
            }
        }
        selected.forEach(topic -> known.remove(topic.name()));
        return known.keySet().stream()
                .findFirst()
                .map(topic -> "The source is the cluster " + source.clusterId() + ", but " + describe(topic, known)
                        + " Topics from other clusters stay as they are.");
    }

    private static String describe(String topic, Map<String, TopicOrigin> origins) {
        return "the target has copied topic " + topic + " from the cluster "
                + Objects.requireNonNull(origins.get(topic)).clusterId() + '.';
    }
}
