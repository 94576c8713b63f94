package io.millrace.migration.cluster;

import com.google.common.collect.Sets;
import io.millrace.client.AdminResponses;
import io.millrace.client.Pieces;
import io.millrace.client.ResourceWriter;
import io.millrace.client.SuperUsers;
import io.millrace.metadata.config.keys.GroupConfigs;
import io.millrace.metadata.standby.CopiedEntries;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.UserScramCredentialAlteration;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Copies ACLs, quotas, users with their groups, and dynamic configuration. Removes ACLs, quotas and settings only if it has seen the source remove them,
 * and replaces neither passwords nor configuration that the target had before.
 */
final class PolicyCopy {

    private static final String MISSING_USERS = "These users are not copied, because brokers do not reveal passwords: ";

    /** High, because brokers index all their ACLs again after each request. */
    private static final int ACLS_PER_REQUEST = 10_000;

    private final Admin admin;
    private final Map<String, String> passwords;
    private final TransferWarnings warnings;
    private final PolicyWrites writes;
    private final PolicyChanges changes;
    private final BooleanSupplier keepsRetention;
    private ClusterPolicies copied = ClusterPolicies.NONE;

    /** @param keepsRetention whether the target has topics that another default would cost records */
    PolicyCopy(
            Admin admin,
            PolicyWrites writes,
            Map<String, String> passwords,
            TransferWarnings warnings,
            BooleanSupplier keepsRetention) {
        this.keepsRetention = keepsRetention;
        this.admin = admin;
        this.passwords = passwords;
        this.warnings = warnings;
        this.writes = writes;
        this.changes = new PolicyChanges(warnings);
    }

    void assumeCopied(ClusterPolicies earlier) {
        copied = earlier;
    }

    void copy(ClusterPolicies source) {
        if (source.equals(copied)) {
            return;
        }
        ClusterPolicies target = new PolicyReader(admin, "target", false, warnings).read(ClusterPolicies.NONE);
        copyUsers(source, target);
        source.configs()
                .forEach((resource, values) ->
                        copyConfig(resource, values, target.configs().getOrDefault(resource, Map.of())));
        resetConfigs(source, target);
        copyQuotas(source);
        if (!new UserGroupCopy(writes.operations(), warnings).tryCopy(source, copied, target)) {
            return;
        }
        copyAcls(source.acls(), target.acls());
        if (source.acls().isEmpty()
                && target.acls().isEmpty()
                && !source.users().isEmpty()) {
            warnOfUsersWithoutAccess(source.users().keySet());
        }
        copied = source;
    }

    /** Copies the settings of a queue, unless the target has chosen what happens to the dead letters of that group. */
    void copyQueue(ConfigResource group, Map<String, String> values) {
        Map<String, String> present = new PolicyReader(admin, "target", false, warnings)
                .groupConfigs(List.of(group.name()))
                .getOrDefault(group, Map.of());
        if (!present.containsKey(GroupConfigs.DEAD_LETTER_TOPIC)) {
            copyConfig(group, values, present);
        }
    }

    /** Kafka without an authorizer gives all users full access. A new Millrace cluster with logins gives them none. */
    private void warnOfUsersWithoutAccess(Set<String> users) {
        Set<String> superUsers;
        try {
            superUsers = SuperUsers.of(admin);
        } catch (AuthorizationException e) {
            warnings.add("Cannot read the super users of the target: " + e.getMessage());
            return;
        }
        List<String> others = users.stream()
                .filter(user -> !superUsers.contains("User:" + user))
                .sorted()
                .toList();
        if (!superUsers.isEmpty() && !others.isEmpty()) {
            warnings.add(
                    "The target enforces ACLs, and the source has none to copy. These users need 'millrace acl add', unless the target has allow.everyone.if.no.acl.found=true: "
                            + String.join(", ", others) + '.');
        }
    }

    private void copyUsers(ClusterPolicies source, ClusterPolicies target) {
        Set<String> missing = new TreeSet<>(source.users().keySet());
        missing.removeAll(target.users().keySet());
        List<UserScramCredentialUpsertion> credentials = new ArrayList<>();
        passwords.forEach((user, password) -> {
            if (missing.remove(user)) {
                for (ScramCredentialInfo info : source.users().getOrDefault(user, List.of())) {
                    credentials.add(new UserScramCredentialUpsertion(user, info, password));
                }
            }
        });
        // A request may name each user only once, and the client hashes all its passwords before it sends it.
        changes.send(
                "users",
                credentials.stream()
                        .map(List::<UserScramCredentialAlteration>of)
                        .toList(),
                one -> admin.alterUserScramCredentials(one).values(),
                user -> user);
        warnings.resolve(MISSING_USERS);
        if (missing.isEmpty()) {
            return;
        }
        String warning = MISSING_USERS + String.join(", ", missing)
                + ". Give their passwords with --passwords FILE, or use 'millrace user create NAME'.";
        if (passwords.isEmpty()) {
            warnings.add(warning);
        } else {
            warnings.addOmission(MISSING_USERS, warning);
        }
    }

