package io.millrace.console.cluster;

import io.millrace.api.connector.ConnectorChange;
import io.millrace.api.connector.ConnectorClasses;
import io.millrace.api.connector.ConnectorList;
import io.millrace.api.connector.ConnectorValidation;
import io.millrace.console.view.Basis;
import io.millrace.console.view.ConsoleException;
import io.millrace.console.view.ConsoleRequest;
import io.millrace.console.view.ConsoleView;
import io.millrace.console.view.JsonObject;
import io.millrace.insight.change.NewNames;
import io.millrace.insight.change.Removals;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.common.acl.AclOperation;

/** Lists the connectors, and creates, edits, pauses, resumes, restarts and deletes them. */
public record ConnectorsPage(ConsoleView view) {
    public JsonObject list(ConsoleRequest request) {
        ConnectorList all = ConnectorList.of(view.operations());
        return JsonObject.of(all.rows().stream()
                        .filter(row -> request.finds(row.connector().name()))
                        .sorted(Comparator.comparing(row -> !row.verdict().hasProblem()))
                        .map(row -> new JsonObject()
                                .put("workers", row.workers())
                                .put("connector", row.connector())
                                .put("verdict", row.verdict())
                                .put("runningTasks", row.runningTasks())
                                .put("lag", row.lag())
                                .put(basis(row)))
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
        // The workers would report the hidden values of a connector that was changed or deleted, instead of that cause.
        requireUnchanged(request);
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
            ConsoleException.requireNone(NewNames.plainRefusal(request.text("name")));
        }
        return send(request, action, request.texts("config"));
    }

    public JsonObject change(ConsoleRequest request, String action) throws ConsoleException {
        view.requireOnCluster(AclOperation.ALTER);
        return send(request, action, Map.of());
    }

    public JsonObject delete(ConsoleRequest request) throws ConsoleException {
        if (!request.isPreview()) {
            return change(request, ConnectorChange.DELETE);
        }
        view.requireOnCluster(AclOperation.ALTER);
        String name = request.text("name");
        ConnectorList.Row row =
                unchanged(request).orElseThrow(() -> new ConsoleException("There is no connector " + name));
        return JsonObject.question(Removals.ofConnector(row));
    }

    /** A secret that a colleague has changed is hidden, so it leaves the basis as it is. Saving keeps that secret too. */
    private static Basis basis(ConnectorList.Row row) {
        return Basis.of(
                "Connector " + row.connector().name(),
                new TreeMap<>(row.connector().config()));
    }

    private Optional<ConnectorList.Row> unchanged(ConsoleRequest request) throws ConsoleException {
        String workers = request.text("workers");
        String name = request.text("name");
        Optional<ConnectorList.Row> found = ConnectorList.of(view.operations()).rows().stream()
                .filter(row ->
                        row.workers().equals(workers) && row.connector().name().equals(name))
                .findFirst();
        found.map(ConnectorsPage::basis)
                .orElse(Basis.absent("Connector " + name))
                .requireUnchanged(request);
        return found;
    }

    private void requireUnchanged(ConsoleRequest request) throws ConsoleException {
        if (request.find(Basis.FIELD).isPresent()) {
            var _ = unchanged(request);
        }
    }

    private JsonObject send(ConsoleRequest request, String action, Map<String, String> config) throws ConsoleException {
        requireUnchanged(request);
        var change = new ConnectorChange(request.text("workers"), request.text("name"), action, config);
        view.operations().call(ConnectorChange.TYPE, change);
        return new JsonObject();
    }
}
