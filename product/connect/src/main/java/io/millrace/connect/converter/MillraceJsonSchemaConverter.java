package io.millrace.connect.converter;

import io.millrace.formats.schema.InvalidSchemaException;
import io.millrace.formats.schema.ParsedSchema;
import io.millrace.formats.schema.SchemaText;
import io.millrace.formats.schema.SchemaType;
import java.io.IOException;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.Importance;
import org.apache.kafka.connect.data.Schema;

/** Converts keys or values to and from JSON with a registered JSON Schema. */
public class MillraceJsonSchemaConverter extends RegistryConverter {
    private static final String OPEN_OBJECTS = "object.additional.properties";
    private static final String DECIMALS = "decimal.format";
    private static final String NUMERIC = "NUMERIC";

    public MillraceJsonSchemaConverter() {
        super(SchemaType.JSON);
    }

    @Override
    public final ConfigDef config() {
        ConfigDef keys = super.config()
                .define(
                        OPEN_OBJECTS,
                        ConfigDef.Type.BOOLEAN,
                        false,
                        Importance.LOW,
                        "Allows other properties. An added field is then not backward compatible.")
                .define(
                        DECIMALS,
                        ConfigDef.Type.STRING,
                        NUMERIC,
                        ConfigDef.CaseInsensitiveValidString.in(NUMERIC, "BASE64"),
                        Importance.LOW,
                        "Writes decimals as numbers or as bytes.");
        ConverterSettings.fix(
                keys,
                "use.optional.for.nonrequired",
                ConfigDef.Type.BOOLEAN,
                true,
                "a property that is not required is always optional");
        return keys;
    }

    @Override
    final PayloadWriter writer(Schema schema, ConverterSettings settings) throws IOException {
        return new JsonPayloadWriter(
                schema,
                settings.getBoolean(OPEN_OBJECTS),
                settings.getString(DECIMALS).equalsIgnoreCase(NUMERIC));
    }

    @Override
    final PayloadReader reader(SchemaText text, ParsedSchema schema, ConverterSettings settings)
            throws InvalidSchemaException {
        return JsonSchemaMapping.reader(text, hasConfluentsName(), settings.allowedLosses());
    }
}
