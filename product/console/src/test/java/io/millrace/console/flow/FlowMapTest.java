package io.millrace.console.flow;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.api.connector.ConnectorList;
import io.millrace.api.connector.ConnectorReport.Connector;
import io.millrace.api.connector.ConnectorReport.History;
import io.millrace.api.connector.ConnectorReport.Part;
import io.millrace.api.connector.ConnectorReport.Skipped;
import io.millrace.api.connector.ConnectorVerdict;
import io.millrace.api.report.ActivityRows.TopicRow;
import io.millrace.api.report.ActivityRows.WriterRow;
import io.millrace.console.flow.FlowExcerpt.Box;
import io.millrace.console.flow.FlowExcerpt.Drawing;
import io.millrace.console.view.ConsoleView.Group;
import io.millrace.insight.lag.LagTotal;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class FlowMapTest {
    private final FlowGraph graph = new FlowGraph();

    private void groups(String... ids) {
        Stream.of(ids).forEach(id -> graph.addGroup(new Group(id, "Stable", "consumer", "consumer", 0)));
    }

    private void topics(double rate, String... names) {
        Stream.of(names).forEach(name -> graph.addTopic(new TopicRow(name, 0, 100 * rate, rate, 0)));
    }

    private void writes(String client, String topic, double rate) {
        graph.addWriter(new WriterRow(topic, "User:app", client, "10.0.0.1", 1, 1, 0, 0, rate, 100 * rate));
    }

    private void reads(String group, String topic, long lag, long behindMs) {
        graph.addReader(group, topic, new LagTotal(lag, behindMs, 0, 0));
    }

    private Connector connector(String name, String type, String group, Map<String, String> config) {
        var part = new Part(0, "RUNNING", "worker", true, "");
        var connector = new Connector(
                name,
                type,
                config,
                part,
                List.of(part),
                group,
                0,
                Skipped.NONE,
                new History(0, 0, 0, 0, 0, "", ""),
                List.of());
        graph.addConnector(ConnectorList.Row.of("workers", connector, new ConnectorVerdict("running", "", "")));
        return connector;
    }

    private Drawing whole() {
        return FlowExcerpt.matching(graph, _ -> true);
    }

    private static List<String> arrows(Drawing drawing) {
        return drawing.edges().stream()
                .map(edge -> label(box(drawing, edge.from())) + " > " + label(box(drawing, edge.to())))
                .toList();
    }

    private static String label(Box box) {
        return box.node().kind() + " " + box.node().name() + (box.count() > 1 ? " x" + box.count() : "");
    }

    private static Box box(Drawing drawing, String id) {
        return drawing.boxes().stream()
                .filter(box -> box.node().id().equals(id))
                .findFirst()
                .orElseThrow();
    }

    @Test
    void followsRecordsThroughConnectorsQueriesAndStreams() {
        groups("large", "connect-archive", "fraud", "unused");
        connector("db", "source", "", Map.of());
        Connector sink = connector("archive", "sink", "connect-archive", Map.of("topics", "large, alerts, hidden"));
        topics(1, "orders", "large", "alerts", "fraud-store-repartition", "other-changelog");
        reads("large", "orders", 0, 0);
        reads("connect-archive", "large", 7, 10);
        reads("fraud", "orders", 1, 10);
        reads("fraud", "fraud-store-repartition", 2, 10);
        graph.addSubscriptions(sink);
        writes("connector-producer-db-0", "orders", 1);
        writes("millrace-sql-large", "large", 1);
        writes("fraud-3f2b8c1e-7a41-4c55-9d0e-52b1f6a9c3d7-StreamThread-1-producer", "alerts", 1);
        writes("checkout-1", "orders", 2);
        writes("checkout-2", "orders", 3);
        writes("secret", "hidden", 1);

        Drawing drawing = whole();

        assertThat(arrows(drawing))
                .containsExactlyInAnyOrder(
                        "CONNECTOR db > TOPIC orders",
                        "PRODUCER checkout > TOPIC orders",
                        "TOPIC orders > QUERY large",
                        "QUERY large > TOPIC large",
                        "TOPIC large > CONNECTOR archive",
                        "TOPIC alerts > CONNECTOR archive",
                        "TOPIC orders > GROUP fraud",
                        "TOPIC fraud-store-repartition > GROUP fraud",
                        "GROUP fraud > TOPIC alerts");
        assertThat(drawing.boxes())
                .map(box -> box.node().name())
                .contains("other-changelog")
                .doesNotContain("unused", "secret");
        assertThat(box(drawing, "producer:app/checkout").node().load().recordsPerSecond())
                .isEqualTo(5);
        assertThat(box(drawing, "group:fraud").node().load().lag()).isEqualTo(3);
        assertThat(drawing.edges())
                .filteredOn(edge -> edge.load().incomplete())
                .map(FlowEdge::from)
                .containsExactly("topic:alerts");
    }

    @Test
    void drawsTopicsWhoseNamesResembleThoseOfStreams() {
        groups("billing", "audit");
        topics(1, "billing-prices-changelog", "billing-keys-repartition");
        writes("shop", "billing-prices-changelog", 1);
        reads("audit", "billing-prices-changelog", 0, 0);
        writes("billing", "billing-keys-repartition", 1);
        reads("billing", "billing-keys-repartition", 0, 0);

        assertThat(arrows(whole()))
                .containsExactlyInAnyOrder(
                        "PRODUCER shop > TOPIC billing-prices-changelog",
                        "TOPIC billing-prices-changelog > GROUP audit",
                        "GROUP billing > TOPIC billing-keys-repartition",
                        "TOPIC billing-keys-repartition > GROUP billing");
    }

    @Test
    void bundlesTopicsWithTheSameNeighboursAndOpensTheBundle() {
        groups("monitor");
        for (int i = 0; i < 500; i++) {
            topics(1, "store." + i);
            reads("monitor", "store." + i, 2, 10);
            writes("gateway", "store." + i, 1);
        }

        Drawing drawing = whole();
        assertThat(arrows(drawing))
                .containsExactlyInAnyOrder("PRODUCER gateway > TOPIC store. x500", "TOPIC store. x500 > GROUP monitor");
        assertThat(drawing.edges()).map(edge -> edge.load().lag()).contains(1_000L);
        assertThat(drawing.omitted()).isZero();

        Drawing opened = FlowExcerpt.around(graph, "like:topic:store.0");
        assertThat(opened.boxes()).hasSize(FlowExcerpt.BOXES_MAX).allMatch(box -> box.count() == 1);
        assertThat(opened.omitted()).isEqualTo(502 - FlowExcerpt.BOXES_MAX);
        assertThat(box(opened, "group:monitor").undrawn()).isEqualTo(opened.omitted());
        assertThat(arrows(FlowExcerpt.matching(graph, "store.499"::equals)))
                .containsExactlyInAnyOrder("PRODUCER gateway > TOPIC store.499", "TOPIC store.499 > GROUP monitor");
    }

    @Test
    void prefersLateAndBusyFlowsAndCountsTheOthers() {
        for (int i = 0; i < 500; i++) {
            groups("g" + i);
            topics(i, "t" + i);
            reads("g" + i, "t" + i, 1, i == 3 ? 61_000 : 10);
            writes("p" + i, "t" + i, i);
        }

        Drawing drawing = whole();

        assertThat(drawing.boxes()).hasSize(FlowExcerpt.BOXES_MAX);
        assertThat(drawing.omitted()).isEqualTo(1_500 - FlowExcerpt.BOXES_MAX);
        assertThat(arrows(drawing))
                .contains("PRODUCER p3 > TOPIC t3", "TOPIC t3 > GROUP g3", "TOPIC t499 > GROUP g499")
                .doesNotContain("TOPIC t4 > GROUP g4");
    }

    @Test
    void focusKeepsOnlyUpstreamAndDownstreamAlsoInACycle() {
        groups("loop", "sibling");
        topics(1, "in", "out", "other");
        reads("loop", "in", 0, 0);
        reads("loop", "out", 0, 0);
        reads("sibling", "in", 0, 0);
        writes("loop", "out", 1);
        writes("source", "in", 1);
        writes("source", "other", 1);

        assertThat(arrows(FlowExcerpt.around(graph, "topic:out")))
                .containsExactlyInAnyOrder(
                        "PRODUCER source > TOPIC in",
                        "TOPIC in > GROUP loop",
                        "GROUP loop > TOPIC out",
                        "TOPIC out > GROUP loop");
        assertThat(FlowExcerpt.around(graph, "topic:unknown").boxes()).isEmpty();
    }
}
