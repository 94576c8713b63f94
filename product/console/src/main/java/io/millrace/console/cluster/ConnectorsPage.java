package io.millrace.console.cluster;

import io.millrace.api.connector.ConnectorChange;
import io.millrace.api.connector.ConnectorClasses;
import io.millrace.api.connector.ConnectorList;
import io.millrace.api.connector.ConnectorValidation;
import io.millrace.console.view.ConsoleException;
import io.millrace.console.view.ConsoleRequest;
import io.millrace.console.view.ConsoleView;
import io.millrace.console.view.JsonObject;
import io.millrace.security.acl.InvisibleCharacters;
import java.util.Comparator;
import java.util.Map;
import org.apache.kafka.common.acl.AclOperation;

/** Lists the connectors, and creates, edits, pauses, resumes and restarts them. */
public record ConnectorsPage(ConsoleView view) {
    public JsonObject list(ConsoleRequest request) {
        ConnectorList all = ConnectorList.of(view.operations());
        return JsonObject.of(all.rows().stream()
                        .filter(row -> request.finds(row.connector().name()))
                        .sorted(Comparator.comparing(row -> !row.verdict().hasProblem()))
                        .toList())
                .put("activeWorkers", all.activeWorkers());
    }

    public JsonObject classes(ConsoleRequest request) throws ConsoleException {
        view.requireOnCluster(AclOperation.DESCRIBE_CONFIGS);
        var asked = new ConnectorClasses.Request(request.text("workers"));
        return new JsonObject()
                .put(
                        "names",
                        view.operations().call(ConnectorClasses.TYPE, asked).names());
    }

    public JsonObject validate(ConsoleRequest request) throws ConsoleException {
        view.requireOnCluster(AclOperation.ALTER);
        var asked = new ConnectorValidation.Request(request.text("workers"), request.texts("config"));
        return new JsonObject()
                .put(
                        "settings",
                        view.operations().call(ConnectorValidation.TYPE, asked).settings());
    }

    /** The worker puts the stored secrets in the place of unchanged hidden values, and refuses any other hidden value. */
    public JsonObject save(ConsoleRequest request, String action) throws ConsoleException {
        view.requireOnCluster(AclOperation.ALTER);
        if (action.equals(ConnectorChange.CREATE)) {
            ConsoleException.requireNone(InvisibleCharacters.problem(request.text("name")));
        }
        return send(request, action, request.texts("config"));
    }

    public JsonObject change(ConsoleRequest request, String action) throws ConsoleException {
        view.requireOnCluster(AclOperation.ALTER);
        return send(request, action, Map.of());
    }

    private JsonObject send(ConsoleRequest request, String action, Map<String, String> config) throws ConsoleException {
        var change = new ConnectorChange(request.text("workers"), request.text("name"), action, config);
        view.operations().call(ConnectorChange.TYPE, change);
        return new JsonObject();
    }
}
