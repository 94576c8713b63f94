package io.millrace.tables.column;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.google.common.base.Ascii;
import io.millrace.formats.ByteText;
import io.millrace.formats.schema.UnpairedSurrogates;
import io.millrace.tables.TableException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.apache.iceberg.Schema;
import org.apache.iceberg.types.Type;
import org.apache.iceberg.types.Types;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;

/** Writes records as lines of JSON with the names of the table's columns, and adds columns for their new fields. For one thread. */
public final class RowEncoder {
    private static final JsonFactory JSON = new JsonFactory();
    private static final int EXCERPT_CHARS = 80;
    private static final long TIME_MS_MAX =
            Instant.parse("9999-12-31T00:00:00Z").toEpochMilli();

    private final VerbatimCheck verbatim = new VerbatimCheck();
    private final Map<Integer, FieldSample> samples = new HashMap<>();
    private final Map<String, Type> chosen = new HashMap<>();
    private final ChangedTypes changedTypes = new ChangedTypes();
    private final ByteArrayOutputStream line = new ByteArrayOutputStream();

    /** The steps to the value that is being written, and the fields of its record that have no column. */
    private final List<Object> path = new ArrayList<>();

    private final List<Unknown> unknown = new ArrayList<>();

    private FieldSample.Room room = new FieldSample.Room();
    private Schema schema;
    private ColumnTree row;
    private int lastId;
    private long sampledObjects;
    private long sampledOthers;
    private boolean wantsValueColumn;
    private boolean roundsFractions = true;

    private record Unknown(int struct, String name, String path, Object value) {}

    /** @param lastId the highest id that a column of the table has ever had */
    public RowEncoder(Schema schema, int lastId) {
        this.schema = schema;
        this.row = new ColumnTree(schema);
        this.lastId = lastId;
    }

    public Schema schema() {
        return schema;
    }

    /** Makes a fraction a misfit if its {@code double} column would round it. The JSON of a query can hold exact decimals. */
    public void refuseRounding() {
        roundsFractions = false;
    }

    /** Returns the line for a value that is a JSON object and needs no conversion, or else null. */
    public byte @Nullable [] copy(ConsumerRecord<byte[], byte[]> entry, @Nullable String key) throws MisfitException {
        byte[] value = entry.value();
        if (!roundsFractions || !verbatim.fits(row, value)) {
            return null;
        }
        byte[] start = write(entry, key, _ -> {});
        byte[] whole = Arrays.copyOf(start, start.length + value.length - 1);
        whole[start.length - 1] = ',';
        System.arraycopy(value, 1, whole, start.length, value.length - 1);
        return whole;
    }

    /** Returns the line, or null if the value is now part of the sample for the next {@link #grow}. */
    public byte @Nullable [] encodeOrSample(
            ConsumerRecord<byte[], byte[]> entry, @Nullable String key, @Nullable Object content)
            throws MisfitException {
        Object value = ColumnValues.withoutBranch(content);
        if (value != null && !(value instanceof Map) && !hasValueColumn()) {
            sampledOthers++;
            return null;
        }
        byte[] encoded = encode(entry, key, value);
        if (unknown.isEmpty()) {
            return encoded;
        }
        sampledObjects++;
        unknown.forEach(
                field -> sample(field.struct()).field(field.name()).ifPresent(sample -> sample.add(field.value())));
        return null;
    }

    /** Returns the line. Fields without a column go into {@link RecordColumns#OTHER}. */
    public byte[] encode(ConsumerRecord<byte[], byte[]> entry, @Nullable String key, @Nullable Object content)
            throws MisfitException {
        Object value = ColumnValues.withoutBranch(content);
        unknown.clear();
        path.clear();
        return write(entry, key, out -> {
            if (value instanceof Map<?, ?> object) {
                writeFields(row, object, out);
                writeUnknown(out);
            } else if (value != null) {
                if (!hasValueColumn()) {
                    throw new MisfitException("The value is no object: " + excerpt(value));
                }
                out.writeFieldName(RecordColumns.VALUE);
                writeText(value, out);
            }
        });
    }

    private boolean hasValueColumn() {
        return row.lowerCaseNames.contains(RecordColumns.VALUE);
    }

    private interface Fields {
        void write(JsonGenerator out) throws IOException, MisfitException;
    }

