package io.millrace.monitoring.api;

import io.millrace.broker.api.ApiHandler;
import io.millrace.broker.api.RequestContext;
import io.millrace.monitoring.telemetry.ClientTelemetry;
import io.millrace.monitoring.telemetry.ClientTelemetry.Subscribed;
import io.millrace.monitoring.telemetry.TelemetryClient;
import io.millrace.system.BrokerClock;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.GetTelemetrySubscriptionsRequestData;
import org.apache.kafka.common.message.GetTelemetrySubscriptionsResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.CompressionType;

/** GetTelemetrySubscriptions, version 0 (KIP-714): tells a client which metrics to push, and gives it an id for its pushes. */
public record GetTelemetrySubscriptionsHandler(ClientTelemetry telemetry)
        implements ApiHandler<GetTelemetrySubscriptionsRequestData> {
    /** The best ones first: clients take the first that they support. */
    private static final List<Byte> COMPRESSIONS = List.of(
            CompressionType.ZSTD.id, CompressionType.LZ4.id, CompressionType.GZIP.id, CompressionType.SNAPPY.id);

    @Override
    public Class<GetTelemetrySubscriptionsRequestData> requestType() {
        return GetTelemetrySubscriptionsRequestData.class;
    }

    @Override
    public CompletionStage<GetTelemetrySubscriptionsResponseData> handle(
            RequestContext context, GetTelemetrySubscriptionsRequestData request) {
        Uuid instanceId =
                request.clientInstanceId().equals(Uuid.ZERO_UUID) ? Uuid.randomUuid() : request.clientInstanceId();
        Subscribed subscribed =
                telemetry.subscribe(TelemetryClient.of(instanceId, context), BrokerClock.SYSTEM.steadyMs());
        GetTelemetrySubscriptionsResponseData response = new GetTelemetrySubscriptionsResponseData();
        return CompletableFuture.completedFuture(
                subscribed.error() == Errors.NONE
                        ? response.setClientInstanceId(instanceId)
                                .setSubscriptionId(subscribed.requested().subscriptionId())
                                .setRequestedMetrics(subscribed.requested().prefixes())
                                .setPushIntervalMs(subscribed.requested().intervalMs())
                                .setAcceptedCompressionTypes(COMPRESSIONS)
                                .setTelemetryMaxBytes(telemetry.pushBytesMax())
                                .setDeltaTemporality(true)
                        : response.setErrorCode(subscribed.error().code()));
    }
}
