package io.millrace.standby.director;

import com.google.common.collect.Maps;
import io.millrace.api.standby.DescribePrimaryCall.Credential;
import io.millrace.api.standby.DescribePrimaryCall.Primary;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.ElectionSettings;
import io.millrace.metadata.InternalTopics;
import io.millrace.metadata.standby.StandbyLink;
import io.millrace.migration.cluster.ClusterCopy;
import io.millrace.migration.cluster.ClusterPolicies;
import io.millrace.migration.cluster.ClusterSnapshot;
import io.millrace.migration.cluster.PolicyReader;
import io.millrace.migration.records.ClusterLogs;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigResource;
import org.jspecify.annotations.Nullable;

/** Copies the users, ACLs, quotas and dynamic configuration of the primary, and their removal. Used by the director's thread. */
final class PolicyFollowing {
    private static final Pattern DELETING = Pattern.compile("log\\.(retention\\..*|cleanup\\.policy)");

    private final Clusters clusters;
    private final UserCopy users;
    private ClusterPolicies policies = ClusterPolicies.NONE;
    private @Nullable ClusterCopy copy;

    PolicyFollowing(Clusters clusters, StandbyLink link) {
        this.clusters = clusters;
        this.users = new UserCopy(clusters, link);
    }

    ClusterPolicies policies() {
        return policies;
    }

    void read() {
        policies = read(clusters.primary(), "primary", policies);
    }

    private ClusterPolicies read(ClusterLogs cluster, String name, ClusterPolicies before) {
        ClusterPolicies read = new PolicyReader(cluster.admin(), name, true, clusters.warnings).read(before);
        return new ClusterPolicies(read.acls(), read.quotas(), Map.of(), read.configs(), read.userGroups());
    }

    /**
     * Copies what {@link #read} has found.
     *
     * @param wasCopied selects, by their {@link #names}, the entries of this cluster that are removed if the primary lacks them
     */
    void copy(Primary primary, Predicate<String> wasCopied) {
        if (copy == null) {
            ClusterPolicies own = read(clusters.own(), "standby", ClusterPolicies.NONE);
            copy = clusters.newCopy(clusters.primary());
            copy.assumeCopied(own.only(wasCopied));
        }
        users.copy(primary.users(), credential -> wasCopied.test(name(credential)));
        copy.copyGroupsAndPolicies(new ClusterSnapshot(List.of(), List.of(), List.of(), withOwnRetention()));
    }

    /** Topics that are no copies keep the defaults that decide when their records are deleted. The copies get the primary's values one by one. */
    private ClusterPolicies withOwnRetention() {
        ClusterImage image = clusters.latest();
        if (Clusters.marked(image, mark -> !mark.isCopy()).stream().allMatch(InternalTopics::contains)) {
            return policies;
        }
        Map<String, String> ofPrimary = policies.configs().getOrDefault(ElectionSettings.ALL_BROKERS, Map.of());
        Map<String, String> defaults = new HashMap<>(
                Maps.filterKeys(ofPrimary, key -> !DELETING.matcher(key).matches()));
        defaults.putAll(Maps.filterKeys(
                image.configs(ElectionSettings.ALL_BROKERS),
                key -> DELETING.matcher(key).matches()));
        if (!defaults.equals(ofPrimary)) {
            clusters.warnings.add(
                    "This cluster keeps its own defaults for retention and cleanup, because it has topics that are no copies.");
        }
        Map<ConfigResource, Map<String, String>> configs = new HashMap<>(policies.configs());
        configs.put(ElectionSettings.ALL_BROKERS, defaults);
        return new ClusterPolicies(
                policies.acls(), policies.quotas(), policies.users(), configs, policies.userGroups());
    }

    Stream<String> names(Primary primary) {
        return Stream.concat(policies.entryNames(), primary.users().stream().map(PolicyFollowing::name));
    }

    private static String name(Credential credential) {
        return "user " + credential;
    }
}
