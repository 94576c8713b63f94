package io.millrace.broker.api.cluster;

import io.millrace.broker.api.ApiHandler;
import io.millrace.broker.api.RequestContext;
import io.millrace.metadata.MetadataLog;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.message.UnregisterControllerRequestData;
import org.apache.kafka.common.message.UnregisterControllerResponseData;
import org.apache.kafka.common.protocol.Errors;

/**
 * UnregisterController, version 0. A controller of Millrace is part of a broker and has no registration of its own, so
 * there is never one to remove.
 */
public record UnregisterControllerHandler(MetadataLog metadata) implements ApiHandler<UnregisterControllerRequestData> {
    @Override
    public Class<UnregisterControllerRequestData> requestType() {
        return UnregisterControllerRequestData.class;
    }

    @Override
    public CompletionStage<UnregisterControllerResponseData> handle(
            RequestContext context, UnregisterControllerRequestData request) {
        int id = request.controllerId();
        var response = new UnregisterControllerResponseData();
        if (metadata.image().brokers().containsKey(id)) {
            response.setErrorCode(Errors.INVALID_REQUEST.code())
                    .setErrorMessage("Controller " + id + " is part of broker " + id
                            + ". Remove both with: millrace cluster remove " + id);
        } else {
            response.setErrorCode(Errors.CONTROLLER_ID_NOT_REGISTERED.code())
                    .setErrorMessage("Controller ID " + id + " is not currently registered.");
        }
        return CompletableFuture.completedFuture(response);
    }
}