    private void copyConfig(ConfigResource resource, Map<String, String> values, Map<String, String> present) {
        String owner = resource.type() == ConfigResource.Type.BROKER ? "all brokers" : resource.name();
        Map<String, String> before = copied.configs().getOrDefault(resource, Map.of());
        List<AlterConfigOp> missing = new ArrayList<>();
        values.forEach((key, value) -> {
            String existing = present.get(key);
            if (value.equals(existing)) {
                return;
            }
            String setting = key + '=' + value + " for " + owner;
            if (CopiedEntries.isLocalKey(key)
                    || (CopiedEntries.isDeletingKey(key) && keepsRetention.getAsBoolean())
                    || (existing != null && !existing.equals(before.get(key)))) {
                warnings.add("The target keeps its own value instead of " + setting
                        + ". 'millrace config set KEY=VALUE' changes it.");
            } else {
                missing.addAll(ResourceWriter.edits(Map.of(key, value), List.of()));
            }
        });
        missing.stream()
                .map(AlterConfigOp::configEntry)
                .filter(entry -> ThreadCountSteps.KEYS.contains(entry.name()))
                .forEach(new ThreadCountSteps(admin, writes, warnings)::approach);
        if (missing.size() > 1 && setTogether(resource, missing)) {
            return;
        }
        for (AlterConfigOp change : missing) {
            changes.send(
                    "settings",
                    List.of(List.of(change)),
                    one -> Map.of(resource, writes.configure(resource, one)),
                    _ -> change.configEntry().name() + '='
                            + change.configEntry().value() + " for " + owner);
        }
    }

    private void resetConfigs(ClusterPolicies source, ClusterPolicies target) {
        copied.configs().forEach((resource, before) -> {
            List<String> resets = before.entrySet().stream()
                    .filter(each ->
                            !source.configs().getOrDefault(resource, Map.of()).containsKey(each.getKey())
                                    && !CopiedEntries.isLocalKey(each.getKey())
                                    && each.getValue()
                                            .equals(target.configs()
                                                    .getOrDefault(resource, Map.of())
                                                    .get(each.getKey())))
                    .map(Map.Entry::getKey)
                    .toList();
            changes.send(
                    "settings",
                    resets.isEmpty() ? List.of() : List.of(resets),
                    all -> Map.of(resource, writes.configure(resource, ResourceWriter.edits(Map.of(), all))),
                    _ -> "the reset of " + resets);
        });
    }

    /** Some values are valid only together. Returns false if the target rejects them. */
    private boolean setTogether(ConfigResource resource, List<AlterConfigOp> values) {
        try {
            AdminResponses.await(writes.configure(resource, values));
            return true;
        } catch (ApiException reportedForEachValue) {
            return false;
        }
    }

    private void copyQuotas(ClusterPolicies source) {
        List<ClientQuotaAlteration> quotas = new ArrayList<>();
        for (ClientQuotaEntity entity :
                Sets.union(source.quotas().keySet(), copied.quotas().keySet())) {
            Map<String, Double> values = source.quotas().getOrDefault(entity, Map.of());
            Map<String, Double> before = copied.quotas().getOrDefault(entity, Map.of());
            if (!values.equals(before)) {
                quotas.add(
                        ResourceWriter.quotaEdits(entity, values, Sets.difference(before.keySet(), values.keySet())));
            }
        }
        changes.send(
                "quotas",
                Pieces.of(quotas, quota -> quota.entity().toString().length()),
                writes::alterQuotas,
                entity -> entity.entries().toString());
    }

    private void copyAcls(Set<AclBinding> source, Set<AclBinding> target) {
        List<AclBinding> missing = source.stream()
                .filter(acl -> !target.contains(acl))
                .sorted(firstBy(AclPermissionType.DENY))
                .toList();
        changes.send(
                "ACLs",
                Pieces.of(missing, PolicyCopy::length, ACLS_PER_REQUEST),
                new ResourceWriter(admin)::addAcls,
                AclBinding::toString);
        List<AclBinding> removed = copied.acls().stream()
                .filter(acl -> !source.contains(acl))
                .sorted(firstBy(AclPermissionType.ALLOW))
                .toList();
        Pieces.of(removed, PolicyCopy::length).forEach(writes::removeAcls);
        if (target.stream()
                .anyMatch(acl -> !source.contains(acl) && !copied.acls().contains(acl))) {
            warnings.add("The target keeps ACLs that the source does not have. Review them with 'millrace acl list'.");
        }
    }

    /**
     * Orders changes so that an unfinished copy does not allow what the source denies. ACLs for the cluster come last,
     * because they can take the right to change ACLs from the command's user.
     */
    private static Comparator<AclBinding> firstBy(AclPermissionType permission) {
        return Comparator.comparing((AclBinding acl) -> acl.pattern().resourceType() == ResourceType.CLUSTER)
                .thenComparing(acl -> acl.entry().permissionType() != permission);
    }

    private static int length(AclBinding acl) {
        return acl.pattern().name().length()
                + acl.entry().principal().length()
                + acl.entry().host().length();
    }
}