    private byte[] write(ConsumerRecord<byte[], byte[]> entry, @Nullable String key, Fields fields)
            throws MisfitException {
        if (entry.timestamp() > TIME_MS_MAX) {
            throw new MisfitException(
                    "The timestamp " + entry.timestamp() + " is after the year 9999. Kafka expects milliseconds");
        }
        if (key != null && UnpairedSurrogates.occurIn(key)) {
            throw new MisfitException("The key has half of a surrogate pair");
        }
        line.reset();
        try (JsonGenerator out = JSON.createGenerator(line)) {
            out.writeStartObject();
            if (entry.timestamp() >= 0) {
                out.writeStringField(
                        RecordColumns.TIME,
                        Instant.ofEpochMilli(entry.timestamp()).toString());
            }
            out.writeNumberField(RecordColumns.PARTITION, entry.partition());
            out.writeNumberField(RecordColumns.OFFSET, entry.offset());
            out.writeStringField(RecordColumns.KEY, key);
            out.writeBooleanField(RecordColumns.TOMBSTONE, entry.value() == null);
            out.writeArrayFieldStart(RecordColumns.HEADERS);
            for (Header header : entry.headers()) {
                out.writeStartObject();
                out.writeStringField("name", header.key());
                out.writeStringField("value", header.value() == null ? null : ByteText.of(header.value()));
                out.writeEndObject();
            }
            out.writeEndArray();
            fields.write(out);
            out.writeEndObject();
        } catch (IOException e) {
            throw new MisfitException("The record cannot be written as a row: " + e.getMessage());
        }
        return line.toByteArray();
    }

    private void writeFields(ColumnTree struct, Map<?, ?> object, JsonGenerator out)
            throws IOException, MisfitException {
        for (Map.Entry<?, ?> field : object.entrySet()) {
            Object value = field.getValue();
            if (value != null) {
                String name = String.valueOf(field.getKey());
                ColumnTree column = struct.fields.get(name);
                path.add(name);
                if (column == null) {
                    unknown.add(new Unknown(struct.id, name, pathText(), value));
                } else {
                    out.writeFieldName(column.name);
                    writeValue(column, value, out);
                }
                path.removeLast();
            }
        }
    }

    /** The paths of {@code a.b} and of {@code b} within {@code a} are the same, and a map cannot repeat a key. */
    private void writeUnknown(JsonGenerator out) throws IOException, MisfitException {
        if (!unknown.isEmpty()) {
            Set<String> paths = new HashSet<>();
            out.writeObjectFieldStart(RecordColumns.OTHER);
            for (Unknown field : unknown) {
                String name = field.path();
                while (!paths.add(name)) {
                    name += '_';
                }
                writeName(name, out);
                writeText(field.value(), out);
            }
            out.writeEndObject();
        }
    }

    private static void writeName(String name, JsonGenerator out) throws IOException, MisfitException {
        if (UnpairedSurrogates.occurIn(name)) {
            throw new MisfitException("The name of a field has half of a surrogate pair");
        }
        out.writeFieldName(name);
    }

    private void writeValue(ColumnTree column, @Nullable Object content, JsonGenerator out)
            throws IOException, MisfitException {
        switch (ColumnValues.withoutBranch(content)) {
            case null -> out.writeNull();
            case Map<?, ?> object
            when column.type.isStructType() -> {
                out.writeStartObject();
                writeFields(column, object, out);
                out.writeEndObject();
            }
            case Map<?, ?> map
            when column.type.isMapType() -> {
                out.writeStartObject();
                for (Map.Entry<?, ?> each : map.entrySet()) {
                    writeName(String.valueOf(each.getKey()), out);
                    writeElement(column, String.valueOf(each.getKey()), each.getValue(), out);
                }
                out.writeEndObject();
            }
            case List<?> list
            when column.type.isListType() -> {
                out.writeStartArray();
                for (int i = 0; i < list.size(); i++) {
                    writeElement(column, i, list.get(i), out);
                }
                out.writeEndArray();
            }
            case Object value when column.type instanceof Types.StringType -> writeText(value, out);
            case Object value -> writeScalar(column, value, out);
        }
    }

    private void writeElement(ColumnTree column, Object step, @Nullable Object value, JsonGenerator out)
            throws IOException, MisfitException {
        path.add(step);
        writeValue(column.element(), value, out);
        path.removeLast();
    }

    private static void writeText(Object value, JsonGenerator out) throws IOException, MisfitException {
        String text = ColumnValues.convert(Types.StringType.get(), value);
        if (text == null) {
            throw new MisfitException("A text has half of a surrogate pair");
        }
        out.writeString(text);
    }

