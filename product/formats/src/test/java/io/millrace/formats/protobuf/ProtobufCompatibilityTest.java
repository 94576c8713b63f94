package io.millrace.formats.protobuf;

import static io.millrace.formats.protobuf.ProtobufSamples.PROTO3;
import static io.millrace.formats.protobuf.ProtobufSamples.parse;
import static io.millrace.formats.protobuf.ProtobufSamples.proto3;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.formats.schema.InvalidSchemaException;
import io.millrace.formats.schema.ParsedSchema;
import io.millrace.formats.schema.SchemaText;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProtobufCompatibilityTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            int32 a = 1;                              | int64 renamed = 1; string added = 2;
            int32 a = 1; string b = 2;                | bool a = 1;
            sint32 a = 1; fixed64 b = 2; bytes c = 3; | sint64 a = 1; sfixed64 b = 2; string c = 3;
            E a = 1; uint64 b = 2;                    | int32 a = 1; E b = 2;
            string a = 1; M b = 2;                    | repeated string a = 1; repeated M b = 2;
            N a = 1;                                  | bytes a = 1;
            int32 a = 1;                              | optional int32 a = 1;
            int32 a = 1;                              | oneof o { int32 a = 1; string b = 2; }
            oneof o { int32 a = 1; int32 b = 2; }     | oneof renamed { int32 a = 1; int32 b = 2; int32 c = 3; }
            oneof o { int32 a = 1; int32 b = 2; }     | int32 a = 1; int32 b = 2;
            map<string, int32> a = 1;                 | map<string, int64> renamed = 1;
            map<string, int32> a = 1;                 | message Added {}
            """)
    void acceptsCompatibleChanges(String writer, String reader) throws Exception {
        assertThat(problems(writer, reader)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            int32 a = 1;  | string a = 1;         | Field 'M.a' (number 1) has the type string in the reader, but int32 in the writer
            int32 a = 1;  | sint32 a = 1;         | type sint32 in the reader
            float a = 1;  | double a = 1;         | type double in the reader
            N a = 1;      | M a = 1;              | type M in the reader, but N in the writer
            bytes a = 1;  | N a = 1;              | type N in the reader, but bytes
            int32 a = 1;  | repeated int32 a = 1; | is repeated only in the reader
            message In {} | int32 a = 1;          | Message 'M.In' of the writer is missing in the reader
            map<string, int32> a = 1;             | map<string, string> a = 1; | 'M.AEntry.value' (number 2) has the type string
            int32 a = 1; int32 b = 2;             | oneof o { int32 a = 1; int32 b = 2; } | 'M.b' (number 2) shares the oneof 'o' with 'a'
            oneof o { int32 a = 1; } int32 b = 2; | oneof o { int32 a = 1; int32 b = 2; } | but the writer can set both
            oneof o { int32 a = 1; int32 b = 2; } | oneof o { int32 a = 1; } | 'M.b' (number 2) is in the oneof 'o' of the writer, but missing
            """)
    void namesTheFieldAndTheReason(String writer, String reader, String expected) throws Exception {
        assertThat(problems(writer, reader)).singleElement().asString().contains(expected);
    }

    @Test
    void rejectsAddedAndRemovedRequiredFields() throws Exception {
        ParsedSchema required = parse("message M { required int32 a = 1; }");
        ParsedSchema optional = parse("message M { optional int32 a = 1; }");
        ParsedSchema empty = parse("message M {}");

        assertThat(required.problemsReading(empty))
                .containsExactly("Field 'M.a' (number 1) is required in the reader, but missing in the writer");
        assertThat(required.problemsReading(optional)).hasSize(1);
        assertThat(empty.problemsReading(required)).hasSize(1);
        assertThat(optional.problemsReading(required)).isEmpty();
    }

    @Test
    void rejectsAnotherPackage() throws Exception {
        assertThat(proto3("package b; message M {}").problemsReading(proto3("package a; message M {}")))
                .containsExactly("The package is 'b' in the reader, but 'a' in the writer");
    }

    @Test
    void comparesTheMessagesOfReferences() throws Exception {
        assertThat(importing("p", "string").problemsReading(importing("p", "int32")))
                .containsExactly("Field 'p.N.a' (number 1) has the type string in the reader, but int32 in the writer");
    }

    @Test
    void comparesAnImportedMessageOfAnotherPackageByItsFields() throws Exception {
        assertThat(importing("b", "int64").problemsReading(importing("a", "int32")))
                .isEmpty();
        assertThat(importing("b", "string").problemsReading(importing("a", "int32")))
                .containsExactly("Field 'b.N.a' (number 1) has the type string in the reader, but int32 in the writer");
    }

    @Test
    void refusesAnotherUnitOfATime() throws Exception {
        assertThat(time("MicroTimestamp").problemsReading(time("Timestamp")))
                .singleElement()
                .asString()
                .contains("timestamp-micros would read the writer's timestamp-millis");
        assertThat(time("Timestamp").problemsReading(time("Timestamp"))).isEmpty();
        assertThat(time("Timestamp").problemsReading(proto3("message M { int64 a = 1 [deprecated = true]; }")))
                .isEmpty();
    }

    @Test
    void refusesAnotherUnitOfATimeInAWrapper() throws Exception {
        String wrapper = "google.protobuf.Int64Value";
        assertThat(time(wrapper, "NanoTimestamp").problemsReading(time(wrapper, "Timestamp")))
                .singleElement()
                .asString()
                .contains("timestamp-nanos would read the writer's timestamp-millis");
        assertThat(time(wrapper, "Timestamp").problemsReading(time(wrapper, "Timestamp")))
                .isEmpty();
    }

    private static ParsedSchema time(String name) throws InvalidSchemaException {
        return time("int64", name);
    }

    private static ParsedSchema time(String type, String name) throws InvalidSchemaException {
        return proto3("import \"confluent/meta.proto\"; import \"google/protobuf/wrappers.proto\"; message M { " + type
                + " a = 1 [(confluent.field_meta) = " + "{params: [{key: \"connect.name\", value: \"io.debezium.time."
                + name + "\"}]}]; }");
    }

    private static ParsedSchema importing(String packageName, String type) throws InvalidSchemaException {
        return parse(
                PROTO3 + "import \"n.proto\"; message M { " + packageName + ".N n = 1; }",
                new SchemaText.Import(
                        "n.proto",
                        PROTO3 + "package " + packageName + "; message N { " + type + " a = 1; N next = 2; }"));
    }

    private static List<String> problems(String writer, String reader) throws InvalidSchemaException {
        String others = " } message N {} enum E { E0 = 0; }";
        return proto3("message M { " + reader + others).problemsReading(proto3("message M { " + writer + others));
    }
}
