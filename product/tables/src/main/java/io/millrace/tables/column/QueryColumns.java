package io.millrace.tables.column;

import io.millrace.sql.ResultColumn;
import io.millrace.sql.continuous.CopiedFields;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.iceberg.types.Type;
import org.apache.iceberg.types.Types;
import org.jspecify.annotations.Nullable;

/** Finds the types of a query's fields that do not depend on the records, in the form of {@link DeclaredColumns}. Other types are inferred. */
public final class QueryColumns {
    private QueryColumns() {}

    /**
     * Returns the types of the selected times and doubles, and of the numbers that the query casts. Without a cast, the BIGINT 3 may precede the DECIMAL 12.5.
     *
     * @param sqlTypes those that each field has had so far
     */
    public static Type ofSql(Map<String, Set<String>> sqlTypes, Set<String> casts) {
        List<Types.NestedField> fields = new ArrayList<>();
        sqlTypes.forEach((name, types) -> {
            List<String> known =
                    types.stream().filter(type -> !type.contains("NULL")).toList();
            if (known.size() == 1) {
                ofSql(known.getFirst(), casts.contains(name))
                        .ifPresent(type -> fields.add(DeclaredColumns.field(name, type)));
            }
        });
        return Types.StructType.of(fields);
    }

    private static Optional<Type> ofSql(String type, boolean isCast) {
        if (isCast && type.matches("DECIMAL\\(\\d+,\\d+\\)")) {
            return DeclaredColumns.named(type.replaceFirst("\\d+", "38"));
        }
        return switch (type) {
            case "TIMESTAMP WITH TIME ZONE", "TIMESTAMPTZ_NS" -> Optional.of(Types.TimestampType.withZone());
            case "TIMESTAMP", "TIMESTAMP_S", "TIMESTAMP_MS", "TIMESTAMP_NS" ->
                Optional.of(Types.TimestampType.withoutZone());
            case "DATE" -> Optional.of(Types.DateType.get());
            case "DOUBLE", "FLOAT" -> Optional.of(Types.DoubleType.get()); // a sample would take Infinity for text
            case "UTINYINT", "USMALLINT", "UINTEGER" -> Optional.of(Types.LongType.get()); // no input has these types
            case "UBIGINT" -> Optional.of(DeclaredColumns.UNSIGNED_LONG);
            case "HUGEINT", "UHUGEINT" -> Optional.of(Types.DecimalType.of(DeclaredColumns.DIGITS_MAX, 0));
            case "TINYINT", "SMALLINT", "INTEGER", "BIGINT" ->
                isCast ? Optional.of(Types.LongType.get()) : Optional.empty();
            default -> Optional.empty();
        };
    }

    /** Returns a struct with only those of these fields, and of the fields within them, that are BLOBs. Empty if there are none. */
    public static Optional<Type> ofBytes(Collection<ResultColumn> columns) {
        List<Types.NestedField> fields = columns.stream()
                .flatMap(column -> ofBytes(column).map(type -> DeclaredColumns.field(column.name(), type)).stream())
                .toList();
        return fields.isEmpty() ? Optional.empty() : Optional.of(Types.StructType.of(fields));
    }

    private static Optional<Type> ofBytes(ResultColumn column) {
        if (column.type().equals("BLOB")) {
            return Optional.of(Types.BinaryType.get());
        }
        Optional<Type> element = column.element().flatMap(QueryColumns::ofBytes);
        return element.<Type>map(type -> column.isList()
                        ? Types.ListType.ofOptional(0, type)
                        : Types.MapType.ofOptional(0, 0, Types.StringType.get(), type))
                .or(() -> ofBytes(column.fields()));
    }

    /**
     * Decodes the BLOBs in a row, which its JSON has in base64.
     *
     * @param type a result of {@link #ofBytes}
     */
    public static @Nullable Object withBytes(@Nullable Type type, @Nullable Object value) {
        if (type instanceof Types.BinaryType && value instanceof String text) {
            return Base64.getDecoder().decode(text);
        }
        if (type instanceof Types.ListType list && value instanceof List<?> elements) {
            return elements.stream()
                    .map(element -> withBytes(list.elementType(), element))
                    .toList();
        }
        if (type != null && value instanceof Map<?, ?> object) {
            Map<Object, @Nullable Object> decoded = new LinkedHashMap<>();
            object.forEach((name, inner) -> decoded.put(name, withBytes(member(type, String.valueOf(name)), inner)));
            return decoded;
        }
        return value;
    }

    private static @Nullable Type member(Type type, String name) {
        return switch (type) {
            case Types.MapType map -> map.valueType();
            case Types.StructType struct -> struct.fieldType(name);
            default -> null;
        };
    }

    /**
     * Returns the types of the fields that a query copies.
     *
     * @param value the type that the schema gives the input's value
     */
    public static Optional<Type> ofCopies(CopiedFields copied, Type value) {
        Optional<Type> whole = copied.source().flatMap(path -> at(value, path)).map(QueryColumns::inSql);
        if (copied.fields().isEmpty()) {
            return whole;
        }
        List<Types.NestedField> fields = new ArrayList<>();
        whole.filter(Type::isStructType).stream()
                .flatMap(struct -> struct.asStructType().fields().stream())
                .filter(field -> copied.fields().keySet().stream().noneMatch(field.name()::equalsIgnoreCase))
                .forEach(fields::add);
        copied.fields()
                .forEach((name, inner) ->
                        ofCopies(inner, value).ifPresent(type -> fields.add(DeclaredColumns.field(name, type))));
        return fields.isEmpty() ? Optional.empty() : Optional.of(Types.StructType.of(fields));
    }

    private static Optional<Type> at(Type value, List<String> path) {
        Optional<Type> type = Optional.of(value);
        for (String step : path) {
            type = type.filter(Type::isStructType)
                    .map(struct -> struct.asStructType().fieldType(step));
        }
        return type;
    }

    /** A query has bytes as text in base64. */
    private static Type inSql(Type type) {
        return switch (type) {
            case Types.BinaryType _ -> Types.StringType.get();
            case Types.ListType list -> Types.ListType.ofOptional(0, inSql(list.elementType()));
            case Types.MapType map -> Types.MapType.ofOptional(0, 0, map.keyType(), inSql(map.valueType()));
            case Types.StructType struct ->
                Types.StructType.of(struct.fields().stream()
                        .map(field -> DeclaredColumns.field(field.name(), inSql(field.type())))
                        .toList());
            default -> type;
        };
    }
}
