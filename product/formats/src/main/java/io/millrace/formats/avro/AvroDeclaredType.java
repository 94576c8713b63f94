package io.millrace.formats.avro;

import io.millrace.formats.schema.DeclaredType;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.apache.avro.Schema;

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
    public DeclaredType element() {
        return new AvroDeclaredType(branches.stream()
                .filter(branch -> branch.getType() == Schema.Type.ARRAY)
                .flatMap(array -> AvroCompatibility.branches(array.getElementType()).stream())
                .toList());
    }
}
