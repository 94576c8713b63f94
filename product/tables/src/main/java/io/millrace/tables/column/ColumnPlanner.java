package io.millrace.tables.column;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import org.apache.iceberg.Schema;
import org.apache.iceberg.types.Type;
import org.apache.iceberg.types.TypeUtil;
import org.apache.iceberg.types.Types;

/** Adds optional columns to a schema for sampled fields, within the limits of a table. Used once. */
final class ColumnPlanner {
    /** For all columns, nested fields and elements. */
    static final int FIELDS_MAX = 1_000;

    static final int NAME_CHARS_MAX = 200;

    /** For all names and comments, so that the schema fits into the cluster's catalogue. */
    private static final int CHARS_MAX = 24_000;

    /** The most ids that a field needs before it has a scalar: it is within twelve lists or maps. */
    private static final int IDS_OF_FIELD_MAX = 26;

    private static final Pattern UNUSUAL = Pattern.compile("[^\\p{L}\\p{Nd}_]");

    private final Map<Integer, FieldSample> samples;
    private final Schema schema;
    private int lastId;
    private int fieldsLeft = FIELDS_MAX;
    private int charsLeft = CHARS_MAX;

    /** @param samples have the new fields of a struct, by the id of its column */
    ColumnPlanner(Schema schema, int lastId, Map<Integer, FieldSample> samples) {
        this.schema = schema;
        this.lastId = lastId;
        this.samples = samples;
        for (Types.NestedField field : TypeUtil.indexById(schema.asStruct()).values()) {
            fieldsLeft--;
            charsLeft -= field.name().length()
                    + Objects.requireNonNullElse(field.doc(), "").length();
        }
    }

    /** The fields of the values come before the columns of the record. */
    Schema plan(boolean addsValueColumn) {
        List<Types.NestedField> columns = new ArrayList<>(
                grow(ColumnTree.ROOT, schema.asStruct()).asStructType().fields());
        if (addsValueColumn) {
            columns.add(Types.NestedField.optional(nextId(), RecordColumns.VALUE, Types.StringType.get()));
        }
        columns.sort(Comparator.comparing(column -> RecordColumns.contains(column.name())));
        return lastId > schema.highestFieldId() ? new Schema(columns, schema.identifierFieldIds()) : schema;
    }

    private Type grow(int id, Type type) {
        return switch (type) {
            case Types.StructType struct -> {
                List<Types.NestedField> fields = new ArrayList<>();
                struct.fields()
                        .forEach(field -> fields.add(Types.NestedField.from(field)
                                .ofType(grow(field.fieldId(), field.type()))
                                .build()));
                FieldSample sample = samples.get(id);
                if (sample != null) {
                    addFields(sample, fields, id == ColumnTree.ROOT);
                }
                yield Types.StructType.of(fields);
            }
            case Types.ListType list ->
                Types.ListType.ofOptional(list.elementId(), grow(list.elementId(), list.elementType()));
            case Types.MapType map ->
                Types.MapType.ofOptional(
                        map.keyId(), map.valueId(), map.keyType(), grow(map.valueId(), map.valueType()));
            default -> type;
        };
    }

    private void addFields(FieldSample object, List<Types.NestedField> fields, boolean isRow) {
        Set<String> taken = new HashSet<>();
        fields.forEach(field -> taken.add(field.name().toLowerCase(Locale.ROOT)));
        object.fields().forEach((source, sample) -> {
            if (!sample.isEmpty() && fieldsLeft >= IDS_OF_FIELD_MAX && charsLeft > 2 * source.length()) {
                String name = freeName(source, taken, isRow);
                String comment = name.equals(source) ? null : ColumnTree.RENAMED + source;
                charsLeft -= name.length() + (comment == null ? 0 : comment.length());
                int id = nextId();
                fields.add(Types.NestedField.optional(id, name, type(sample), comment));
            }
        });
    }

    /** Engines ignore the case of names, and Iceberg reads a dot as a step into a struct. */
    private static String freeName(String source, Set<String> taken, boolean isRow) {
        String plain = UNUSUAL.matcher(source).replaceAll("_");
        String base = plain.isEmpty() || Character.isDigit(plain.codePointAt(0)) ? '_' + plain : plain;
        for (int number = 0; ; number++) {
            String name = number == 0 ? base : base + '_' + number;
            String lowerCase = name.toLowerCase(Locale.ROOT);
            if (!(isRow && RecordColumns.isReserved(lowerCase))
                    && !lowerCase.equals("__duckdb_field_id")
                    && taken.add(lowerCase)) {
                return name;
            }
        }
    }

    private Type type(FieldSample sample) {
        Type text = Types.StringType.get();
        return switch (sample.kind()) {
            case LIST -> Types.ListType.ofOptional(nextId(), type(sample.element()));
            case MAP ->
                Types.MapType.ofOptional(
                        nextId(), nextId(), text, sample.declaresMap() ? type(sample.element()) : text);
            case OBJECT -> {
                List<Types.NestedField> fields = new ArrayList<>();
                addFields(sample, fields, false);
                yield fields.isEmpty() ? text : Types.StructType.of(fields);
            }
            default -> sample.scalarType();
        };
    }

    private int nextId() {
        fieldsLeft--;
        return ++lastId;
    }
}
