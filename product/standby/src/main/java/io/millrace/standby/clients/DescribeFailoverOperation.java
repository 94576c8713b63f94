package io.millrace.standby.clients;

import io.millrace.api.standby.FailoverCalls;
import io.millrace.api.standby.FailoverCalls.Description;
import io.millrace.api.standby.FailoverCalls.Listener;
import io.millrace.broker.api.CommandResults;
import io.millrace.broker.operation.Operation;
import io.millrace.broker.operation.OperationContext;
import io.millrace.broker.operation.Permission;
import io.millrace.metadata.BrokerRegistration;
import io.millrace.metadata.BrokerRegistration.Endpoint;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.FeatureLevel;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.StateParts;
import io.millrace.protocol.operation.OperationType;
import io.millrace.protocol.operation.OperationType.Empty;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.utils.Utils;

/** Describes the listeners of this cluster, and the other cluster of its pair. It needs the permission with which users are created. */
public record DescribeFailoverOperation(MetadataLog metadata) implements Operation<Empty, Description> {
    @Override
    public OperationType<Empty, Description> type() {
        return FailoverCalls.DESCRIBE;
    }

    @Override
    public Permission permission() {
        return Permission.onCluster(AclOperation.ALTER);
    }

    @Override
    public List<String> audited(Empty request) {
        return List.of();
    }

    @Override
    public CompletableFuture<Description> run(OperationContext context, Empty request) {
        return CommandResults.latestImage(metadata)
                .thenApply(image -> new Description(
                        listeners(image),
                        image.state().get(StateParts.FAILOVER_CLUSTER),
                        image.featureLevel() >= FeatureLevel.TYPED_STATE));
    }

    private static List<Listener> listeners(ClusterImage image) {
        List<BrokerRegistration> running = image.brokers().values().stream()
                .filter(broker -> !broker.fenced())
                .sorted(Comparator.comparingInt(BrokerRegistration::id))
                .toList();
        return running.stream()
                .flatMap(broker -> broker.endpoints().stream())
                .collect(Collectors.groupingBy(Endpoint::listener, LinkedHashMap::new, Collectors.toList()))
                .values()
                .stream()
                .filter(endpoints -> endpoints.size() == running.size())
                .map(endpoints -> new Listener(
                        endpoints.getFirst().protocol().name,
                        endpoints.stream()
                                .map(each -> Utils.formatAddress(each.host(), each.port()))
                                .collect(Collectors.joining(","))))
                .toList();
    }
}
