package io.millrace.cli.registry;

import io.millrace.formats.schema.InputNotation;
import java.time.ZoneId;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of {@code produce} for values that have several meanings. */
final class NotationOptions {
    @Option(names = "--date-order", paramLabel = "ORDER", description = "dmy or mdy, for dates like 01/02/2026.")
    InputNotation.@Nullable DateOrder dateOrder;

    @Option(
            names = "--time-unit",
            paramLabel = "UNIT",
            description = "For times that are numbers: seconds, millis, micros, nanos, days or spreadsheet.")
    InputNotation.@Nullable Unit unit;

    @Option(
            names = "--time-zone",
            paramLabel = "ZONE",
            description = "For times without one: such as UTC or Europe/Paris.")
    @Nullable
    ZoneId zone;

    @Option(
            names = "--json-encoding",
            paramLabel = "NAME",
            description = "With an Avro schema: plain, or avro for Avro's own JSON. Default: as the records show.")
    InputNotation.@Nullable JsonEncoding jsonEncoding;

    @Option(
            names = "--ignore-unknown-fields",
            description = "Leave out columns and top-level fields that the schema lacks.")
    boolean ignoresUnknownFields;

    InputNotation notation() {
        return new InputNotation(new InputNotation.Options(dateOrder, unit, zone, jsonEncoding, ignoresUnknownFields));
    }
}
