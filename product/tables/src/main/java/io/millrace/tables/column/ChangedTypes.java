package io.millrace.tables.column;

import com.fasterxml.jackson.core.JsonProcessingException;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.iceberg.types.Type;
import org.apache.iceberg.types.Types;
import org.jspecify.annotations.Nullable;

/** Finds the columns to which a schema gives another type, and the {@code --column} for a table that takes all versions. For one thread. */
final class ChangedTypes {
    /** Bounds the length of a dead letter's reason. */
    private static final int ADVISED_MAX = 20;

    private static final Type TEXT = Types.StringType.get();

    private final Set<Type> schemas = new LinkedHashSet<>();

    /** By the ids of the columns in {@link #compared}. */
    private final Map<Integer, Change> changes = new LinkedHashMap<>();

    private @Nullable ColumnTree compared;

    /**
     * @param path names the field for {@code --column}
     * @param declared the types that the column does not have
     */
    private record Change(String path, Type column, Set<Type> declared) {
        Type common() {
            return declared.stream().reduce(column, DeclaredColumns::common);
        }

        boolean needsNewColumn() {
            return !common().equals(column) && !(column instanceof Types.BinaryType && declared.equals(Set.of(TEXT)));
        }
    }

    /** @param schema a result of {@link DeclaredColumns} */
    void add(Type schema) {
        if (schemas.add(schema)) {
            compared = null;
        }
    }

    /**
     * Returns the sentences to append to the reason for a value that does not fit its column. Empty unless a schema allows the value.
     *
     * @param chosen the paths whose types the user has chosen
     */
    String advice(ColumnTree row, int column, Object value, Set<String> chosen) throws JsonProcessingException {
        if (!row.equals(compared)) {
            changes.clear();
            schemas.stream().filter(Type::isStructType).forEach(schema -> compare(row, schema, "", false));
            compared = row;
        }
        Change change = changes.get(column);
        if (change == null || !allows(change.declared(), value)) {
            return "";
        }
        Map<String, Type> types = new LinkedHashMap<>();
        types.put(change.path(), ColumnValues.convert(change.common(), value) == null ? TEXT : change.common());
        changes.values().stream()
                .filter(other -> other.needsNewColumn() && !chosen.contains(other.path()))
                .limit(ADVISED_MAX)
                .forEach(other -> types.putIfAbsent(other.path(), other.common()));
        String option = types.entrySet().stream()
                .map(each -> each.getKey() + '=' + each.getValue().toString().replace(" ", ""))
                .collect(Collectors.joining(","));
        return (chosen.contains(change.path()) ? "" : ". The schema or query has changed the type of the field")
                + ". A column keeps its type, so create a table with another name, the same --topic or --sql, and --column '"
                + option + "'"
                + (types.containsValue(Types.DoubleType.get())
                        ? ". If a field has integers beyond 2^53, choose string instead of double"
                        : "");
    }

    private static boolean allows(Set<Type> types, Object value) throws JsonProcessingException {
        for (Type type : types) {
            if (type.isNestedType() || ColumnValues.convert(type, value) != null) {
                return true;
            }
        }
        return false;
    }

    private void compare(ColumnTree column, Type type, String path, boolean isElement) {
        if (column.type.isStructType() && type instanceof Types.StructType struct) {
            for (Types.NestedField field : struct.fields()) {
                ColumnTree inner = column.fields.get(field.name());
                if (inner != null) {
                    compare(inner, field.type(), path.isEmpty() ? field.name() : path + '.' + field.name(), false);
                }
            }
        } else if (column.type.isListType() && type instanceof Types.ListType list) {
            compare(column.element(), list.elementType(), path, true);
        } else if (column.type.isMapType() && type instanceof Types.MapType map) {
            compare(column.element(), map.valueType(), path, true);
        } else if (!column.type.equals(type)) {
            boolean namesElements = isElement && column.type.isPrimitiveType() && type.isPrimitiveType();
            String named = namesElements ? path + '.' + ColumnTree.ELEMENT : path;
            changes.computeIfAbsent(column.id, _ -> new Change(named, column.type, new LinkedHashSet<>()))
                    .declared()
                    .add(type);
        }
    }
}
