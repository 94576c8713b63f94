package io.millrace.console.view;

import io.millrace.insight.change.ChangeFacts;
import io.millrace.metadata.config.UrlSecrets;
import io.millrace.protocol.operation.OperationClient;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.BrokerNotAvailableException;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResourceResult;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigSource;

/**
 * Reads the facts for a change as the user of the console.
 *
 * @param broker describes the configuration, and stands for all brokers
 */
public record ViewChangeFacts(ConsoleView view, int broker) implements ChangeFacts {
    public ViewChangeFacts(ConsoleView view) {
        this(view, view.brokerId());
    }

    @Override
    public OperationClient operations() {
        return view.operations();
    }

    @Override
    public Optional<String> clusterName() {
        return Optional.of(view.clusterName()).filter(name -> !name.isEmpty());
    }

    @Override
    public Set<String> groupsWithMembers() {
        return view.groups(_ -> true).listed().stream()
                .filter(group -> !Set.of(GroupState.EMPTY, GroupState.DEAD).contains(GroupState.parse(group.state())))
                .map(ConsoleView.Group::id)
                .collect(Collectors.toSet());
    }

    @Override
    public Map<String, String> config(ConfigResource resource) {
        return ConfigListing.allows(view, AclOperation.DESCRIBE_CONFIGS, resource)
                ? entries(resource)
                        .filter(entry -> entry.value() != null)
                        .collect(Collectors.toMap(entry -> entry.name(), entry -> UrlSecrets.hide(entry.value())))
                : Map.of();
    }

    @Override
    public Map<ConfigSource, String> sources(ConfigResource resource, String key) {
        return entries(resource)
                .filter(entry -> entry.name().equals(key))
                .flatMap(entry -> entry.synonyms().stream())
                .filter(synonym -> synonym.name().equals(key) && synonym.value() != null)
                .collect(Collectors.toMap(synonym -> ConfigSource.forId(synonym.source()), synonym -> synonym.value()));
    }

    private Stream<DescribeConfigsResourceResult> entries(ConfigResource resource) {
        try {
            return new ConfigListing(view, broker).entries(resource).stream();
        } catch (ConsoleException | IOException e) {
            throw new BrokerNotAvailableException("Cannot read the present configuration: " + e.getMessage(), e);
        }
    }
}
