package io.millrace.migration.cluster;

import static io.millrace.client.AdminResponses.await;

import io.millrace.api.admin.UserGroupsReport;
import io.millrace.client.ClusterAdmin;
import io.millrace.client.RequestRetries;
import io.millrace.client.ResourceReader;
import io.millrace.metadata.access.UserGroups;
import io.millrace.metadata.config.keys.BrokerClusterKeys;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.SecurityDisabledException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.quota.ClientQuotaEntity;

/**
 * Reads the {@link ClusterPolicies} of a running cluster, as far as its version and the user's permissions allow.
 *
 * @param cluster its name in warnings
 * @param required whether a part that cannot be read is an omission
 */
public record PolicyReader(Admin admin, String cluster, boolean required, TransferWarnings warnings) {
    private static final Set<ConfigEntry.ConfigSource> OWN_SOURCES = Set.of(
            ConfigEntry.ConfigSource.DYNAMIC_GROUP_CONFIG, ConfigEntry.ConfigSource.DYNAMIC_CLIENT_METRICS_CONFIG);

    /** @param fallback provides the parts that cannot be read */
    public ClusterPolicies read(ClusterPolicies fallback) {
        Set<AclBinding> acls = readOr("ACLs", () -> acls(fallback.acls()), fallback.acls());
        return new ClusterPolicies(
                acls,
                readOr("quotas", this::quotasAndLimits, fallback.quotas()),
                readOr("users", this::users, fallback.users()),
                readOr("dynamic configuration", this::configs, fallback.configs()),
                readOr("groups of users", () -> userGroups(acls), fallback.userGroups()));
    }

    private <T> T readOr(String subject, Supplier<T> read, T fallback) {
        String problem = "Cannot read the " + subject + " of the " + cluster;
        try {
            T part = RequestRetries.call(read);
            warnings.resolve(problem);
            return part;
        } catch (AuthorizationException | UnsupportedVersionException | InvalidRequestException e) {
            if (required) {
                warnings.addOmission(problem, problem + ": " + e.getMessage());
            } else {
                warnings.add(problem + ": " + e.getMessage());
            }
            return fallback;
        }
    }

    private Map<ClientQuotaEntity, Map<String, Double>> quotasAndLimits() {
        Map<ClientQuotaEntity, Map<String, Double>> all = new HashMap<>(new ResourceReader(admin).quotas());
        all.putAll(new ResourceReader(admin).limits());
        return all;
    }

    /** A cluster that has started without its authorizer has not removed its ACLs. */
    private Set<AclBinding> acls(Set<AclBinding> withoutAuthorizer) {
        try {
            return new ResourceReader(admin).acls();
        } catch (SecurityDisabledException noAuthorizer) {
            return withoutAuthorizer;
        }
    }

    private UserGroups userGroups(Set<AclBinding> acls) {
        UserGroupsReport report = UserGroupsReport.of(ClusterAdmin.operations(admin));
        return report.isSupported() ? UserGroups.of(report.byUser(), report.inactive()) : UserGroups.unsupported(acls);
    }

    private Map<String, List<ScramCredentialInfo>> users() {
        Map<String, List<ScramCredentialInfo>> users = new TreeMap<>();
        await(admin.describeUserScramCredentials().all())
                .forEach((name, user) -> users.put(name, user.credentialInfos()));
        return users;
    }

    private Map<ConfigResource, Map<String, String>> configs() {
        List<ConfigResource> resources = new ArrayList<>(new ResourceReader(admin).configuredResources());
        resources.add(new ConfigResource(ConfigResource.Type.BROKER, ""));
        return configs(resources);
    }

    /** Reads only the dynamic configuration of some groups. */
    public Map<ConfigResource, Map<String, String>> groupConfigs(List<String> groups) {
        List<ConfigResource> resources = groups.stream()
                .map(group -> new ConfigResource(ConfigResource.Type.GROUP, group))
                .toList();
        return readOr("settings of share groups", () -> configs(resources), Map.of());
    }

    private Map<ConfigResource, Map<String, String>> configs(List<ConfigResource> resources) {
        Map<ConfigResource, Map<String, String>> configs = new HashMap<>();
        new ResourceReader(admin)
                .configs(resources)
                .forEach((resource, config) -> configs.put(resource, dynamicValues(resource, config)));
        configs.values().removeIf(Map::isEmpty);
        return configs;
    }

    private Map<String, String> dynamicValues(ConfigResource resource, Config config) {
        Map<String, String> values = new HashMap<>();
        for (ConfigEntry entry : config.entries()) {
            boolean isDynamic = resource.type() == ConfigResource.Type.BROKER || OWN_SOURCES.contains(entry.source());
            if (isDynamic && entry.value() != null) {
                values.put(entry.name(), entry.value());
            } else if (isDynamic && required) {
                warnings.add("The " + cluster + " hides the value of " + entry.name() + ", so it is not copied.");
            }
        }
        values.remove(BrokerClusterKeys.NAME); // a copy must not pass for the original
        return values;
    }
}
