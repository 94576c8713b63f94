package io.millrace.connect.converter;

import io.millrace.formats.avro.AvroSchema;
import io.millrace.formats.schema.ParsedSchema;
import io.millrace.formats.schema.SchemaText;
import io.millrace.formats.schema.SchemaType;
import java.util.List;
import java.util.function.Consumer;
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
        ConfigDef keys = super.config()
                .define(
                        ATTRIBUTES,
                        ConfigDef.Type.BOOLEAN,
                        true,
                        ConfigDef.Importance.LOW,
                        "Keeps Connect's names and parameters in the schema.");
        for (String key : List.of(
                "enhanced.avro.schema.support",
                "scrub.invalid.names",
                "discard.type.doc.default",
                "allow.optional.map.keys")) {
            ConverterSettings.fix(keys, key, ConfigDef.Type.BOOLEAN, false, ConverterSettings.FIXED_TYPES);
        }
        return keys;
    }

    @Override
    final PayloadWriter writer(Schema schema, ConverterSettings settings) {
        Consumer<Schema> check =
                hasConfluentsName() ? part -> AvroDeclaration.requireConfluentsForm(part, settings.isKey()) : _ -> {};
        return new AvroPayloadWriter(schema, AvroDeclaration.of(schema, settings.getBoolean(ATTRIBUTES), check));
    }

    @Override
    final PayloadReader reader(SchemaText text, ParsedSchema schema, ConverterSettings settings) {
        return new AvroPayloadReader(((AvroSchema) schema).definition(), hasConfluentsName());
    }
}
