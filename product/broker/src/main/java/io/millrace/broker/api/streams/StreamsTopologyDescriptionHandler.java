package io.millrace.broker.api.streams;

import io.millrace.broker.api.ApiHandler;
import io.millrace.broker.api.RequestContext;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.message.StreamsGroupTopologyDescriptionUpdateRequestData;
import org.apache.kafka.common.message.StreamsGroupTopologyDescriptionUpdateResponseData;
import org.apache.kafka.common.protocol.Errors;

/**
 * StreamsGroupTopologyDescriptionUpdate, version 0: refused as by a broker of Kafka without a plug-in that stores
 * topology descriptions (KIP-1331). Members send it only if a heartbeat asks them to, which never happens.
 */
public final class StreamsTopologyDescriptionHandler
        implements ApiHandler<StreamsGroupTopologyDescriptionUpdateRequestData> {
    @Override
    public Class<StreamsGroupTopologyDescriptionUpdateRequestData> requestType() {
        return StreamsGroupTopologyDescriptionUpdateRequestData.class;
    }

    @Override
    public CompletionStage<StreamsGroupTopologyDescriptionUpdateResponseData> handle(
            RequestContext context, StreamsGroupTopologyDescriptionUpdateRequestData request) {
        return CompletableFuture.completedFuture(new StreamsGroupTopologyDescriptionUpdateResponseData()
                .setErrorCode(Errors.UNSUPPORTED_VERSION.code())
                .setErrorMessage("This broker does not store topology descriptions of streams groups."));
    }
}
