package io.millrace.tables.column;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.google.common.base.Ascii;
import com.google.common.collect.LinkedHashMultimap;
import com.google.common.collect.SetMultimap;
import io.millrace.formats.ByteText;
import io.millrace.formats.schema.UnpairedSurrogates;
import io.millrace.tables.TableException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.Writer;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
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
    private static final int NO_COLUMN = -1;
    private static final long TIME_MS_MAX =
            Instant.parse("9999-12-31T00:00:00Z").toEpochMilli();

    private final VerbatimCheck verbatim = new VerbatimCheck();
    private final Map<Integer, FieldSample> samples = new HashMap<>();
    private final Map<String, Type> chosen = new HashMap<>();
    private final Set<Integer> chosenIds = new HashSet<>();
    private final Set<Type> declared = new LinkedHashSet<>();

    /** The declared types that no column of their field has, by the id of its first column. */
    private final SetMultimap<Integer, Type> otherTypes = LinkedHashMultimap.create();

    private final List<String> notes = new ArrayList<>();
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

    /** @param type the declared one, if the field has columns but none of them holds the value */
    private record Unknown(
            int struct,
            String name,
            String path,
            Object value,
            @Nullable Type type) {}

    /** @param lastId the highest id that a column of the table has ever had */
    public RowEncoder(Schema schema, int lastId) {
        this.schema = schema;
        this.row = new ColumnTree(schema);
        this.lastId = lastId;
    }

    public Schema schema() {
        return schema;
    }

    /** Sentences about the fields that have got a further column. */
    public List<String> notes() {
        return notes;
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
        for (Unknown field : unknown) {
            if (field.type() == null) {
                sample(field.struct()).field(field.name()).ifPresent(sample -> sample.add(field.value()));
            } else {
                sample(field.struct()).retype(field.name(), field.type());
            }
        }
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
                writeScalar(Types.StringType.get(), value, out);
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
                    unknown.add(new Unknown(struct.id, name, pathText(), value, null));
                } else if (column.further.isEmpty() && !otherTypes.containsKey(column.id)) {
                    writeField(column, value, out);
                } else {
                    writeRetyped(struct, name, column, value, out);
                }
                path.removeLast();
            }
        }
    }

    private void writeField(ColumnTree column, Object value, JsonGenerator out) throws IOException, MisfitException {
        out.writeFieldName(column.name);
        writeValue(column, value, out);
    }

    /**
     * Writes the value of a field with several types into the first of its columns that holds it. Iceberg cannot change a long to a double, so a
     * value that only fits a declared type asks for a further column.
     */
    private void writeRetyped(ColumnTree struct, String name, ColumnTree first, Object value, JsonGenerator out)
            throws IOException, MisfitException {
        for (ColumnTree column : first.withFurther()) {
            if (holds(column, value)) {
                writeField(column, value, out);
                return;
            }
        }
        for (Type type : chosenIds.contains(first.id) ? Set.<Type>of() : otherTypes.get(first.id)) {
            if (holds(new ColumnTree(NO_COLUMN, name, type), value)) {
                unknown.add(new Unknown(struct.id, name, pathText(), value, type));
                return;
            }
        }
        writeField(first, value, out); // fails with the reason
    }

    private boolean holds(ColumnTree column, Object value) throws IOException {
        int steps = path.size();
        int fields = unknown.size();
        try (JsonGenerator nowhere = JSON.createGenerator(Writer.nullWriter())) {
            writeValue(column, value, nowhere);
            return true;
        } catch (MisfitException otherType) {
            return false;
        } finally {
            path.subList(steps, path.size()).clear();
            unknown.subList(fields, unknown.size()).clear();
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
                writeScalar(Types.StringType.get(), field.value(), out);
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
            case Object value -> writeScalar(column.type, value, out);
        }
    }

    private void writeElement(ColumnTree column, Object step, @Nullable Object value, JsonGenerator out)
            throws IOException, MisfitException {
        path.add(step);
        writeValue(column.element(), value, out);
        path.removeLast();
    }

    private void writeScalar(Type type, Object value, JsonGenerator out) throws IOException, MisfitException {
        if (!roundsFractions
                && type instanceof Types.DoubleType
                && value instanceof BigDecimal number
                && ColumnValues.losesDigitsAsDouble(number)) {
            throw new MisfitException("The field " + pathText() + " has the value " + excerpt(value)
                    + ", which its column of type double would round. Cast it to DOUBLE in the query, or select it"
                    + " as a new column with a cast to DECIMAL(P,S)");
        }
        if (!ColumnValues.write(type, value, out)) {
            throw new MisfitException(
                    type.typeId() == Type.TypeID.STRING
                            ? "A text has half of a surrogate pair"
                            : "The field " + pathText() + " has the value " + excerpt(value)
                                    + ", but its column has the type "
                                    + (type.isNestedType()
                                            ? type.typeId().name().toLowerCase(Locale.ROOT)
                                            : type));
        }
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
        declared.add(type);
        declare(row, type);
    }

    /** Returns true if the column has this type. The fields of a struct do not count, because each can get columns of its own. */
    private boolean declare(ColumnTree column, Type type) {
        return switch (type) {
            case Types.StructType struct
            when column.type.isStructType() -> {
                struct.fields().forEach(field -> declareField(column, field));
                yield true;
            }
            case Types.ListType list when column.type.isListType() -> declare(column.element(), list.elementType());
            case Types.MapType map when column.type.isMapType() -> declare(column.element(), map.valueType());
            default -> column.type.equals(type);
        };
    }

    private void declareField(ColumnTree struct, Types.NestedField field) {
        ColumnTree first = struct.fields.get(field.name());
        if (first == null) {
            sample(struct.id).field(field.name()).ifPresent(sample -> sample.declare(field.type()));
            return;
        }
        boolean hasType = false;
        for (ColumnTree column : first.withFurther()) {
            hasType |= declare(column, field.type());
        }
        if (!hasType) {
            otherTypes.put(first.id, field.type());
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
            choose(column.element(), field, type);
        }
        column.fields.forEach((name, inner) -> {
            if (field.startsWith(name + '.')) {
                choose(inner, field.substring(name.length() + 1), type);
            } else if (field.equals(name) && !inner.type.equals(type)) {
                throw TableException.invalid(
                        "The column " + inner.name + " has the type " + inner.type
                                + ", and a column keeps its type. Leave out its --column, or create a table with another name.");
            } else if (field.equals(name)) {
                chosenIds.add(inner.id);
            }
        });
        FieldSample sample = samples.get(column.id);
        if (sample != null) {
            sample.choose(field, type);
        }
    }

    /** Adds the columns for the sample, and starts a new one. Lines that were written before stay valid. Returns true if it has added any. */
    public boolean grow() {
        int lastIdBefore = lastId;
        chosen.forEach((field, type) -> choose(row, field, type));
        boolean addsValueColumn =
                !hasValueColumn() && (wantsValueColumn || (row.fields.isEmpty() && sampledOthers > sampledObjects));
        if (addsValueColumn || !samples.isEmpty()) {
            var planner = new ColumnPlanner(schema, lastId, samples);
            schema = planner.plan(addsValueColumn);
            notes.addAll(planner.notes());
            lastId = Math.max(lastId, schema.highestFieldId());
            row = new ColumnTree(schema);
        }
        samples.clear();
        room = new FieldSample.Room();
        sampledObjects = 0;
        sampledOthers = 0;
        if (lastId == lastIdBefore) {
            return false;
        }
        otherTypes.clear();
        declared.forEach(type -> declare(row, type));
        chosen.forEach((field, type) -> choose(row, field, type));
        return true;
    }
}
