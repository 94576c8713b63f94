package io.millrace.api.connector;

import io.millrace.api.table.TableNames;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The configuration of the connector that runs the writer of an Iceberg table. */
public final class SubmittedTable {
    public static final String CONNECTOR_CLASS = "io.millrace.connect.query.TableConnector";

    /** The type of such a connector in reports. */
    public static final String TYPE = "table";

    public static final String TABLE = "table";
    public static final String LOCATION = "location";
    public static final String CATALOG = "catalog";

    /** The keys that stand for an option of {@code millrace table create}. */
    public static final List<String> OPTIONS = List.of(
            "topic",
            "sql",
            LOCATION,
            "endpoint",
            "region",
            "path.style",
            CATALOG,
            "catalog.config",
            "namespace",
            "partition.by",
            "column",
            "history",
            "retention",
            "keep.snapshots",
            "no.maintenance",
            "interval",
            "dead.letters",
            "key.decoder",
            "value.decoder");

    private SubmittedTable() {}

    /** Kafka Connect also accepts the simple name of a class, with or without its suffix. */
    public static boolean isTable(Map<String, String> config) {
        return Set.of(CONNECTOR_CLASS, "TableConnector", "Table").contains(config.getOrDefault("connector.class", ""));
    }

    public static String group(Map<String, String> config) {
        return TableNames.group(config.getOrDefault(TABLE, ""));
    }
}
