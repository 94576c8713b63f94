package io.millrace.broker.console;

import java.io.IOException;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Finds the page that answers a request below {@code /api/}. Safe for any thread. */
final class ConsoleRoutes {
    /** Answers one kind of request. */
    @FunctionalInterface
    interface Route {
        JsonObject answer(ConsoleRequest request) throws ConsoleException, IOException;
    }

    private final Map<String, Route> reads;
    private final Map<String, Route> changes;

    ConsoleRoutes(ConsoleView view) {
        GroupOffsets offsets = new GroupOffsets(view);
        TopicsPage topics = new TopicsPage(view, offsets, new TopicGrowth());
        GroupsPage groups = new GroupsPage(view, offsets);
        ClusterPage cluster = new ClusterPage(view);
        this.reads = Map.of(
                "overview", _ -> cluster.overview(),
                "cluster", _ -> cluster.brokers(),
                "topics", topics::list,
                "topic", topics::describe,
                "records", new RecordsPage(view)::read,
                "groups", groups::list,
                "group", groups::describe);
        TopicEdits changes = new TopicEdits(view);
        this.changes = Map.of(
                "produce", new ProducePage(view)::send,
                "create-topic", changes::create,
                "add-partitions", changes::addPartitions,
                "configure-topic", changes::configure,
                "delete-topic", changes::delete,
                "reset-offsets", new OffsetReset(view)::run);
    }

    /** Null if there is no such page. */
    @Nullable
    Route find(String name, boolean change) {
        return (change ? changes : reads).get(name);
    }
}
