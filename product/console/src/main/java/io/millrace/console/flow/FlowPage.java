package io.millrace.console.flow;

import io.millrace.api.connector.ConnectorList;
import io.millrace.api.report.ActivityQuery.Subject;
import io.millrace.api.report.ActivityRows.TopicRow;
import io.millrace.api.report.ActivityRows.WriterRow;
import io.millrace.api.table.TableSummary;
import io.millrace.console.topics.TablesPage;
import io.millrace.console.view.ConsoleRequest;
import io.millrace.console.view.ConsoleView;
import io.millrace.console.view.ConsoleView.Group;
import io.millrace.console.view.ConsoleView.Groups;
import io.millrace.console.view.JsonObject;
import io.millrace.insight.lag.LagTotal;
import io.millrace.metadata.TopicImage;
import io.millrace.metadata.config.keys.GroupConfigs;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigResource;

/** Answers with the map of the flow. It uses the same reports as the other pages, so it shows nothing that they hide from the user. */
public record FlowPage(ConsoleView view) {
    private static final long WRITER_IDLE_MS_MAX = TimeUnit.HOURS.toMillis(1);

    /** With {@code focus}, shows the flows through that box; otherwise those through the names that match {@code search}. */
    public JsonObject draw(ConsoleRequest request) throws IOException {
        var graph = new FlowGraph();
        Groups groups = view.groups(_ -> true);
        groups.listed().forEach(graph::addGroup);
        List<ConnectorList.Row> connectors =
                view.allowsOnCluster(AclOperation.DESCRIBE) ? view.facts().connectors() : List.of();
        connectors.forEach(graph::addConnector);
        List<TableSummary> tables = new TablesPage(view).entries();
        tables.forEach(graph::addTable);
        var topics = view.report(Subject.TOPICS, "", TopicRow.class);
        Map<String, TopicRow> rates = topics.rows().stream().collect(Collectors.toMap(TopicRow::topic, row -> row));
        view.topics().stream()
                .filter(topic -> !ConsoleView.isInternal(topic))
                .map(TopicImage::name)
                .forEach(name -> graph.addTopic(rates.getOrDefault(name, new TopicRow(name, 0, 0, 0, 0))));
        addReaders(graph, groups);
        connectors.forEach(row -> graph.addSubscriptions(row.connector()));
        tables.forEach(table -> graph.addSubscription(table.group(), table.topic()));
        var writers = view.report(Subject.WRITERS, "", WriterRow.class);
        long sinceMs = System.currentTimeMillis() - WRITER_IDLE_MS_MAX;
        writers.rows().stream().filter(row -> row.lastWriteMs() >= sinceMs).forEach(graph::addWriter);

        Set<Integer> missing = new TreeSet<>(groups.missingBrokers());
        missing.addAll(topics.missingBrokers());
        missing.addAll(writers.missingBrokers());
        FlowExcerpt.Drawing drawing = request.find("focus")
                .map(id -> FlowExcerpt.around(graph, id))
                .orElseGet(() -> FlowExcerpt.matching(graph, request::finds));
        return new JsonObject()
                .put("boxes", drawing.boxes())
                .put("edges", drawing.edges())
                .put("omitted", drawing.omitted())
                .put("truncated", topics.truncated() || writers.truncated())
                .put("missingBrokers", missing);
    }

    private void addReaders(FlowGraph graph, Groups groups) {
        view.lags(groups.positions())
                .forEach((group, lags) -> LagTotal.byTopic(lags)
                        .forEach((topic, part) -> graph.addReader(group, topic, LagTotal.of(part))));
        Set<String> queues =
                groups.listed().stream().filter(Group::isShare).map(Group::id).collect(Collectors.toSet());
        view.facts()
                .configs(ConfigResource.Type.GROUP, queues)
                .forEach((group, config) ->
                        graph.addDeadLetters(group, config.getOrDefault(GroupConfigs.DEAD_LETTER_TOPIC, "")));
    }
}
