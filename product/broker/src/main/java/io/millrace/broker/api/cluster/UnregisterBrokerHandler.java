package io.millrace.broker.api.cluster;

import io.millrace.broker.api.ApiHandler;
import io.millrace.broker.api.CommandResults;
import io.millrace.broker.api.RequestContext;
import io.millrace.metadata.MetadataCommand.ChangeConfigs;
import io.millrace.metadata.MetadataCommand.ConfigChange;
import io.millrace.metadata.MetadataCommand.UnregisterBroker;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.config.keys.BrokerConfigs;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.UnregisterBrokerRequestData;
import org.apache.kafka.common.message.UnregisterBrokerResponseData;
import org.apache.kafka.common.requests.ApiError;

/** UnregisterBroker, version 0 (KIP-631): removes a broker that will not return. */
public record UnregisterBrokerHandler(MetadataLog metadata) implements ApiHandler<UnregisterBrokerRequestData> {

    @Override
    public Class<UnregisterBrokerRequestData> requestType() {
        return UnregisterBrokerRequestData.class;
    }

    @Override
    public CompletionStage<UnregisterBrokerResponseData> handle(
            RequestContext context, UnregisterBrokerRequestData request) {
        return CommandResults.submit(metadata, new UnregisterBroker(request.brokerId()))
                .thenCompose(error ->
                        error.isFailure() ? CompletableFuture.completedFuture(error) : removeCordon(request.brokerId()))
                .thenApply(error -> new UnregisterBrokerResponseData()
                        .setErrorCode(error.error().code())
                        .setErrorMessage(CommandResults.errorMessage(error)));
    }

    /** The id may be assigned to a new broker, which must be able to get replicas. */
    private CompletableFuture<ApiError> removeCordon(int brokerId) {
        ConfigResource broker = new ConfigResource(ConfigResource.Type.BROKER, Integer.toString(brokerId));
        ConfigChange change = new ConfigChange(broker, Map.of(), List.of(BrokerConfigs.CORDONED_LOG_DIRS));
        return metadata.image().configs(broker).containsKey(BrokerConfigs.CORDONED_LOG_DIRS)
                ? CommandResults.submit(metadata, new ChangeConfigs(List.of(change)))
                : CompletableFuture.completedFuture(ApiError.NONE);
    }
}
