package io.millrace.broker.api.cluster;

import io.millrace.broker.api.ApiHandler;
import io.millrace.broker.api.AuthorizedOperations;
import io.millrace.broker.api.ListenerView;
import io.millrace.broker.api.OfflineReplicas;
import io.millrace.broker.api.RequestContext;
import io.millrace.metadata.BrokerRegistration;
import io.millrace.metadata.BrokerRegistration.Endpoint;
import io.millrace.metadata.ClusterMember;
import io.millrace.metadata.MetadataLog;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.message.DescribeClusterRequestData;
import org.apache.kafka.common.message.DescribeClusterResponseData;
import org.apache.kafka.common.message.DescribeClusterResponseData.DescribeClusterBroker;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.utils.Utils;

/** DescribeCluster, versions 0 to 2 (KIP-700, 919, 1073). Controllers have no endpoints of their own. */
public record DescribeClusterHandler(MetadataLog metadata) implements ApiHandler<DescribeClusterRequestData> {
    private static final byte ENDPOINT_BROKERS = 1;
    private static final byte ENDPOINT_CONTROLLERS = 2;

    @Override
    public Class<DescribeClusterRequestData> requestType() {
        return DescribeClusterRequestData.class;
    }

    @Override
    public CompletionStage<DescribeClusterResponseData> handle(
            RequestContext context, DescribeClusterRequestData request) {
        return CompletableFuture.completedFuture(
                switch (request.endpointType()) {
                    case ENDPOINT_BROKERS ->
                        describeBrokers(
                                new ListenerView(metadata.image(), context.listenerName(), OfflineReplicas.NONE),
                                request);
                    case ENDPOINT_CONTROLLERS ->
                        errorResponse(
                                Errors.MISMATCHED_ENDPOINT_TYPE,
                                "The request was sent to an endpoint of type BROKER, but we wanted an endpoint of type"
                                        + " CONTROLLER");
                    default ->
                        errorResponse(
                                Errors.UNSUPPORTED_ENDPOINT_TYPE,
                                "Unsupported endpoint type " + request.endpointType());
                });
    }

    private static DescribeClusterResponseData describeBrokers(ListenerView view, DescribeClusterRequestData request) {
        DescribeClusterResponseData response = new DescribeClusterResponseData()
                .setClusterId(view.image().clusterId().toString())
                .setControllerId(view.controllerId())
                .setClusterAuthorizedOperations(AuthorizedOperations.ifRequested(
                        AuthorizedOperations.CLUSTER, request.includeClusterAuthorizedOperations()));
        (request.includeFencedBrokers() ? view.allBrokers() : view.unfencedBrokers())
                .forEach(broker -> response.brokers().add(toBroker(view, broker)));
        if (request.includeFencedBrokers()) {
            view.unregisteredMembers().forEach(broker -> response.brokers().add(toBroker(broker)));
        }
        return response;
    }

    private static DescribeClusterBroker toBroker(ClusterMember broker) {
        return new DescribeClusterBroker()
                .setBrokerId(broker.id())
                .setHost(Utils.getHost(broker.address()))
                .setPort(Utils.getPort(broker.address()))
                .setRack(broker.rack())
                .setIsFenced(true);
    }

    private static DescribeClusterBroker toBroker(ListenerView view, BrokerRegistration broker) {
        Endpoint endpoint =
                view.endpoint(broker).orElseGet(() -> broker.endpoints().getFirst());
        return new DescribeClusterBroker()
                .setBrokerId(broker.id())
                .setHost(endpoint.host())
                .setPort(endpoint.port())
                .setRack(broker.rack())
                .setIsFenced(broker.fenced());
    }

    private static DescribeClusterResponseData errorResponse(Errors error, String message) {
        return new DescribeClusterResponseData().setErrorCode(error.code()).setErrorMessage(message);
    }
}
