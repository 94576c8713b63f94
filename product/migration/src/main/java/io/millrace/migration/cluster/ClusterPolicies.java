package io.millrace.migration.cluster;

import io.millrace.metadata.access.UserGroups;
import io.millrace.metadata.standby.CopiedEntries;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.quota.ClientQuotaEntity;

/**
 * The metadata of a cluster that belongs to no topic.
 *
 * @param users the SCRAM users. No broker reveals their passwords or hashes
 * @param configs the dynamic configuration of groups, of client metrics, and for all brokers
 */
public record ClusterPolicies(
        Set<AclBinding> acls,
        Map<ClientQuotaEntity, Map<String, Double>> quotas,
        Map<String, List<ScramCredentialInfo>> users,
        Map<ConfigResource, Map<String, String>> configs,
        UserGroups userGroups) {
    public static final ClusterPolicies NONE =
            new ClusterPolicies(Set.of(), Map.of(), Map.of(), Map.of(), UserGroups.EMPTY);

    public ClusterPolicies withConfigs(Map<ConfigResource, Map<String, String>> others) {
        return new ClusterPolicies(acls, quotas, users, others, userGroups);
    }

    /** Names each ACL, quota, key of a configuration, membership and inactive group. See {@link CopiedEntries}. */
    public Stream<String> entryNames() {
        List<String> names = new ArrayList<>();
        var _ = only(names::add);
        return names.stream();
    }

    /** Returns the entries whose {@linkplain #entryNames names} meet a condition, without the users. */
    public ClusterPolicies only(Predicate<String> names) {
        Map<String, List<String>> members = new HashMap<>();
        userGroups
                .byUser()
                .forEach((user, groups) -> members.put(
                        user,
                        groups.stream()
                                .filter(group -> names.test(CopiedEntries.member(user, group)))
                                .toList()));
        members.values().removeIf(List::isEmpty);
        return new ClusterPolicies(
                acls.stream().filter(acl -> names.test(CopiedEntries.acl(acl))).collect(Collectors.toSet()),
                only(quotas, CopiedEntries::quota, names),
                Map.of(),
                only(configs, CopiedEntries::setting, names),
                UserGroups.of(
                        members,
                        userGroups.inactive().stream()
                                .filter(group -> names.test(CopiedEntries.inactiveGroup(group)))
                                .toList()));
    }

    private static <O, V> Map<O, Map<String, V>> only(
            Map<O, Map<String, V>> all, BiFunction<O, String, String> name, Predicate<String> names) {
        Map<O, Map<String, V>> kept = new HashMap<>();
        all.forEach((owner, values) -> values.forEach((key, value) -> {
            if (names.test(name.apply(owner, key))) {
                kept.computeIfAbsent(owner, _ -> new HashMap<>()).put(key, value);
            }
        }));
        return kept;
    }

    public ClusterPolicies with(UserGroups others) {
        return new ClusterPolicies(acls, quotas, users, configs, others);
    }
}
