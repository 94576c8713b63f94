package io.millrace.formats.protobuf;

import io.millrace.formats.parser.SchemaParser;
import io.millrace.formats.schema.InvalidSchemaException;
import io.millrace.formats.schema.ParsedSchema;
import io.millrace.formats.schema.SchemaText;
import io.millrace.formats.schema.SchemaType;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;

/** Sample schemas. Each {@code .base64} file is what the Python client sends for the {@code .proto} file, compiled by protoc 34. {@code features.base64} is the descriptor that protoc 35 writes. */
final class ProtobufSamples {
    static final String PROTO3 = "syntax = \"proto3\"; ";

    private ProtobufSamples() {}

    static String resource(String name) throws IOException {
        try (InputStream in = Objects.requireNonNull(ProtobufSamples.class.getResourceAsStream(name))) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    static ParsedSchema sample(String name) throws IOException, InvalidSchemaException {
        return withCommon(resource(name));
    }

    static ParsedSchema withCommon(String text) throws IOException, InvalidSchemaException {
        return parse(text, new SchemaText.Import("common.proto", resource("common.base64")));
    }

    static ParsedSchema parse(String text, SchemaText.Import... imports) throws InvalidSchemaException {
        return SchemaParser.parseNew(new SchemaText(SchemaType.PROTOBUF, text, List.of(imports)));
    }

    static ParsedSchema proto3(String declarations) throws InvalidSchemaException {
        return parse(PROTO3 + declarations);
    }
}
