package io.millrace.connect.converter;

import io.millrace.formats.registry.FramedBytes;
import io.millrace.formats.schema.SchemaMismatchException;
import java.io.IOException;
import org.apache.kafka.connect.data.SchemaAndValue;

/** Decodes the payloads of one schema of the registry. */
interface PayloadReader {
    SchemaAndValue read(FramedBytes.Payload payload) throws IOException, SchemaMismatchException;
}
