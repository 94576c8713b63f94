package io.millrace.console;

import io.millrace.api.connector.ConnectorChange;
import io.millrace.api.report.ActivityQuery.Subject;
import io.millrace.api.report.ActivityRows.ChangeRow;
import io.millrace.api.report.ActivityRows.ClientRow;
import io.millrace.api.report.ActivityRows.WriterRow;
import io.millrace.console.access.AclsPage;
import io.millrace.console.access.QuotasPage;
import io.millrace.console.access.SessionPage;
import io.millrace.console.access.UsersPage;
import io.millrace.console.cluster.BrokerConfigPage;
import io.millrace.console.cluster.ClusterPage;
import io.millrace.console.cluster.ConnectorsPage;
import io.millrace.console.cluster.MovesPage;
import io.millrace.console.flow.FlowPage;
import io.millrace.console.groups.GroupsPage;
import io.millrace.console.groups.LagHistory;
import io.millrace.console.groups.OffsetReset;
import io.millrace.console.records.FindPage;
import io.millrace.console.records.ProducePage;
import io.millrace.console.records.RecordsPage;
import io.millrace.console.schemas.SchemaEdits;
import io.millrace.console.schemas.SchemasPage;
import io.millrace.console.topics.DeletedTopicsPage;
import io.millrace.console.topics.TablesPage;
import io.millrace.console.topics.TopicEdits;
import io.millrace.console.topics.TopicsPage;
import io.millrace.console.view.ConsoleException;
import io.millrace.console.view.ConsoleRequest;
import io.millrace.console.view.ConsoleView;
import io.millrace.console.view.FormLocks;
import io.millrace.console.view.JsonObject;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.acl.AclOperation;
import org.jspecify.annotations.Nullable;

/** The table of the requests below {@code /api/} that need a login. */
final class ConsoleRoutes {
    private final List<Route> routes = new ArrayList<>();
    private final FormLocks forms = new FormLocks();

    /** Builds the answer to a request. */
    interface Page {
        JsonObject answer(ConsoleView view, ConsoleRequest request) throws ConsoleException, IOException;
    }

    /** @param forLargeBody the permission on some topic with which a user may send a large body; null if nobody may */
    record Route(String method, String name, @Nullable AclOperation forLargeBody, Page page) {}

    ConsoleRoutes(LagHistory history) {
        addReads(history);
        addChanges(history);
    }

    List<Route> all() {
        return List.copyOf(routes);
    }

    private void addReads(LagHistory history) {
        get("session", (view, _) -> new SessionPage(view).describe());
        get("overview", (view, request) -> new ClusterPage(view).overview(request));
        get("flow", (view, request) -> new FlowPage(view).draw(request));
        get("cluster", (view, _) -> new ClusterPage(view).brokers());
        get("broker-config", (view, request) -> new BrokerConfigPage(view).list(request));
        get("moves", (view, _) -> new MovesPage(view).list());
        get("topics", (view, request) -> new TopicsPage(view).list(request));
        get("deleted-topics", (view, request) -> new DeletedTopicsPage(view).list(request));
        get("tables", (view, request) -> new TablesPage(view).list(request));
        get("topic-names", (view, request) -> new TopicsPage(view).names(request));
        get("topic", (view, request) -> new TopicsPage(view).describe(request));
        get("topic-config", (view, request) -> new TopicsPage(view).configuration(request));
        get(
                "writers",
                (view, request) ->
                        JsonObject.of(view.report(Subject.WRITERS, request.text("topic"), WriterRow.class), request));
        get("clients", (view, request) -> JsonObject.of(view.report(Subject.CLIENTS, "", ClientRow.class), request));
        get(
                "changes",
                (view, request) -> JsonObject.of(
                        view.report(Subject.CHANGES, Long.toString(request.number("since", 0)), ChangeRow.class),
                        request));
        get("records", (view, request) -> new RecordsPage(view).read(request));
        get("subjects", (view, request) -> new SchemasPage(view).list(request));
        get("topic-subjects", (view, request) -> new SchemasPage(view).ofTopic(request));
        get("subject", (view, request) -> new SchemasPage(view).subject(request));
        get("schema", (view, request) -> new SchemasPage(view).schema(request));
        get("groups", (view, request) -> new GroupsPage(view, history).list(request));
        get("group", (view, request) -> new GroupsPage(view, history).describe(request));
        get("group-config", (view, request) -> new GroupsPage(view, history).configuration(request));
        get("connectors", (view, request) -> new ConnectorsPage(view).list(request));
        get("connector-classes", (view, request) -> new ConnectorsPage(view).classes(request));
        get("users", (view, request) -> new UsersPage(view).list(request));
        get("acls", (view, request) -> new AclsPage(view).list(request));
        get("quotas", (view, request) -> new QuotasPage(view).list(request));
        get("teams", (view, request) -> new QuotasPage(view).teams(request));
        get("throttled", (view, request) -> new QuotasPage(view).throttled(request));
    }

