package io.millrace.cli.transfer;

import static io.millrace.cli.command.AdminCommand.await;

import io.millrace.cli.acl.SuperUsers;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;

/**
 * Copies ACLs, quotas, users and dynamic configuration. Removes ACLs and quotas only if it has seen the source remove them,
 * and replaces neither passwords nor configuration that the target had before.
 */
final class PolicyCopy {
    /** Broker keys that concern the source's own listeners, administrators or reassignments. */
    private static final Pattern LOCAL_KEYS =
            Pattern.compile("super\\.users|(listener|ssl|sasl)\\..*|.*\\.throttled\\.rate");

    private final Admin admin;
    private final Map<String, String> passwords;
    private final TransferWarnings warnings;
    private ClusterPolicies copied = ClusterPolicies.NONE;

    PolicyCopy(Admin admin, Map<String, String> passwords, TransferWarnings warnings) {
        this.admin = admin;
        this.passwords = passwords;
        this.warnings = warnings;
    }

    void copy(ClusterPolicies source) {
        if (source.equals(copied)) {
            return;
        }
        ClusterPolicies target = new PolicyReader(admin, "target", warnings).read(ClusterPolicies.NONE);
        copyUsers(source, target);
        source.configs()
                .forEach((resource, values) ->
                        copyConfig(resource, values, target.configs().getOrDefault(resource, Map.of())));
        copyQuotas(source);
        copyAcls(source.acls(), target.acls());
        if (source.acls().isEmpty()
                && target.acls().isEmpty()
                && !source.users().isEmpty()) {
            warnOfUsersWithoutAccess(source.users().keySet());
        }
        copied = source;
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
        passwords.forEach((user, password) -> {
            if (missing.remove(user)) {
                for (ScramCredentialInfo info : source.users().getOrDefault(user, List.of())) {
                    warnings.ifRejected(
                            "user " + user,
                            admin.alterUserScramCredentials(
                                            List.of(new UserScramCredentialUpsertion(user, info, password)))
                                    .all());
                }
            }
        });
        if (!missing.isEmpty()) {
            warnings.add(
                    "These users are not copied, because brokers do not reveal passwords: " + String.join(", ", missing)
                            + ". Give their passwords with --passwords FILE, or use 'millrace user create'.");
        }
    }

    private void copyConfig(ConfigResource resource, Map<String, String> values, Map<String, String> present) {
        String owner = resource.type() == ConfigResource.Type.BROKER ? "all brokers" : resource.name();
        Map<String, String> before = copied.configs().getOrDefault(resource, Map.of());
        values.forEach((key, value) -> {
            String existing = present.get(key);
            if (value.equals(existing)) {
                return;
            }
            String setting = key + '=' + value + " for " + owner;
            if (LOCAL_KEYS.matcher(key).matches() || (existing != null && !existing.equals(before.get(key)))) {
                warnings.add(
                        "The target keeps its own value instead of " + setting + ". 'millrace config set' changes it.");
            } else {
                warnings.ifRejected(
                        setting,
                        admin.incrementalAlterConfigs(Map.of(resource, List.of(TopicCopy.set(key, value))))
                                .all());
            }
        });
    }

    private void copyQuotas(ClusterPolicies source) {
        List<ClientQuotaAlteration> changes = new ArrayList<>();
        for (ClientQuotaEntity entity : allKeys(source.quotas(), copied.quotas())) {
            Map<String, Double> values = source.quotas().getOrDefault(entity, Map.of());
            Map<String, Double> before = copied.quotas().getOrDefault(entity, Map.of());
            if (!values.equals(before)) {
                changes.add(new ClientQuotaAlteration(
                        entity,
                        allKeys(values, before).stream()
                                .map(key -> new ClientQuotaAlteration.Op(key, values.get(key)))
                                .toList()));
            }
        }
        if (!changes.isEmpty()) {
            admin.alterClientQuotas(changes)
                    .values()
                    .forEach((entity, result) -> warnings.ifRejected("the quota of " + entity.entries(), result));
        }
    }

    private static <K> Set<K> allKeys(Map<K, ?> first, Map<K, ?> second) {
        Set<K> keys = new HashSet<>(first.keySet());
        keys.addAll(second.keySet());
        return keys;
    }

    private void copyAcls(Set<AclBinding> source, Set<AclBinding> target) {
        List<AclBinding> missing =
                source.stream().filter(acl -> !target.contains(acl)).toList();
        if (!missing.isEmpty()) {
            admin.createAcls(missing).values().forEach((acl, result) -> warnings.ifRejected("the ACL " + acl, result));
        }
        List<AclBindingFilter> removed = copied.acls().stream()
                .filter(acl -> !source.contains(acl))
                .map(AclBinding::toFilter)
                .toList();
        if (!removed.isEmpty()) {
            await(admin.deleteAcls(removed).all());
        }
        if (target.stream()
                .anyMatch(acl -> !source.contains(acl) && !copied.acls().contains(acl))) {
            warnings.add("The target keeps ACLs that the source does not have. Review them with 'millrace acl list'.");
        }
    }
}
