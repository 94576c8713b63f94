package io.millrace.standby.operation;

import com.google.common.base.Throwables;
import io.millrace.api.standby.ProbeClusterCall;
import io.millrace.broker.operation.Operation;
import io.millrace.broker.operation.OperationContext;
import io.millrace.broker.operation.Permission;
import io.millrace.client.AdminResponses;
import io.millrace.migration.records.ClusterLogs;
import io.millrace.protocol.operation.OperationType;
import io.millrace.standby.link.LinkSettings;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.CommonClientConfigs;
import org.apache.kafka.clients.admin.DescribeClusterResult;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.utils.Utils;

/** Connects to another cluster with the settings of a link, and reports what keeps this broker from following it. */
public record ProbeClusterOperation() implements Operation<ProbeClusterCall.Request, ProbeClusterCall.Result> {
    /** Less than the time for which a director waits for the result. */
    private static final int TIMEOUT_MS = 7_000;

    @Override
    public OperationType<ProbeClusterCall.Request, ProbeClusterCall.Result> type() {
        return ProbeClusterCall.TYPE;
    }

    @Override
    public Permission permission() {
        return Permission.onCluster(AclOperation.ALTER, AclOperation.ALTER_CONFIGS);
    }

    /** It changes nothing. */
    @Override
    public List<String> audited(ProbeClusterCall.Request request) {
        return List.of();
    }

    @Override
    public CompletableFuture<ProbeClusterCall.Result> run(OperationContext context, ProbeClusterCall.Request request) {
        LinkSettings.check(request.settings());
        return CompletableFuture.completedFuture(new ProbeClusterCall.Result(problem(request)));
    }

    private static String problem(ProbeClusterCall.Request request) {
        String address = request.settings().getOrDefault(CommonClientConfigs.BOOTSTRAP_SERVERS_CONFIG, "");
        try (ClusterLogs cluster = LinkSettings.connect(request.settings(), TIMEOUT_MS)) {
            DescribeClusterResult described = cluster.admin().describeCluster();
            String id = AdminResponses.await(described.clusterId());
            if (!request.clusterId().equals(id)) {
                return address + " leads to the cluster " + id + ", not to " + request.clusterId() + '.';
            }
            for (Node broker : AdminResponses.await(described.nodes())) {
                address = Utils.formatAddress(broker.host(), broker.port());
                var _ = cluster.admin().clients().connectToAny(List.of(broker));
            }
            return "";
        } catch (KafkaException e) {
            return failure(address, e);
        }
    }

    static String failure(String address, KafkaException e) {
        return "Cannot connect to " + address + ": "
                + String.valueOf(Throwables.getRootCause(e).getMessage()).replaceFirst("\\.?\\s*$", ".");
    }
}
