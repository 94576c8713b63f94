package io.millrace.tables.file;

import io.millrace.sql.syntax.SqlText;
import io.millrace.tables.column.RecordColumns;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.nio.ByteBuffer;
import java.time.DateTimeException;
import java.util.HashMap;
import java.util.Map;
import org.apache.iceberg.Metrics;
import org.apache.iceberg.Schema;
import org.apache.iceberg.types.Conversions;
import org.apache.iceberg.types.Type;
import org.apache.iceberg.types.Types;
import org.apache.iceberg.util.DateTimeUtil;
import org.apache.iceberg.util.UnicodeUtil;
import org.jspecify.annotations.Nullable;

/** Converts DuckDB's statistics of a file into Iceberg's. Readers skip files by them, so a doubtful bound is left out. Used once. */
final class ColumnBounds {
    /** Each takes room in every entry of a manifest. The columns of the record come on top. */
    private static final int COLUMNS_MAX = 100;

    private static final int TEXT_CHARS = 16;

    private final Map<?, ?> byPath;
    private final long rows;
    private final Map<Integer, Long> values = new HashMap<>();
    private final Map<Integer, Long> nulls = new HashMap<>();
    private final Map<Integer, Long> nans = new HashMap<>();
    private final Map<Integer, ByteBuffer> lower = new HashMap<>();
    private final Map<Integer, ByteBuffer> upper = new HashMap<>();

    private ColumnBounds(Map<?, ?> byPath, long rows) {
        this.byPath = byPath;
        this.rows = rows;
    }

    /** @param byPath the {@code column_statistics} of {@code RETURN_STATS} */
    static Metrics of(Schema schema, long rows, Map<?, ?> byPath) {
        var all = new ColumnBounds(byPath, rows);
        schema.columns().forEach(column -> all.add(column, ""));
        return new Metrics(rows, null, all.values, all.nulls, all.nans, all.lower, all.upper);
    }

    private void add(Types.NestedField column, String parent) {
        String path = parent + SqlText.identifier(column.name());
        if (column.type() instanceof Types.StructType struct) {
            struct.fields().forEach(field -> add(field, path + '.'));
        } else if (column.type().isPrimitiveType()
                && byPath.get(path) instanceof Map<?, ?> statistics
                && (values.size() < COLUMNS_MAX || RecordColumns.contains(column.name()))) {
            int id = column.fieldId();
            values.put(id, rows);
            if (parent.isEmpty() && statistics.get("null_count") instanceof String count) {
                nulls.put(id, Long.valueOf(count));
            }
            if (column.type().typeId() == Type.TypeID.DOUBLE) {
                if (!"false".equals(statistics.get("has_nan"))) {
                    return;
                }
                nans.put(id, 0L);
            }
            if (statistics.get("min") instanceof String min && statistics.get("max") instanceof String max) {
                addBounds(column, bound(column.type(), min, false), bound(column.type(), max, true));
            }
        }
    }

    private void addBounds(Types.NestedField column, @Nullable Object min, @Nullable Object max) {
        if (min != null && max != null) {
            lower.put(column.fieldId(), Conversions.toByteBuffer(column.type(), min));
            upper.put(column.fieldId(), Conversions.toByteBuffer(column.type(), max));
        }
    }

    private static @Nullable Object bound(Type type, String text, boolean isUpper) {
        try {
            return switch (type) {
                case Types.IntegerType _ -> Integer.valueOf(text);
                case Types.LongType _ -> Long.valueOf(text);
                case Types.DoubleType _ -> withSignedZero(Double.parseDouble(text), isUpper);
                case Types.DecimalType decimal ->
                    new BigDecimal(text).setScale(decimal.scale(), RoundingMode.UNNECESSARY);
                case Types.StringType _ ->
                    isUpper
                            ? UnicodeUtil.truncateStringMax(text, TEXT_CHARS)
                            : UnicodeUtil.truncateStringMin(text, TEXT_CHARS);
                case Types.DateType _ -> DateTimeUtil.isoDateToDays(text);
                case Types.TimestampType _ ->
                    DateTimeUtil.isoTimestampToMicros(text.replace(' ', 'T').replaceFirst("\\+00$", ""));
                default -> null;
            };
        } catch (NumberFormatException | DateTimeException infiniteOrBeforeYearOne) {
            return null;
        }
    }

    /** Iceberg orders -0.0 before 0.0, and DuckDB does not tell them apart. */
    private static double withSignedZero(double bound, boolean isUpper) {
        return bound == 0 ? Math.copySign(0.0, isUpper ? 1 : -1) : bound;
    }
}
