package io.millrace.cli.report;

import io.millrace.cli.command.AdminCommand;
import io.millrace.client.ClusterName;
import io.millrace.insight.change.ChangeFacts;
import io.millrace.protocol.operation.OperationClient;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.DescribeConfigsOptions;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigSource;

/** Reads the facts for a change with Kafka's admin client. */
public record AdminChangeFacts(Admin admin) implements ChangeFacts {
    @Override
    public OperationClient operations() {
        return AdminCommand.operations(admin);
    }

    @Override
    public Optional<String> clusterName() {
        return ClusterName.of(admin);
    }

    @Override
    public Set<String> groupsWithMembers() {
        return AdminFacts.groupsWithMembers(admin);
    }

    @Override
    public Map<String, String> config(ConfigResource resource) {
        try {
            return AdminFacts.values(describe(resource));
        } catch (AuthorizationException notAllowed) {
            return Map.of();
        }
    }

    /** The two enums have the same names for the sources of a broker's keys. */
    @Override
    public Map<ConfigSource, String> sources(ConfigResource broker, String key) {
        return Stream.ofNullable(describe(broker).get(key))
                .flatMap(entry -> entry.synonyms().stream())
                .filter(synonym -> synonym.name().equals(key) && synonym.value() != null)
                .collect(Collectors.toMap(
                        synonym -> ConfigSource.valueOf(synonym.source().name()), synonym -> synonym.value()));
    }

    /** Describes a resource with the sources of its values. For all brokers, it describes the one with the lowest id. */
    public Config describe(ConfigResource resource) {
        ConfigResource asked = resource;
        if (resource.type() == ConfigResource.Type.BROKER && resource.isDefault()) {
            int id = AdminCommand.await(admin.describeCluster().nodes()).stream()
                    .mapToInt(Node::id)
                    .min()
                    .orElseThrow();
            asked = new ConfigResource(ConfigResource.Type.BROKER, Integer.toString(id));
        }
        var options = new DescribeConfigsOptions().includeSynonyms(true);
        return AdminCommand.awaitTopic(
                asked.name(),
                admin.describeConfigs(List.of(asked), options).values().get(asked));
    }
}
