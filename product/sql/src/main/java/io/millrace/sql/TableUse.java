package io.millrace.sql;

import io.millrace.sql.syntax.SqlText;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/**
 * A topic that a query reads.
 *
 * @param topic its name, or a pattern of names
 * @param latest only the latest record of each key
 * @param paths the used keys, values and fields of them. Each starts with a column in lower case
 * @param prefersDecimal tests the name of a field with short fractions, which is otherwise a DOUBLE
 */
public record TableUse(String topic, boolean latest, Set<List<String>> paths, Predicate<String> prefersDecimal) {
    /** The step of a path from a list to its elements. */
    static final String ELEMENT = "[]";

    /** The last step of {@code value.*}. */
    static final String ALL_FIELDS = "\0*";

    static final String LATEST_SCHEMA = "latest";

    /** The schema of the views of Iceberg tables, which are no topics. */
    public static final String ICEBERG_SCHEMA = "iceberg";

    public TableUse(String topic, boolean latest, Set<List<String>> paths) {
        this(topic, latest, paths, _ -> true);
    }

    /** Only the table of a pattern has the column {@code topic}. Elsewhere it would hide an alias of that name, and change {@code *}. */
    public boolean isPattern() {
        return topic.contains("*");
    }

    public boolean uses(String column) {
        return paths.stream().anyMatch(path -> path.getFirst().equalsIgnoreCase(column));
    }

    String viewName() {
        return (latest ? LATEST_SCHEMA + '.' : "") + SqlText.identifier(topic);
    }
}
