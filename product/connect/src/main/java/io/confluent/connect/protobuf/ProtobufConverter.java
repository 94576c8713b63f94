package io.confluent.connect.protobuf;

import io.millrace.connect.converter.ConfluentName;
import io.millrace.connect.converter.MillraceProtobufConverter;
import org.jspecify.annotations.NullMarked;

/** Millrace's converter, under the name that existing connector files use. */
@NullMarked
public final class ProtobufConverter extends MillraceProtobufConverter implements ConfluentName {
    /** Connect chooses the highest version of a class, so an installed plug-in of this name takes precedence. */
    @Override
    public String version() {
        return "0";
    }
}
