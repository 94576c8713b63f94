package io.millrace.connect.converter;

import io.millrace.formats.protobuf.ProtobufSchema;
import io.millrace.formats.schema.InvalidSchemaException;
import io.millrace.formats.schema.ParsedSchema;
import io.millrace.formats.schema.SchemaText;
import io.millrace.formats.schema.SchemaType;
import java.util.Map;
import org.apache.kafka.connect.data.Schema;

/** Converts keys or values to and from Protobuf. */
public class MillraceProtobufConverter extends RegistryConverter {
    public MillraceProtobufConverter() {
        super(SchemaType.PROTOBUF);
    }

    @Override
    final PayloadWriter writer(Schema schema, ConverterSettings settings) throws InvalidSchemaException {
        return new ProtobufPayloadWriter(schema, Map.of());
    }

    @Override
    final PayloadReader reader(SchemaText text, ParsedSchema schema, ConverterSettings settings) {
        return new ProtobufPayloadReader((ProtobufSchema) schema, hasConfluentsName(), settings.allowedLosses());
    }
}
