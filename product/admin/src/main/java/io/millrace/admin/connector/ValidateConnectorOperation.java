package io.millrace.admin.connector;

import io.millrace.api.connector.ConnectorValidation;
import io.millrace.api.connector.ConnectorValidation.Request;
import io.millrace.broker.operation.Operation;
import io.millrace.broker.operation.OperationContext;
import io.millrace.broker.operation.Permission;
import io.millrace.protocol.operation.OperationType;
import io.millrace.protocol.operation.RecordJson;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.InvalidConfigurationException;

/** Lets the workers validate a configuration. That runs the code of a connector with its secrets, so it is authorised and audited like a change. */
public record ValidateConnectorOperation(WorkerRequests requests) implements Operation<Request, ConnectorValidation> {
    @Override
    public OperationType<Request, ConnectorValidation> type() {
        return ConnectorValidation.TYPE;
    }

    @Override
    public Permission permission() {
        return Permission.onCluster(AclOperation.ALTER);
    }

    @Override
    public List<String> audited(Request request) {
        return List.of(request.toString());
    }

    @Override
    public CompletableFuture<ConnectorValidation> run(OperationContext context, Request request) {
        String type = request.config().getOrDefault("connector.class", "");
        if (!type.matches("\\w[\\w.$]{0,499}")) {
            throw new InvalidConfigurationException("connector.class must be the name of a class of the workers");
        }
        String path = "connector-plugins/" + type + "/config/validate";
        String body = RecordJson.write(request.config());
        return CompletableFuture.completedFuture(ConnectorValidation.parse(
                requests.send(request.workers(), () -> WorkerRequests.call("PUT", path, body))));
    }
}
