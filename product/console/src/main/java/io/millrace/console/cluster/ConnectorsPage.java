package io.millrace.console.cluster;

import io.millrace.console.view.ConsoleException;
import io.millrace.console.view.ConsoleRequest;
import io.millrace.console.view.ConsoleView;
import io.millrace.console.view.JsonObject;
import io.millrace.protocol.connector.ConnectorChange;
import io.millrace.protocol.connector.ConnectorList;
import java.util.Comparator;
import java.util.Map;
import org.apache.kafka.common.acl.AclOperation;

/** Lists the connectors, and pauses, resumes and restarts them. */
public record ConnectorsPage(ConsoleView view) {
    public JsonObject list(ConsoleRequest request) {
        ConnectorList all = ConnectorList.of(view.operations());
        return JsonObject.of(all.rows().stream()
                        .filter(row -> request.finds(row.connector().name()))
                        .sorted(Comparator.comparing(row -> !row.verdict().hasProblem()))
                        .toList())
                .put("activeWorkers", all.activeWorkers());
    }

    public JsonObject change(ConsoleRequest request, String action) throws ConsoleException {
        view.requireOnCluster(AclOperation.ALTER);
        view.operations()
                .call(
                        ConnectorChange.TYPE,
                        new ConnectorChange(request.text("workers"), request.text("name"), action, Map.of()));
        return new JsonObject();
    }
}
