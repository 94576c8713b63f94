package io.millrace.tables;

/** The keys of Millrace in the properties of a table, and in the summaries of its snapshots. */
public final class TableKeys {
    public static final String NAME = "millrace.table";
    public static final String TOPIC = "millrace.topic";

    /** True for the rows of a query. Its text is not stored, because it can have the salt of a mask, which readers of the files must not see. */
    public static final String HAS_QUERY = "millrace.has-query";

    /** The options with which keys and values are decoded. */
    public static final String DECODERS = "millrace.decoders";

    /** The time between the commits of the last writer, or 0 if it ends by itself. */
    public static final String INTERVAL_MS = "millrace.interval-ms";

    /** The process that has claimed the table last. A rollback does not change a property. */
    public static final String WRITER = "millrace.writer";

    /** The rows after the last commit of Millrace. Only a property. */
    public static final String ROWS = "millrace.rows";

    /** The places of the brokers that the writer has seen last. Only a property. */
    public static final String BROKERS = "millrace.brokers";

    /** The same at the time when the present cluster took the files. Only a property. */
    public static final String FIRST_BROKERS = "millrace.first-brokers";

    public static final String CLUSTER_ID = "millrace.cluster-id";
    public static final String TOPIC_ID = "millrace.topic-id";
    public static final String OFFSETS = "millrace.offsets";
    public static final String DEAD_LETTERS = "millrace.dead-letters";

    private TableKeys() {}
}
