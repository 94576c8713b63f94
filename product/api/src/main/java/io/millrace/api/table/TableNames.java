package io.millrace.api.table;

import java.util.Optional;
import java.util.regex.Pattern;

/** The names that belong to a table. */
public final class TableNames {
    /** The only namespace of the cluster's catalogue. */
    public static final String NAMESPACE = "millrace";

    /** The base of the REST catalogue, on the ports of the HTTP API. */
    public static final String CATALOG_PATH = "/v1/iceberg";

    /** The metadata of the offsets of a table's {@link #group}. It tells them from those of an application's group of that name. */
    public static final String OFFSET_MARK = "millrace-table/1";

    private static final Pattern VALID = Pattern.compile("\\w[\\w.-]{0,199}");

    private TableNames() {}

    /** The group that shows the table's lag. A writer needs Read on it, which an ACL with a prefix of the table's name gives. */
    public static String group(String table) {
        return table + "-table";
    }

    /** The connector that runs the writer of a submitted table. */
    public static String connector(String table) {
        return "table-" + table;
    }

    /** Returns the sentence that refuses an invalid name. */
    public static Optional<String> problem(String table) {
        return VALID.matcher(table).matches()
                ? Optional.empty()
                : Optional.of("The name of a table has up to 200 letters, digits, dots, dashes and underscores, and"
                        + " starts with neither a dot nor a dash");
    }
}
