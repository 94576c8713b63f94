package io.millrace.broker.access;

import io.millrace.metadata.config.keys.BrokerAclKeys;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.AlterConfigsRequestData;
import org.apache.kafka.common.message.AlterConfigsRequestData.AlterableConfig;
import org.apache.kafka.common.message.AlterConfigsResponseData;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResult;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourceType;

/** Access rules of requests for configurations. Those of brokers belong to the cluster. */
final class ConfigRules {
    private ConfigRules() {}

    static void addTo(AccessRules rules) {
        rules.add(DescribeConfigsRequestData.class, DescribeConfigsResponseData.class, ConfigRules::describe);
        rules.add(AlterConfigsRequestData.class, AlterConfigsResponseData.class, ConfigRules::alter);
        rules.add(
                IncrementalAlterConfigsRequestData.class,
                IncrementalAlterConfigsResponseData.class,
                ConfigRules::alterIncrementally);
    }

    /** NONE if the client may do this. Resources of an unknown type are up to the handler. */
    private static Errors error(Caller caller, AclOperation operation, byte type, String name) {
        return switch (ConfigResource.Type.forId(type)) {
            case TOPIC -> caller.permitsTopic(operation, name) ? Errors.NONE : Errors.TOPIC_AUTHORIZATION_FAILED;
            case GROUP -> caller.permitsGroup(operation, name) ? Errors.NONE : Errors.GROUP_AUTHORIZATION_FAILED;
            case BROKER, BROKER_LOGGER, CLIENT_METRICS ->
                caller.access().permits(operation, ResourceType.CLUSTER, Resource.CLUSTER_NAME)
                        ? Errors.NONE
                        : Errors.CLUSTER_AUTHORIZATION_FAILED;
            case UNKNOWN -> Errors.NONE;
        };
    }

    /** Only super users change super users. Otherwise the permission to change configurations would include all others. */
    private static Errors alterError(Caller caller, byte type, String name, Stream<String> keys) {
        return type == ConfigResource.Type.BROKER.id() && keys.anyMatch(BrokerAclKeys.SUPER_USERS::equals)
                ? Errors.CLUSTER_AUTHORIZATION_FAILED
                : error(caller, AclOperation.ALTER_CONFIGS, type, name);
    }

    private static Restriction<DescribeConfigsResponseData> describe(
            Caller caller, DescribeConfigsRequestData request) {
        List<DescribeConfigsResource> allowed = new ArrayList<>();
        List<DescribeConfigsResult> refused = new ArrayList<>();
        for (DescribeConfigsResource resource : request.resources()) {
            Errors error =
                    error(caller, AclOperation.DESCRIBE_CONFIGS, resource.resourceType(), resource.resourceName());
            if (error == Errors.NONE) {
                allowed.add(resource);
            } else {
                refused.add(new DescribeConfigsResult()
                        .setResourceType(resource.resourceType())
                        .setResourceName(resource.resourceName())
                        .setErrorCode(error.code())
                        .setErrorMessage(error.message()));
            }
        }
        request.setResources(allowed);
        return Restriction.complete(response -> {
            List<DescribeConfigsResult> results = new ArrayList<>(response.results());
            results.addAll(refused);
            response.setResults(results);
        });
    }

    private static Restriction<AlterConfigsResponseData> alter(Caller caller, AlterConfigsRequestData request) {
        List<AlterConfigsResponseData.AlterConfigsResourceResponse> refused = new ArrayList<>();
        request.resources().removeIf(resource -> {
            Errors error = alterError(
                    caller,
                    resource.resourceType(),
                    resource.resourceName(),
                    resource.configs().stream().map(AlterableConfig::name));
            if (error != Errors.NONE) {
                refused.add(new AlterConfigsResponseData.AlterConfigsResourceResponse()
                        .setResourceType(resource.resourceType())
                        .setResourceName(resource.resourceName())
                        .setErrorCode(error.code())
                        .setErrorMessage(error.message()));
            }
            return error != Errors.NONE;
        });
        return Restriction.complete(response -> {
            refused.addAll(response.responses());
            response.setResponses(refused);
        });
    }

    private static Restriction<IncrementalAlterConfigsResponseData> alterIncrementally(
            Caller caller, IncrementalAlterConfigsRequestData request) {
        List<IncrementalAlterConfigsResponseData.AlterConfigsResourceResponse> refused = new ArrayList<>();
        request.resources().removeIf(resource -> {
            Errors error = alterError(
                    caller,
                    resource.resourceType(),
                    resource.resourceName(),
                    resource.configs().stream().map(IncrementalAlterConfigsRequestData.AlterableConfig::name));
            if (error != Errors.NONE) {
                refused.add(new IncrementalAlterConfigsResponseData.AlterConfigsResourceResponse()
                        .setResourceType(resource.resourceType())
                        .setResourceName(resource.resourceName())
                        .setErrorCode(error.code())
                        .setErrorMessage(error.message()));
            }
            return error != Errors.NONE;
        });
        return Restriction.complete(response -> {
            refused.addAll(response.responses());
            response.setResponses(refused);
        });
    }
}
