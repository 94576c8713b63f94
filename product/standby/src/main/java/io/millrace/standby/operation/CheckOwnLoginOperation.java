package io.millrace.standby.operation;

import com.google.common.base.Throwables;
import io.millrace.api.standby.DescribePrimaryCall;
import io.millrace.api.standby.ProbeClusterCall;
import io.millrace.api.standby.ProbeClusterCall.Result;
import io.millrace.broker.api.CommandResults;
import io.millrace.broker.operation.Operation;
import io.millrace.broker.operation.OperationContext;
import io.millrace.broker.operation.Permission;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.StandbyMarks;
import io.millrace.metadata.standby.StandbyLink;
import io.millrace.migration.records.ClusterLogs;
import io.millrace.protocol.operation.OperationType;
import io.millrace.protocol.operation.OperationType.Empty;
import io.millrace.standby.link.LinkSettings;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.AuthorizationException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tells whether this cluster refuses the login that its link has for it, as after a change of the password. The caller does not get that login. */
public record CheckOwnLoginOperation(MetadataLog metadata) implements Operation<Empty, Result> {
    private static final Logger LOG = LoggerFactory.getLogger(CheckOwnLoginOperation.class);

    /** Less than the default timeout of a command. */
    private static final int TIMEOUT_MS = 5_000;

    @Override
    public OperationType<Empty, Result> type() {
        return ProbeClusterCall.OWN_LOGIN;
    }

    @Override
    public Permission permission() {
        return Permission.onCluster(AclOperation.ALTER, AclOperation.ALTER_CONFIGS);
    }

    @Override
    public List<String> audited(Empty request) {
        return List.of();
    }

    @Override
    public CompletableFuture<Result> run(OperationContext context, Empty request) {
        ClusterImage image = CommandResults.latestImage(metadata).join();
        return CompletableFuture.completedFuture(new Result(
                StandbyMarks.link(image).map(link -> problem(image, link)).orElse("")));
    }

    /** A broker that is down or slow must not hold up a failover, so other failures are left to the promotion, which tries again. */
    private static String problem(ClusterImage image, StandbyLink link) {
        try (ClusterLogs own = LinkSettings.connect(LinkSettings.own(image, link), TIMEOUT_MS)) {
            var _ = own.admin().find(DescribePrimaryCall.TYPE, new DescribePrimaryCall.Request(false, "", false));
            return "";
        } catch (KafkaException e) {
            LOG.debug("The link's login for this cluster has failed", e);
            return Throwables.getCausalChain(e).stream()
                    .filter(cause ->
                            cause instanceof AuthenticationException || cause instanceof AuthorizationException)
                    .findFirst()
                    .map(refusal -> "This cluster refuses the login that the link has for it"
                            + StandbyLink.user(link.own())
                                    .map(user -> ", that of " + user)
                                    .orElse("") + ": "
                            + String.valueOf(refusal.getMessage()).replaceFirst("\\.?\\s*$", "."))
                    .orElse("");
        }
    }
}
