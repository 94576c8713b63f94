package io.millrace.broker.api.configs;

import io.millrace.broker.api.ApiHandler;
import io.millrace.broker.api.ChangeSubmitter;
import io.millrace.broker.api.CommandResults;
import io.millrace.broker.api.RequestContext;
import io.millrace.broker.api.configs.ConfigChanges.ResourceChange;
import io.millrace.broker.api.configs.ConfigChanges.ResourceId;
import io.millrace.broker.api.configs.ConfigChanges.ResourceResult;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.config.ConfigChangePlanner;
import io.millrace.metadata.config.ConfigChangePlanner.Op;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterConfigsResource;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterableConfig;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData.AlterConfigsResourceResponse;

/**
 * IncrementalAlterConfigs, versions 0 and 1 (KIP-339): sets or deletes single configurations, and appends to or
 * subtracts from lists.
 */
public record IncrementalAlterConfigsHandler(
        MetadataLog metadata, ConfigChangePlanner planner, ChangeSubmitter submitter)
        implements ApiHandler<IncrementalAlterConfigsRequestData> {
    @Override
    public Class<IncrementalAlterConfigsRequestData> requestType() {
        return IncrementalAlterConfigsRequestData.class;
    }

    @Override
    public CompletionStage<IncrementalAlterConfigsResponseData> handle(
            RequestContext context, IncrementalAlterConfigsRequestData request) {
        List<ResourceChange> changes =
                request.resources().stream().map(this::change).toList();
        return new ConfigChanges(metadata, submitter, context, request.validateOnly())
                .apply(changes)
                .thenApply(results -> new IncrementalAlterConfigsResponseData()
                        .setResponses(results.stream()
                                .map(IncrementalAlterConfigsHandler::response)
                                .toList()));
    }

    private ResourceChange change(AlterConfigsResource resource) {
        return new ResourceChange(
                new ResourceId(resource.resourceType(), resource.resourceName()),
                (image, id) -> planner.incremental(image, id, operations(resource)));
    }

    private static List<Op> operations(AlterConfigsResource resource) {
        return resource.configs().stream()
                .map(config -> new Op(config.name(), type(config), config.value()))
                .toList();
    }

    private static OpType type(AlterableConfig config) {
        OpType type = OpType.forId(config.configOperation());
        if (type == null) {
            throw new InvalidRequestException("Unknown operation " + config.configOperation() + ".");
        }
        return type;
    }

    private static AlterConfigsResourceResponse response(ResourceResult result) {
        return new AlterConfigsResourceResponse()
                .setResourceType(result.id().type())
                .setResourceName(result.id().name())
                .setErrorCode(result.error().error().code())
                .setErrorMessage(CommandResults.errorMessage(result.error()));
    }
}
