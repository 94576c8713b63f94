package io.millrace.console.flow;

import io.millrace.api.connector.ConnectorList;
import io.millrace.api.connector.ConnectorReport.Connector;
import io.millrace.api.connector.SubmittedQuery;
import io.millrace.api.report.ActivityRows.TopicRow;
import io.millrace.api.report.ActivityRows.WriterRow;
import io.millrace.api.table.TableSummary;
import io.millrace.console.flow.FlowEdge.Action;
import io.millrace.console.flow.FlowNode.Kind;
import io.millrace.console.view.ConsoleView.Group;
import io.millrace.insight.lag.LagTotal;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Connects topics with their writers and readers. Add groups first, then connectors, tables and topics, and then the edges. An edge whose topic was not
 * added is dropped.
 */
final class FlowGraph {
    /** The client id that Kafka Connect gives to the producer of a task. */
    private static final Pattern OF_TASK = Pattern.compile("connector-(?:dlq-)?producer-(.+)-\\d+");

    /** The end of a client id that tells instances apart: a UUID and a thread as in Kafka Streams, or a number. */
    private static final Pattern INSTANCE =
            Pattern.compile("(?<=.)-(?:\\p{XDigit}{8}(?:-\\p{XDigit}{4}){3}-\\p{XDigit}{12}.*|StreamThread-.*|\\d+)$");

    private static final LagTotal UNKNOWN_LAG = new LagTotal(0, -1, 0, 1);

    private final Map<String, FlowNode> nodes = new HashMap<>();
    private final Map<List<String>, FlowEdge> edges = new LinkedHashMap<>();
    private final Map<String, String> connectorIds = new HashMap<>();

    void addGroup(Group group) {
        String state = group.isStandalone() ? "" : group.state();
        String type = group.type().toLowerCase(Locale.ROOT);
        add(new FlowNode(FlowNode.groupId(group.id()), Kind.GROUP, group.id(), type, state, false, FlowLoad.NONE));
    }

    /** A sink or a query takes the place of its group. */
    void addConnector(ConnectorList.Row row) {
        Connector connector = row.connector();
        String id = connector.consumerGroup().isEmpty()
                ? "connector:" + row.workers() + '/' + connector.name()
                : FlowNode.groupId(connector.consumerGroup());
        var node = new FlowNode(
                id,
                Kind.CONNECTOR,
                connector.name(),
                connector.type(),
                row.verdict().state(),
                row.verdict().hasProblem(),
                FlowLoad.NONE);
        add(connector.type().equals(SubmittedQuery.TYPE) ? node.asQuery() : node);
        connectorIds.put(connector.name(), id);
    }

    /** A table takes the place of its group and of its connector, whose problem it shows unless it has its own. */
    void addTable(TableSummary table) {
        String id = FlowNode.groupId(table.group());
        FlowNode writer = nodes.get(id);
        boolean hasProblem = !table.health().problem().isEmpty();
        String state = !hasProblem && writer != null && writer.failing()
                ? writer.state()
                : table.health().state();
        add(new FlowNode(
                id,
                Kind.ICEBERG,
                table.name(),
                "",
                state,
                hasProblem || (writer != null && writer.failing()),
                FlowLoad.NONE));
    }

    void addTopic(TopicRow topic) {
        var load = FlowLoad.ofRate(topic.recordsInPerSecond(), topic.bytesInPerSecond());
        add(new FlowNode(FlowNode.topicId(topic.topic()), Kind.TOPIC, topic.topic(), "", "", false, load));
    }

    /** The group's lag includes that in topics which the map leaves out. */
    void addReader(String group, String topic, LagTotal lag) {
        var load = FlowLoad.ofLag(lag);
        nodes.computeIfPresent(FlowNode.groupId(group), (_, node) -> node.plus(load));
        connect(new FlowEdge(FlowNode.topicId(topic), FlowNode.groupId(group), Action.READS, load));
    }

    /** Connects a sink to the topics of its configuration in which it has no offsets, as when it has failed from the start. */
    void addSubscriptions(Connector sink) {
        for (String topic : sink.config().getOrDefault("topics", "").strip().split("\\s*,\\s*", -1)) {
            addSubscription(sink.consumerGroup(), topic);
        }
    }

    /** Connects a reader to its topic, unless its offsets have done that. */
    void addSubscription(String group, String topic) {
        var edge = new FlowEdge(FlowNode.topicId(topic), FlowNode.groupId(group), Action.READS, FlowLoad.NONE);
        if (nodes.containsKey(edge.from()) && !edges.containsKey(edge.key())) {
            addReader(group, topic, UNKNOWN_LAG);
        }
    }

    void addDeadLetters(String group, String topic) {
        connect(new FlowEdge(FlowNode.groupId(group), FlowNode.topicId(topic), Action.DEAD_LETTERS, FlowLoad.NONE));
    }

    void addWriter(WriterRow writer) {
        String topic = FlowNode.topicId(writer.topic());
        if (nodes.containsKey(topic)) {
            var load = FlowLoad.ofRate(writer.recordsPerSecond(), writer.bytesPerSecond());
            FlowNode owner = owner(writer).plus(load);
            add(owner);
            connect(new FlowEdge(owner.id(), topic, Action.WRITES, load));
        }
    }

    /** Finds the connector, query or group that the client id names, or else the producer with all its instances. */
    private FlowNode owner(WriterRow writer) {
        String client = writer.clientId();
        Matcher task = OF_TASK.matcher(client);
        FlowNode connector = task.matches() ? nodes.get(connectorIds.getOrDefault(task.group(1), "")) : null;
        if (connector != null) {
            return connector;
        }
        FlowNode query = client.startsWith(SubmittedQuery.CLIENT_ID_PREFIX)
                ? nodes.get(FlowNode.groupId(client.substring(SubmittedQuery.CLIENT_ID_PREFIX.length())))
                : null;
        if (query != null) {
            return query.kind() == Kind.ICEBERG ? query : query.asQuery();
        }
        String name = INSTANCE.matcher(client).replaceFirst("");
        String user = writer.principal().replaceFirst("^User:(ANONYMOUS$)?", "");
        String id = "producer:" + user + '/' + name;
        var producer = nodes.getOrDefault(id, new FlowNode(id, Kind.PRODUCER, name, user, "", false, FlowLoad.NONE));
        return nodes.getOrDefault(FlowNode.groupId(client), nodes.getOrDefault(FlowNode.groupId(name), producer));
    }

    private void add(FlowNode node) {
        nodes.put(node.id(), node);
    }

    private void connect(FlowEdge edge) {
        if (nodes.containsKey(edge.from()) && nodes.containsKey(edge.to())) {
            edges.merge(edge.key(), edge, FlowEdge::plus);
        }
    }

    Collection<FlowNode> nodes() {
        return nodes.values();
    }

    Collection<FlowEdge> edges() {
        return edges.values();
    }
}
