package io.millrace.connect.converter;

import io.millrace.formats.registry.SchemaSource;
import java.io.IOException;
import java.util.List;

/** Encodes the values of one schema of Connect. */
interface PayloadWriter {
    /** The schema to register. */
    SchemaSource source();

    /** Empty unless the format is Protobuf. */
    default List<Integer> messageIndexes() {
        return List.of();
    }

    byte[] write(Object value) throws IOException;
}
