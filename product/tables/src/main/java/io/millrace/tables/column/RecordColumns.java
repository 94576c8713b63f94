package io.millrace.tables.column;

import java.util.Set;
import java.util.regex.Pattern;
import org.apache.iceberg.MetadataColumns;
import org.apache.iceberg.Schema;
import org.apache.iceberg.types.Type;
import org.apache.iceberg.types.Types;

/** The columns that every table has besides the fields of its values. */
public final class RecordColumns {
    public static final String TIME = "kafka_time";
    public static final String PARTITION = "kafka_partition";
    public static final String OFFSET = "kafka_offset";
    public static final String KEY = "kafka_key";
    public static final String HEADERS = "kafka_headers";
    public static final String TOMBSTONE = "kafka_tombstone";

    /** The fields for which the table has no more room, by their paths. */
    public static final String OTHER = "kafka_other";

    /** The text of a value that is no object. Only a table of such values has this column. */
    public static final String VALUE = "kafka_value";

    private static final Set<String> NAMES = Set.of(TIME, PARTITION, OFFSET, KEY, HEADERS, TOMBSTONE, OTHER, VALUE);
    private static final Pattern PARTITION_FIELD = Pattern.compile(TIME + "_(hour|day|month|year)");

    private RecordColumns() {}

    public static Schema schema() {
        Type text = Types.StringType.get();
        var header = Types.StructType.of(
                Types.NestedField.optional(9, "name", text), Types.NestedField.optional(10, "value", text));
        return new Schema(
                Types.NestedField.optional(1, TIME, Types.TimestampType.withZone()),
                Types.NestedField.optional(2, PARTITION, Types.IntegerType.get()),
                Types.NestedField.optional(3, OFFSET, Types.LongType.get()),
                Types.NestedField.optional(4, KEY, text),
                Types.NestedField.optional(5, HEADERS, Types.ListType.ofOptional(8, header)),
                Types.NestedField.optional(6, TOMBSTONE, Types.BooleanType.get()),
                Types.NestedField.optional(7, OTHER, Types.MapType.ofOptional(11, 12, text, text)));
    }

    public static boolean contains(String column) {
        return NAMES.contains(column);
    }

    /** Engines add columns such as {@code _file}, and the fields of partitions must not have the name of a column. */
    static boolean isReserved(String lowerCase) {
        return contains(lowerCase)
                || MetadataColumns.isMetadataColumn(lowerCase)
                || PARTITION_FIELD.matcher(lowerCase).matches();
    }
}
