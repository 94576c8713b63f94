package io.confluent.connect.json;

import io.millrace.connect.converter.ConfluentName;
import io.millrace.connect.converter.MillraceJsonSchemaConverter;
import org.jspecify.annotations.NullMarked;

/** Millrace's converter, under the name that existing connector files use. */
@NullMarked
public final class JsonSchemaConverter extends MillraceJsonSchemaConverter implements ConfluentName {
    /** Connect chooses the highest version of a class, so an installed plug-in of this name takes precedence. */
    @Override
    public String version() {
        return "0";
    }
}
