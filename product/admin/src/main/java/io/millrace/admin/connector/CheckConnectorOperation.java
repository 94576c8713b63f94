package io.millrace.admin.connector;

import io.millrace.api.connector.ConnectorComparison;
import io.millrace.api.connector.ConnectorValidation;
import io.millrace.broker.operation.Operation;
import io.millrace.broker.operation.OperationContext;
import io.millrace.broker.operation.Permission;
import io.millrace.protocol.operation.OperationType;
import io.millrace.protocol.operation.RecordJson;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.InvalidConfigurationException;

/**
 * Lets the workers check a configuration. A check changes nothing, but uses the secrets of a connector, so it is authorised and audited like
 * a change.
 *
 * @param askWorkers blocks until the workers have replied
 */
public record CheckConnectorOperation<Q, R>(OperationType<Q, R> type, Function<Q, R> askWorkers)
        implements Operation<Q, R> {
    /** A validation runs the code of the connector. */
    public static CheckConnectorOperation<ConnectorValidation.Request, ConnectorValidation> validation(
            WorkerRequests requests) {
        return new CheckConnectorOperation<>(ConnectorValidation.TYPE, request -> {
            String type = request.config().getOrDefault("connector.class", "");
            if (!type.matches("\\w[\\w.$]{0,499}")) {
                throw new InvalidConfigurationException("connector.class must be the name of a class of the workers");
            }
            String path = "connector-plugins/" + type + "/config/validate";
            String body = RecordJson.write(request.config());
            return ConnectorValidation.parse(
                    requests.send(request.workers(), () -> WorkerRequests.call("PUT", path, body)));
        });
    }

    /** A comparison with the values that workers hide tells if a guess of a password is right. */
    public static CheckConnectorOperation<ConnectorComparison.Request, ConnectorComparison> comparison(
            WorkerRequests requests) {
        return new CheckConnectorOperation<>(ConnectorComparison.TYPE, request -> {
            String body = RecordJson.write(request);
            return RecordJson.read(
                    ConnectorComparison.class,
                    requests.send(request.workers(), () -> WorkerRequests.call("GET", ConnectorComparison.PATH, body)));
        });
    }

    @Override
    public Permission permission() {
        return Permission.onCluster(AclOperation.ALTER);
    }

    @Override
    public List<String> audited(Q request) {
        return List.of(request.toString());
    }

    @Override
    public CompletableFuture<R> run(OperationContext context, Q request) {
        return CompletableFuture.completedFuture(askWorkers.apply(request));
    }
}
