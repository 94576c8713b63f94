package io.millrace.tables.file;

import io.millrace.sql.syntax.SqlText;
import io.millrace.tables.TableException;
import java.util.List;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.apache.iceberg.Schema;
import org.apache.iceberg.types.Type;
import org.apache.iceberg.types.Types;

/** Writes Iceberg's types and field ids in the notation of DuckDB. */
final class DuckTypes {
    private DuckTypes() {}

    /** @param bytes the type of binary columns. DuckDB reads the escapes of a BLOB only in a cast from text */
    static String of(Type type, String bytes) {
        return switch (type) {
            case Types.BooleanType _ -> "BOOLEAN";
            case Types.IntegerType _ -> "INTEGER";
            case Types.LongType _ -> "BIGINT";
            case Types.DoubleType _ -> "DOUBLE";
            case Types.StringType _ -> "VARCHAR";
            case Types.BinaryType _ -> bytes;
            case Types.DateType _ -> "DATE";
            case Types.TimestampType time -> time.shouldAdjustToUTC() ? "TIMESTAMPTZ" : "TIMESTAMP";
            case Types.DecimalType decimal -> "DECIMAL(" + decimal.precision() + ',' + decimal.scale() + ')';
            case Types.ListType list -> of(list.elementType(), bytes) + "[]";
            case Types.MapType map -> "MAP(" + of(map.keyType(), bytes) + ", " + of(map.valueType(), bytes) + ')';
            case Types.StructType struct ->
                "STRUCT("
                        + each(
                                struct.fields(),
                                field -> SqlText.identifier(field.name()) + ' ' + of(field.type(), bytes))
                        + ')';
            default ->
                throw TableException.stopped("Another tool has given the table a column of the type " + type
                        + ", which Millrace does not support. Drop that column.");
        };
    }

    /** A select list that has each column with its type. */
    static String casts(Schema schema, UnaryOperator<String> valueOfName) {
        return each(schema.columns(), column -> {
            String name = SqlText.identifier(column.name());
            return "CAST(" + valueOfName.apply(name) + " AS " + of(column.type(), "BLOB") + ") AS " + name;
        });
    }

    static String fieldIds(List<Types.NestedField> fields) {
        return each(
                fields,
                field -> SqlText.literal(field.name()) + ": "
                        + (field.type().isPrimitiveType()
                                ? String.valueOf(field.fieldId())
                                : "{__duckdb_field_id: " + field.fieldId() + ", "
                                        + fieldIds(field.type().asNestedType().fields()) + '}'));
    }

    static <T> String each(List<T> items, Function<T, String> text) {
        return items.stream().map(text).collect(Collectors.joining(", "));
    }
}
