package io.millrace.monitoring.api;

import io.millrace.broker.api.ApiHandler;
import io.millrace.broker.api.RequestContext;
import io.millrace.monitoring.telemetry.ClientTelemetry;
import io.millrace.monitoring.telemetry.TelemetryClient;
import io.millrace.system.BrokerClock;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.PushTelemetryRequestData;
import org.apache.kafka.common.message.PushTelemetryResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.CompressionType;

/** PushTelemetry, version 0 (KIP-714): takes the metrics of a client, which appear at {@code /metrics}. */
public record PushTelemetryHandler(ClientTelemetry telemetry) implements ApiHandler<PushTelemetryRequestData> {
    @Override
    public Class<PushTelemetryRequestData> requestType() {
        return PushTelemetryRequestData.class;
    }

    @Override
    public CompletionStage<PushTelemetryResponseData> handle(RequestContext context, PushTelemetryRequestData request) {
        if (request.clientInstanceId().equals(Uuid.ZERO_UUID)) {
            return CompletableFuture.completedFuture(response(Errors.INVALID_REQUEST));
        }
        TelemetryClient client = TelemetryClient.of(request.clientInstanceId(), context);
        int bytes = request.metrics().remaining();
        Errors error = telemetry.accept(
                client,
                request.subscriptionId(),
                request.compressionType(),
                bytes,
                request.terminating(),
                BrokerClock.SYSTEM.steadyMs());
        if (error != Errors.NONE || bytes == 0) {
            return CompletableFuture.completedFuture(response(error));
        }
        context.retainBody();
        return CompletableFuture.supplyAsync(() -> response(store(client, request)), context.blocking())
                .whenComplete((_, _) -> context.releaseBody());
    }

    private Errors store(TelemetryClient client, PushTelemetryRequestData request) {
        return telemetry.store(
                client,
                request.metrics(),
                CompressionType.forId(request.compressionType()),
                request.terminating(),
                BrokerClock.SYSTEM.steadyMs());
    }

    private static PushTelemetryResponseData response(Errors error) {
        return new PushTelemetryResponseData().setErrorCode(error.code());
    }
}
