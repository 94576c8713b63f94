package io.millrace.connect.converter.value;

import java.util.List;
import org.apache.kafka.connect.data.Field;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.errors.DataException;
import org.jspecify.annotations.Nullable;

/** A struct whose {@code get} returns the null of a record. That of Connect's struct returns the default, which a sink would then store. */
final class NullKeepingStruct extends Struct {
    private NullKeepingStruct(Schema schema) {
        super(schema);
    }

    /** Structs of different classes are never equal, so this class is used only if a default would replace one of the values. */
    static Struct of(Schema schema, List<@Nullable Object> values) {
        boolean hidesNull = false;
        for (Field field : schema.fields()) {
            hidesNull |= values.get(field.index()) == null && field.schema().defaultValue() != null;
        }
        Struct struct = hidesNull ? new NullKeepingStruct(schema) : new Struct(schema);
        for (Field field : schema.fields()) {
            try {
                struct.put(field, values.get(field.index()));
            } catch (DataException e) {
                throw ConnectValues.inField(field.name(), e);
            }
        }
        return struct;
    }

    @Override
    public @Nullable Object get(Field field) {
        return getWithoutDefault(field.name());
    }
}
