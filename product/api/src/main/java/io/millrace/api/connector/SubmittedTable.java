package io.millrace.api.connector;

import io.millrace.api.table.TableNames;
import io.millrace.system.Quantities;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The configuration of the connector that runs the writer of an Iceberg table. */
public final class SubmittedTable {
    public static final String CONNECTOR_CLASS = "io.millrace.connect.query.TableConnector";

    /** The type of such a connector in reports. */
    public static final String TYPE = "table";

    public static final String TABLE = "table";
    public static final String LOCATION = "location";
    public static final String CATALOG = "catalog";
    public static final String INTERVAL_DEFAULT = "30s";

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

    public static boolean writes(ConnectorReport.Connector connector, String table) {
        return connector.type().equals(TYPE) && connector.consumerGroup().equals(TableNames.group(table));
    }

    /** The keys that a user chooses: the options, and the time zone of the query. */
    public static List<String> chosenKeys() {
        return Stream.concat(OPTIONS.stream(), Stream.of(SubmittedQuery.TIME_ZONE))
                .toList();
    }

    /** Returns the configuration for a table. It takes only the {@link #chosenKeys} of the settings, and no empty value. */
    public static Map<String, String> config(String table, Map<String, String> settings) {
        Map<String, String> config = new TreeMap<>(settings);
        config.keySet().retainAll(chosenKeys());
        config.values().removeIf(String::isEmpty);
        config.put("connector.class", CONNECTOR_CLASS);
        config.put(TABLE, table);
        long intervalMs = Quantities.millis(config.getOrDefault("interval", INTERVAL_DEFAULT))
                .orElse(0L); // the writer refuses an invalid one
        config.put(ConnectorVerdict.STALL_KEY, Long.toString(intervalMs + 2 * ConnectorVerdict.STALL_MS_DEFAULT));
        return config;
    }

    /** Returns the table of a connector that {@link #config} describes completely. */
    public static Optional<String> plainTable(String connector, Map<String, String> config) {
        return Optional.ofNullable(config.get(TABLE))
                .filter(table -> connector.equals(TableNames.connector(table)) && config.equals(config(table, config)));
    }

    public static String group(Map<String, String> config) {
        return TableNames.group(config.getOrDefault(TABLE, ""));
    }
}
