package io.millrace.formats.avro;

import io.millrace.formats.schema.DeclaredType;
import io.millrace.formats.schema.SchemaMismatchException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.apache.avro.AvroRuntimeException;
import org.apache.avro.Schema;
import org.apache.avro.generic.GenericData;
import org.apache.avro.generic.GenericDatumWriter;
import org.apache.avro.io.EncoderFactory;

/** The declared type of an Avro value. A union has a kind only if all its branches agree. */
record AvroDeclaredType(List<Schema> branches) implements DeclaredType {
    static DeclaredType of(Schema schema) {
        return new AvroDeclaredType(AvroCompatibility.branches(schema));
    }

    @Override
    public Kind kind() {
        Kind common = null;
        for (Schema branch : branches) {
            if (!branch.isNullable()) {
                Kind kind = kindOf(branch);
                common = common == null || common == kind ? kind : Kind.OTHER;
            }
        }
        return Objects.requireNonNullElse(common, Kind.OTHER);
    }

    private static Kind kindOf(Schema type) {
        return switch (AvroLogicalValues.name(type)) {
            case "decimal", "big-decimal" -> Kind.DECIMAL;
            case "date" -> Kind.DATE;
            case "time-millis", "time-micros" -> Kind.TIME;
            case "timestamp-millis", "timestamp-micros", "timestamp-nanos" -> Kind.TIMESTAMP;
            case "local-timestamp-millis", "local-timestamp-micros", "local-timestamp-nanos" -> Kind.LOCAL_TIMESTAMP;
            default ->
                switch (type.getType()) {
                    case FLOAT, DOUBLE -> Kind.DOUBLE;
                    case MAP -> Kind.MAP;
                    default -> Kind.OTHER;
                };
        };
    }

    @Override
    public DeclaredType field(String name) {
        List<Schema> found = new ArrayList<>();
        for (Schema branch : branches) {
            if (branch.getType() == Schema.Type.MAP) {
                found.addAll(AvroCompatibility.branches(branch.getValueType()));
            } else if (branch.getType() == Schema.Type.RECORD && branch.getField(name) != null) {
                found.addAll(AvroCompatibility.branches(branch.getField(name).schema()));
            }
        }
        return new AvroDeclaredType(found);
    }

    @Override
    public boolean declares(String name) {
        return branches.stream()
                .anyMatch(branch -> branch.getType() == Schema.Type.MAP
                        || (branch.getType() == Schema.Type.RECORD
                                && (branch.getField(name) != null
                                        || branch.getFullName().equals(name))));
    }

    /** A field that was renamed gets no default, because it has a value under its old name. */
    @Override
    public Map<String, Object> defaultsFor(DeclaredType older) {
        Map<String, Object> defaults = new LinkedHashMap<>();
        List<Schema> olderRecords = older instanceof AvroDeclaredType avro ? avro.records() : List.of();
        records().stream()
                .filter(type -> olderRecords.size() == 1
                        && type.getName().equals(olderRecords.getFirst().getName()))
                .flatMap(type -> type.getFields().stream())
                .filter(field -> field.hasDefaultValue()
                        && !older.declares(field.name())
                        && field.aliases().stream().noneMatch(older::declares))
                .forEach(field -> decodedDefault(field).ifPresent(value -> defaults.put(field.name(), value)));
        return defaults;
    }

    private List<Schema> records() {
        return branches.stream()
                .filter(branch -> branch.getType() == Schema.Type.RECORD)
                .toList();
    }

    /** Empty for null, and for a default that does not fit its type, which registries accept and no reader can use. */
    private static Optional<Object> decodedDefault(Schema.Field field) {
        var bytes = new ByteArrayOutputStream();
        try {
            new GenericDatumWriter<>(field.schema())
                    .write(
                            GenericData.get().getDefaultValue(field),
                            EncoderFactory.get().directBinaryEncoder(bytes, null));
            return Optional.ofNullable(
                    AvroReader.decode(field.schema(), ByteBuffer.wrap(bytes.toByteArray()), _ -> {}));
        } catch (IOException | AvroRuntimeException | SchemaMismatchException invalidDefault) {
            return Optional.empty();
        }
    }

    @Override
    public DeclaredType element() {
        return new AvroDeclaredType(branches.stream()
                .filter(branch -> branch.getType() == Schema.Type.ARRAY)
                .flatMap(array -> AvroCompatibility.branches(array.getElementType()).stream())
                .toList());
    }
}
