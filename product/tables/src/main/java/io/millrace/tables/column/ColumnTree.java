package io.millrace.tables.column;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.apache.iceberg.Schema;
import org.apache.iceberg.types.Type;
import org.apache.iceberg.types.Types;
import org.jspecify.annotations.Nullable;

/** A column with those within it, for finding the column of a field. For one thread. */
final class ColumnTree {
    /** The id of the row itself. */
    static final int ROOT = 0;

    /** Starts the comment of a column whose field has another name. */
    static final String RENAMED = "Field: ";

    /** Ends a path of {@code --column} that names the scalars within a list or a map. */
    static final String ELEMENT = "element";

    final int id;
    final String name;
    final Type type;

    /** By the names of their fields in the records. */
    final Map<String, ColumnTree> fields = new HashMap<>();

    final Set<String> lowerCaseNames = new HashSet<>();
    private final @Nullable ColumnTree element;

    /** The last object in which {@link VerbatimCheck} has seen this field. */
    long seenIn;

    ColumnTree(Schema schema) {
        this(ROOT, "", schema.asStruct());
    }

    private ColumnTree(int id, String name, Type type) {
        this.id = id;
        this.name = name;
        this.type = type;
        this.element = switch (type) {
            case Types.ListType list -> new ColumnTree(list.elementId(), name, list.elementType());
            case Types.MapType map -> new ColumnTree(map.valueId(), name, map.valueType());
            default -> null;
        };
        if (type instanceof Types.StructType struct) {
            for (Types.NestedField field : struct.fields()) {
                lowerCaseNames.add(field.name().toLowerCase(Locale.ROOT));
                if (id != ROOT || !RecordColumns.contains(field.name())) {
                    fields.putIfAbsent(source(field), new ColumnTree(field.fieldId(), field.name(), field.type()));
                }
            }
        }
    }

    private static String source(Types.NestedField field) {
        String comment = Objects.requireNonNullElse(field.doc(), "");
        return comment.startsWith(RENAMED) ? comment.substring(RENAMED.length()) : field.name();
    }

    /** The elements of a list, or the values of a map. */
    ColumnTree element() {
        return Objects.requireNonNull(element);
    }
}