    private void addChanges(LagHistory history) {
        // A cursor can be too long for a URL.
        postLarge("records", AclOperation.READ, (view, request) -> new RecordsPage(view).read(request));
        postLarge("find", AclOperation.READ, (view, request) -> new FindPage(view).step(request));
        postLarge("produce", AclOperation.WRITE, (view, request) -> new ProducePage(view).send(request));
        post("send-again", (view, request) -> new ProducePage(view).sendAgain(request));
        post("create-topic", (view, request) -> new TopicEdits(view).create(request));
        postWithPreview("add-partitions", (view, request) -> new TopicEdits(view).addPartitions(request));
        postWithPreview("configure-topic", (view, request) -> new TopicEdits(view).configure(request));
        postWithPreview("purge-topic", (view, request) -> new TopicEdits(view).purge(request));
        postWithPreview("delete-topic", (view, request) -> new TopicEdits(view).delete(request));
        post("undelete-topic", (view, request) -> new DeletedTopicsPage(view).restore(request));
        post("check-schema", (view, request) -> new SchemaEdits(view).check(request));
        post("register-schema", (view, request) -> new SchemaEdits(view).register(request));
        post("reset-offsets", (view, request) -> new OffsetReset(view).run(request));
        postWithPreview("configure-group", (view, request) -> new GroupsPage(view, history).configure(request));
        post("redrive", (view, request) -> new GroupsPage(view, history).redrive(request));
        postWithPreview("delete-offsets", (view, request) -> new GroupsPage(view, history).deleteOffsets(request));
        postWithPreview("delete-group", (view, request) -> new GroupsPage(view, history).delete(request));
        post("validate-connector", (view, request) -> new ConnectorsPage(view).validate(request));
        post("create-connector", (view, request) -> new ConnectorsPage(view).save(request, ConnectorChange.CREATE));
        post("configure-connector", (view, request) -> new ConnectorsPage(view).save(request, ConnectorChange.REPLACE));
        post("pause-connector", (view, request) -> new ConnectorsPage(view).change(request, ConnectorChange.PAUSE));
        post("resume-connector", (view, request) -> new ConnectorsPage(view).change(request, ConnectorChange.RESUME));
        post("restart-connector", (view, request) -> new ConnectorsPage(view).change(request, ConnectorChange.RESTART));
        postWithPreview("delete-connector", (view, request) -> new ConnectorsPage(view).delete(request));
        postWithPreview("configure-broker", (view, request) -> new BrokerConfigPage(view).configure(request));
        post("rebalance", (view, request) -> new MovesPage(view).rebalance(request));
        post("drain", (view, request) -> new MovesPage(view).drain(request));
        post("uncordon", (view, request) -> new MovesPage(view).uncordon(request));
        post("set-user", (view, request) -> new UsersPage(view).set(request));
        postWithPreview("delete-user", (view, request) -> new UsersPage(view).delete(request));
        post("add-acl", (view, request) -> new AclsPage(view).add(request));
        postWithPreview("remove-acl", (view, request) -> new AclsPage(view).remove(request));
        postWithPreview("set-quota", (view, request) -> new QuotasPage(view).set(request));
        post("cancel-moves", (view, request) -> new MovesPage(view).cancel(request));
    }

    private void get(String name, Page page) {
        routes.add(new Route("GET", name, null, page));
    }

    private void post(String name, Page page) {
        postWithPreview(name, withoutPreview(page));
    }

    /** For a page that answers {@link ConsoleRequest#isPreview} with a question, and changes nothing then. */
    private void postWithPreview(String name, Page page) {
        Page inTurn = (view, request) -> forms.inTurn(request, () -> page.answer(view, request));
        routes.add(new Route("POST", name, null, inTurn));
    }

    private static Page withoutPreview(Page page) {
        return (view, request) -> {
            if (request.isPreview()) {
                throw new ConsoleException("This request has no preview. Nothing was changed");
            }
            return page.answer(view, request);
        };
    }

    private void postLarge(String name, AclOperation onSomeTopic, Page page) {
        routes.add(new Route("POST", name, onSomeTopic, withoutPreview(page)));
    }
}
