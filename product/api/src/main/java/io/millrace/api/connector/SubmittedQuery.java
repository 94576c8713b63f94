package io.millrace.api.connector;

import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The configuration of the connector that runs a continuous query. */
public final class SubmittedQuery {
    public static final String CONNECTOR_CLASS = "io.millrace.connect.query.QueryConnector";

    /** The type of such a connector in reports. */
    public static final String TYPE = "query";

    /** The default client id of every continuous query is this and its group, by which the console finds the query of a writer. */
    public static final String CLIENT_ID_PREFIX = "millrace-sql-";

    public static final String QUERY = "query";
    public static final String INTO = "into";
    public static final String GROUP = "group";
    public static final String TIME_ZONE = "time.zone";

    /** The keys that stand for an option of {@code millrace sql}. */
    public static final List<String> OPTIONS = List.of(
            INTO,
            GROUP,
            "window",
            "grace",
            "idle",
            "from",
            "dead.letters",
            "skip.undecodable",
            "key.decoder",
            "value.decoder");

    /** The first line of input for the process of a query. */
    public record Launch(List<String> arguments) {}

    private SubmittedQuery() {}

    public static String option(String key) {
        return "--" + key.replace('.', '-');
    }

    /** The value of {@link #TIME_ZONE} for the zone of a command. */
    public static String timeZone(ZoneId zone) {
        return zone.normalized().equals(ZoneOffset.UTC) ? "UTC" : zone.getId();
    }

    /** A group has one connector, so a new query replaces the old one. */
    public static String connectorName(String group) {
        return "sql-" + group;
    }

    /** Kafka Connect also accepts the simple name of a class, with or without its suffix. */
    public static boolean isQuery(Map<String, String> config) {
        return Set.of(CONNECTOR_CLASS, "QueryConnector", "Query").contains(config.getOrDefault("connector.class", ""));
    }
}