    private void writeScalar(ColumnTree column, Object value, JsonGenerator out) throws IOException, MisfitException {
        Type type = column.type;
        if (!roundsFractions
                && type instanceof Types.DoubleType
                && value instanceof BigDecimal number
                && ColumnValues.losesDigitsAsDouble(number)) {
            throw new MisfitException("The field " + pathText() + " has the value " + excerpt(value)
                    + ", which its column of type double would round. Cast it to DOUBLE in the query, or select it"
                    + " as a new column with a cast to DECIMAL(P,S)");
        }
        String text = ColumnValues.convert(type, value);
        if (text == null) {
            throw new MisfitException("The field " + pathText() + " has the value " + excerpt(value)
                    + ", but its column has the type "
                    + (type.isNestedType() ? type.typeId().name().toLowerCase(Locale.ROOT) : type)
                    + changedTypes.advice(row, column.id, value, chosen.keySet()));
        }
        out.writeString(text);
    }

    private static String excerpt(Object value) throws JsonProcessingException {
        String text = Ascii.truncate(ColumnValues.text(value), EXCERPT_CHARS, "...");
        return value instanceof String ? '"' + text + '"' : text;
    }

    private String pathText() {
        var text = new StringBuilder();
        for (Object step : path) {
            text.append(step instanceof Integer ? "[" + step + ']' : (text.isEmpty() ? "" : ".") + step);
        }
        return text.toString();
    }

    private FieldSample sample(int struct) {
        return samples.computeIfAbsent(struct, _ -> new FieldSample(room));
    }

    /**
     * Gives the fields that have no column yet the types of a schema, at the next {@link #grow}.
     *
     * @param type a result of {@link DeclaredColumns}
     */
    public void declare(Type type) {
        wantsValueColumn |= !type.isStructType() && !type.isMapType();
        changedTypes.add(type);
        declare(row, type);
    }

    private void declare(ColumnTree column, Type type) {
        if (column.type.isStructType() && type instanceof Types.StructType struct) {
            for (Types.NestedField field : struct.fields()) {
                ColumnTree known = column.fields.get(field.name());
                if (known == null) {
                    sample(column.id).field(field.name()).ifPresent(sample -> sample.declare(field.type()));
                } else {
                    declare(known, field.type());
                }
            }
        } else if (column.type.isListType() && type instanceof Types.ListType list) {
            declare(column.element(), list.elementType());
        } else if (column.type.isMapType() && type instanceof Types.MapType map) {
            declare(column.element(), map.valueType());
        }
    }

    /**
     * Gives a field the type that the user has chosen, at the next {@link #grow}. A path with dots waits for its first value, because only
     * that shows whether a dot is part of a name, or a step into an object or into a list of objects.
     *
     * @throws TableException if its column has another type
     */
    public void choose(String field, Type type) {
        if (field.equals(RecordColumns.VALUE)) {
            wantsValueColumn = true;
            return;
        }
        if (!field.contains(".") && !row.fields.containsKey(field)) {
            var _ = sample(ColumnTree.ROOT).field(field);
        }
        chosen.put(field, type);
        choose(row, field, type);
    }

    private void choose(ColumnTree column, String field, Type type) {
        if (column.type.isListType() || column.type.isMapType()) {
            if (field.equals(ColumnTree.ELEMENT) && column.element().type.isPrimitiveType()) {
                requireType(column.element(), type);
            }
            choose(column.element(), field, type);
        }
        column.fields.forEach((name, inner) -> {
            if (field.startsWith(name + '.')) {
                choose(inner, field.substring(name.length() + 1), type);
            } else if (field.equals(name)) {
                requireType(inner, type);
            }
        });
        FieldSample sample = samples.get(column.id);
        if (sample != null) {
            sample.choose(field, type);
        }
    }

    private static void requireType(ColumnTree column, Type type) {
        if (!column.type.equals(type)) {
            throw TableException.invalid("The column " + column.name + " has the type " + column.type
                    + ", and a column keeps its type. Leave out its --column, or create a table with another name.");
        }
    }

    /** Adds the columns for the sample, and starts a new one. Lines that were written before stay valid. */
    public void grow() {
        chosen.forEach((field, type) -> choose(row, field, type));
        boolean addsValueColumn =
                !hasValueColumn() && (wantsValueColumn || (row.fields.isEmpty() && sampledOthers > sampledObjects));
        if (addsValueColumn || !samples.isEmpty()) {
            schema = new ColumnPlanner(schema, lastId, samples).plan(addsValueColumn);
            lastId = Math.max(lastId, schema.highestFieldId());
            row = new ColumnTree(schema);
        }
        samples.clear();
        room = new FieldSample.Room();
        sampledObjects = 0;
        sampledOthers = 0;
    }
}
