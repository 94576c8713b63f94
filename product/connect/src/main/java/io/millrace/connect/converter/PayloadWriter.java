package io.millrace.connect.converter;

import io.millrace.formats.registry.SchemaSource;
import io.millrace.formats.schema.InvalidSchemaException;
import io.millrace.formats.schema.ParsedSchema;
import java.io.IOException;
import java.util.List;

/** Encodes the values of one schema of Connect. */
interface PayloadWriter {
    /** The schema to register. */
    SchemaSource source();

    /** Returns the writer for a subject whose latest version has the same format. Only Protobuf depends on that. */
    default PayloadWriter following(ParsedSchema latest) throws InvalidSchemaException {
        return this;
    }

    /** Empty unless the format is Protobuf. */
    default List<Integer> messageIndexes() {
        return List.of();
    }

    byte[] write(Object value) throws IOException;
}
