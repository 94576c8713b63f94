package io.millrace.connect.converter;

import io.millrace.formats.avro.AvroSchema;
import io.millrace.formats.registry.SchemaId;
import io.millrace.formats.schema.ParsedSchema;
import io.millrace.formats.schema.SchemaText;
import io.millrace.formats.schema.SchemaType;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.connect.data.Schema;

/** Converts keys or values to and from Avro. */
public class MillraceAvroConverter extends RegistryConverter {
    private static final String ATTRIBUTES = "connect.meta.data";

    public MillraceAvroConverter() {
        super(SchemaType.AVRO);
    }

    @Override
    public final ConfigDef config() {
        return super.config()
                .define(
                        ATTRIBUTES,
                        ConfigDef.Type.BOOLEAN,
                        true,
                        ConfigDef.Importance.LOW,
                        "Keeps Connect's names and parameters in the schema.");
    }

    @Override
    final PayloadWriter writer(Schema schema, ConverterSettings settings) {
        return new AvroPayloadWriter(schema, AvroDeclaration.of(schema, settings.getBoolean(ATTRIBUTES)));
    }

    @Override
    final PayloadReader reader(SchemaId id, SchemaText text, ParsedSchema schema) {
        return new AvroPayloadReader(((AvroSchema) schema).definition());
    }
}
