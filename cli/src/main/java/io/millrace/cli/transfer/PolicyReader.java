package io.millrace.cli.transfer;

import static io.millrace.cli.command.AdminCommand.await;

import io.millrace.cli.transfer.records.RequestRetries;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ListConfigResourcesOptions;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.SecurityDisabledException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.quota.ClientQuotaFilter;

/** Reads the {@link ClusterPolicies} of a running cluster, as far as its version and the user's permissions allow. */
public final class PolicyReader {
    private static final Set<ConfigEntry.ConfigSource> OWN_SOURCES = Set.of(
            ConfigEntry.ConfigSource.DYNAMIC_GROUP_CONFIG, ConfigEntry.ConfigSource.DYNAMIC_CLIENT_METRICS_CONFIG);

    private final Admin admin;
    private final String cluster;
    private final TransferWarnings warnings;

    /** @param cluster its name in warnings */
    public PolicyReader(Admin admin, String cluster, TransferWarnings warnings) {
        this.admin = admin;
        this.cluster = cluster;
        this.warnings = warnings;
    }

    /** @param fallback provides the parts that cannot be read */
    public ClusterPolicies read(ClusterPolicies fallback) {
        return new ClusterPolicies(
                readOr("ACLs", this::acls, fallback.acls()),
                readOr(
                        "quotas",
                        () -> await(admin.describeClientQuotas(ClientQuotaFilter.all())
                                .entities()),
                        fallback.quotas()),
                readOr("users", this::users, fallback.users()),
                readOr("dynamic configuration", this::configs, fallback.configs()));
    }

    private <T> T readOr(String subject, Supplier<T> read, T fallback) {
        try {
            return RequestRetries.call(read);
        } catch (AuthorizationException | UnsupportedVersionException | InvalidRequestException e) {
            warnings.add("Cannot read the " + subject + " of the " + cluster + ": " + e.getMessage());
            return fallback;
        }
    }

    private Set<AclBinding> acls() {
        try {
            return Set.copyOf(await(admin.describeAcls(AclBindingFilter.ANY).values()));
        } catch (SecurityDisabledException noAuthorizer) {
            return Set.of();
        }
    }

    private Map<String, List<ScramCredentialInfo>> users() {
        Map<String, List<ScramCredentialInfo>> users = new TreeMap<>();
        await(admin.describeUserScramCredentials().all())
                .forEach((name, user) -> users.put(name, user.credentialInfos()));
        return users;
    }

    private Map<ConfigResource, Map<String, String>> configs() {
        List<ConfigResource> resources = new ArrayList<>(configuredResources());
        resources.add(new ConfigResource(ConfigResource.Type.BROKER, ""));
        Map<ConfigResource, Map<String, String>> configs = new HashMap<>();
        await(admin.describeConfigs(resources).all())
                .forEach((resource, config) -> configs.put(
                        resource,
                        config.entries().stream()
                                .filter(entry -> entry.value() != null
                                        && (resource.type() == ConfigResource.Type.BROKER
                                                || OWN_SOURCES.contains(entry.source())))
                                .collect(Collectors.toMap(ConfigEntry::name, ConfigEntry::value))));
        configs.values().removeIf(Map::isEmpty);
        return configs;
    }

    private Collection<ConfigResource> configuredResources() {
        try {
            return await(admin.listConfigResources(
                            Set.of(ConfigResource.Type.GROUP, ConfigResource.Type.CLIENT_METRICS),
                            new ListConfigResourcesOptions())
                    .all());
        } catch (UnsupportedVersionException beforeKafka41) {
            return List.of();
        }
    }
}
