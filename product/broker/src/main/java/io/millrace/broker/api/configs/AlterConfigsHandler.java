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
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.message.AlterConfigsRequestData;
import org.apache.kafka.common.message.AlterConfigsRequestData.AlterConfigsResource;
import org.apache.kafka.common.message.AlterConfigsRequestData.AlterableConfig;
import org.apache.kafka.common.message.AlterConfigsResponseData;
import org.apache.kafka.common.message.AlterConfigsResponseData.AlterConfigsResourceResponse;
import org.jspecify.annotations.Nullable;

/** AlterConfigs, versions 0 to 2 (KIP-133): replaces all dynamic configurations of a resource. */
public record AlterConfigsHandler(MetadataLog metadata, ConfigChangePlanner planner, ChangeSubmitter submitter)
        implements ApiHandler<AlterConfigsRequestData> {
    @Override
    public Class<AlterConfigsRequestData> requestType() {
        return AlterConfigsRequestData.class;
    }

    @Override
    public CompletionStage<AlterConfigsResponseData> handle(RequestContext context, AlterConfigsRequestData request) {
        List<ResourceChange> changes =
                request.resources().stream().map(this::change).toList();
        return new ConfigChanges(metadata, submitter, context, request.validateOnly())
                .apply(changes)
                .thenApply(results -> new AlterConfigsResponseData()
                        .setResponses(results.stream()
                                .map(AlterConfigsHandler::response)
                                .toList()));
    }

    private ResourceChange change(AlterConfigsResource resource) {
        return new ResourceChange(
                new ResourceId(resource.resourceType(), resource.resourceName()),
                (image, id) -> planner.replaceAll(image, id, values(resource)));
    }

    private static Map<String, @Nullable String> values(AlterConfigsResource resource) {
        Map<String, @Nullable String> values = new LinkedHashMap<>();
        for (AlterableConfig config : resource.configs()) {
            if (values.containsKey(config.name())) {
                throw new InvalidRequestException("The request contains the key " + config.name() + " more than once.");
            }
            values.put(config.name(), config.value());
        }
        return values;
    }

    private static AlterConfigsResourceResponse response(ResourceResult result) {
        return new AlterConfigsResourceResponse()
                .setResourceType(result.id().type())
                .setResourceName(result.id().name())
                .setErrorCode(result.error().error().code())
                .setErrorMessage(CommandResults.errorMessage(result.error()));
    }
}
