package io.millrace.formats.protobuf;

import static io.millrace.formats.protobuf.ProtobufSamples.PROTO3;
import static io.millrace.formats.protobuf.ProtobufSamples.parse;
import static io.millrace.formats.protobuf.ProtobufSamples.proto3;
import static io.millrace.formats.protobuf.ProtobufSamples.resource;
import static io.millrace.formats.protobuf.ProtobufSamples.sample;
import static io.millrace.formats.protobuf.ProtobufSamples.withCommon;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.Edition;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import io.millrace.formats.parser.SchemaParser;
import io.millrace.formats.schema.InvalidSchemaException;
import io.millrace.formats.schema.ParsedSchema;
import io.millrace.formats.schema.SchemaText;
import io.millrace.formats.schema.SchemaType;
import java.io.IOException;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ProtobufSchemaTest {
    @ParameterizedTest
    @ValueSource(strings = {"order", "legacy", "edition", "features"})
    void sourceAndDescriptorAreTheSameSchema(String name) throws Exception {
        ParsedSchema source = sample(name + ".proto");
        ParsedSchema compiled = sample(name + ".base64");

        ParsedSchema withoutEntries = withCommon(compiled.canonical()).forNormalizingClient();
        assertThat(source.isEquivalentTo(compiled)).isTrue();
        assertThat(source.canonical()).isEqualTo(withoutEntries.canonical());
        assertThat(source.normalized()).isEqualTo(withoutEntries.normalized());
        for (String text : List.of(source.canonical(), source.pretty())) {
            assertThat(withCommon(text).canonical()).isEqualTo(source.canonical());
        }
        ParsedSchema served = withCommon(source.serialized());
        assertThat(served.isEquivalentTo(source)).isTrue();
        assertThat(served.hasIndexesOf(source)).isTrue();
        assertThat(withCommon(source.normalized()).normalized()).isEqualTo(source.normalized());
    }

    @Test
    void serializesTheMessagesAsProtocDoes() throws Exception {
        FileDescriptorProto ours =
                descriptor(withCommon(sample("order.base64").canonical()).serialized());
        FileDescriptorProto.Builder expected =
                descriptor(resource("order.base64")).toBuilder().setName("default");
        expected.getMessageTypeBuilderList().forEach(ProtobufSchemaTest::addJsonNames);

        assertThat(ours.getMessageTypeList()).isEqualTo(expected.getMessageTypeList());
        assertThat(ours.getEnumTypeList()).isEqualTo(expected.getEnumTypeList());
        assertThat(ours.getDependencyList()).isEqualTo(expected.getDependencyList());
        assertThat(ours.getName()).isEqualTo("default");
    }

    @Test
    void keepsTheFeaturesOfLanguagesAsProtocDoes() throws Exception {
        ParsedSchema schema = sample("features.proto");
        FileDescriptorProto ours = descriptor(schema.serialized());
        FileDescriptorProto expected = descriptor(resource("features.base64"));

        assertThat(ours.getOptions()).isEqualTo(expected.getOptions());
        assertThat(ours.getMessageTypeList()).isEqualTo(expected.getMessageTypeList());
        assertThat(ours.getEnumTypeList()).isEqualTo(expected.getEnumTypeList());
        assertThat(schema.canonical())
                .contains("option features.(pb.go).api_level = API_HYBRID;")
                .contains("[features.field_presence = IMPLICIT, features.(pb.cpp).string_type = CORD]");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            option features.(pb.java).no_such = true;           | The option features.(pb.java).no_such is invalid
            option features.(pb.java).utf8_validation = MAYBE;  | MAYBE
            option features = { [pb.nobody] { a: 1 } };         | The option features is invalid
            option features.(pb.java.utf8_validation = VERIFY;  | Line 2: the name of an option must look like
            option features.(pb.java) utf8_validation = VERIFY; | Line 2: the name of an option must look like
            option features.(pb.java).utf8_validation;          | Line 2: expected '=' after the name of an option
            option features                                     | Line 2: expected '=' after the name of an option
            message M { int32 a = 1 [default = -]; }            | Line 2: expected a number after '-'
            """)
    void rejectsInvalidFeatures(String statement, String reason) {
        String head = "edition = \"2023\"; import \"google/protobuf/java_features.proto\";\n";

        assertThatThrownBy(() -> parse(head + statement))
                .isInstanceOf(InvalidSchemaException.class)
                .hasMessageContaining(reason);
    }

    private static void addJsonNames(DescriptorProto.Builder message) {
        message.getFieldBuilderList().stream()
                .filter(field -> !field.hasJsonName())
                .forEach(field -> field.setJsonName(field.getName()));
        message.getNestedTypeBuilderList().forEach(ProtobufSchemaTest::addJsonNames);
    }

    @Test
    void acceptsEveryBuiltInFileAsASchema() throws Exception {
        for (String name : BuiltInFiles.COMPILED.keySet()) {
            ParsedSchema schema =
                    parse(base64(Objects.requireNonNull(BuiltInFiles.find(name)).toProto()));
            assertThat(parse(schema.serialized()).canonical()).as(name).isEqualTo(schema.canonical());
            assertThat(parse(schema.pretty()).canonical()).as(name).isEqualTo(schema.canonical());
        }
    }

    @Test
    void printsFullNamesForClientsAndShortOnesForPeople() throws Exception {
        ParsedSchema schema = proto3("""
                package\u00A0p; // a comment
                enum Kind { A = 0; }
                message M { message Kind {} Kind inner = 2; p.Kind outer = 1;; oneof o { M next = 3;; } }""");

        assertThat(schema.canonical()).isEqualTo("""
                syntax = "proto3";
                package p;

                message M {
                  .p.M.Kind inner = 2;
                  .p.Kind outer = 1;

                  oneof o {
                    .p.M next = 3;
                  }

                  message Kind {
                  }
                }

                enum Kind {
                  A = 0;
                }
                """);
        assertThat(schema.pretty()).contains("  Kind inner = 2;", "  p.Kind outer = 1;", "  M next = 3;");
    }

    @Test
    void normalizesOrderWithoutChangingMessageIndexes() throws Exception {
        ParsedSchema one = proto3("""
                message Z { map<int32, bool> b = 2; message In {} map<string, bool> a = 1; reserved 5, 6 to 7; }
                message A {} enum F { F0 = 0; F2 = 2; F1 = 1; } enum E { E0 = 0; }""");
        ParsedSchema other = proto3("""
                enum E { E0 = 0; } enum F { F0 = 0; F1 = 1; F2 = 2; }
                message Z { reserved 7; reserved 5 to 6; map<string, bool> a = 1; message In {} map<int32, bool> b = 2; }
                message A {}""");

        assertThat(one.canonical()).isNotEqualTo(other.canonical());
        assertThat(one.normalized()).isEqualTo(other.normalized());
        assertThat(parse(one.normalized()).messageIndexes("In")).containsExactly(0, 0);
        assertThat(parse(one.normalized()).messageIndexes("A")).containsExactly(1);
    }

    @Test
    void findsMessagesByNameAndByIndexes() throws Exception {
        ParsedSchema schema = sample("order.base64");

        assertThat(schema.messageIndexes(null)).containsExactly(0);
        assertThat(schema.messageIndexes("shop.Refund")).containsExactly(1);
        assertThat(schema.messageIndexes("Line")).containsExactly(0, 1);
        assertThat(schema.recordName(List.of())).contains("shop.Order");
        assertThat(schema.recordName(List.of(0, 1))).contains("shop.Order.Line");
        assertThat(schema.recordName(List.of(0, 0))).as("as Node counts").contains("shop.Order.Line");
        assertThat(schema.recordName(List.of(2))).isEmpty();
        assertThat(schema.recordName(List.of(-1))).isEmpty();
        assertThatThrownBy(() -> schema.messageIndexes("Nope"))
                .hasMessageEndingWith("Choose one of: shop.Order, shop.Refund, shop.Order.Line");
    }

    @Test
    void keepsTheIndexesOfProtocInAMessageWithAGroup() throws Exception {
        ParsedSchema schema = parse("message M { map<int32, bool> a = 1; optional group G = 2 {} message In {} }");

        assertThat(schema.messageIndexes("In")).containsExactly(0, 2);
        assertThat(parse(schema.serialized()).messageIndexes("In")).containsExactly(0, 2);
    }

    @Test
    void readsAnExplicitMapEntryAsAMap() throws Exception {
        assertThat(proto3("""
                                message M { repeated .M.TagsEntry tags = 1;
                                  message TagsEntry { option map_entry = true; string key = 1; int32 value = 2; } }""").canonical())
                .isEqualTo(proto3("message M { map<string, int32> tags = 1; }").canonical());
    }

    @Test
    void keepsOptionsThatAreNotDeclaredInTheTextOnly() throws Exception {
        ParsedSchema schema = proto3("message M { int32 a = 1 [(x.y).z = {n:-1 l:[1,2]}, (v) = 'é']; }");

        assertThat(schema.canonical()).contains("[(x.y).z = { n: -1 l: [ 1, 2 ] }, (v) = \"é\"]");
        assertThat(parse(schema.canonical()).canonical()).isEqualTo(schema.canonical());
        assertThat(parse(schema.serialized()).canonical()).contains("int32 a = 1;");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            import "/etc/hosts";                                   | The import '/etc/hosts' is not among the references
            message M { Nope a = 1; }                              | M.a: "Nope" is not defined
            message M { int32 a = 1; int32 b = 1; }                | M.b
            message M { reserved 1; int32 a = 1; }                 | M.a: the number 1 is reserved
            message M { int32 a = 19000; }                         | M.a: Protobuf reserves
            message M { int32 a = 536870912; }                     | M.a: the highest number
            message M { map<float, int32> a = 1; }                 | the key of a map must be an integer
            message M { int32 a = 1 [default = 1]; }               | M.a: proto3 has no explicit default
            message M { int32 a = 1 [deprecated = 7]; }            | The option deprecated is invalid
            enum E { A = 1; }                                      | E: the first value of the enum must be 0
            enum E { A = 0; B = 0; }                               | allow_alias
            message M { int32 a = 1 }                              | Line 1: expected ';'
            message M { string a = 1 [json_name = “a”]; }          | Line 1: unexpected character '“' (U+201C)
            message M { int32 a = 1;                               | Line 1: the text ends before the '}' that closes the message
            extend M { optional group G = 1 {} }                   | a group in an extension is not supported
            """)
    void namesTheFaultOfASchema(String declarations, String expected) {
        assertThatThrownBy(() -> proto3(declarations))
                .isInstanceOf(InvalidSchemaException.class)
                .hasMessageContaining(expected);
    }

    @Test
    void explainsOtherTextAndLaterEditions() throws Exception {
        assertThatThrownBy(() -> parse("/* a\nb */\r\nmessage M { int32 a = 1; }"))
                .hasMessageContainingAll("Line 3", "Without syntax = \"proto3\"");
        assertThatThrownBy(() -> parse("not a schema")).hasMessageContaining("neither the text of a .proto file");
        assertThatThrownBy(() -> parse("edition = \"2024\";")).hasMessageContaining("edition 2024 is not supported");
        var later = descriptor(resource("edition.base64")).toBuilder().setEdition(Edition.EDITION_2024);
        assertThatThrownBy(() -> parse(base64(later.build()))).hasMessageContaining("edition 2024 is not supported");
        assertThatThrownBy(() -> parse(PROTO3, new SchemaText.Import("a.proto", "message {")))
                .hasMessageStartingWith("In the reference 'a.proto': Line 1");
    }

    @Test
    void readsAStoredSchemaWithAFaultThatANewOneMustNotHave() throws Exception {
        var stored = new SchemaText(SchemaType.PROTOBUF, PROTO3 + "message M { reserved 1; int32 a = 1; }");

        assertThat(SchemaParser.parse(stored).recordName(List.of())).contains("M");
    }

    @Test
    void limitsNestingAndSize() {
        for (String deep : List.of(
                "message M {".repeat(50_000),
                "message M { " + "map<".repeat(50_000),
                "option (a) = " + "{a:".repeat(50_000),
                "option (a) = " + "[".repeat(50_000))) {
            assertThatThrownBy(() -> proto3(deep)).hasMessageContaining("nested more than 100 levels");
        }
        assertThatThrownBy(() -> proto3("option (a)" + ".a".repeat(50_000) + " = 1;"))
                .isInstanceOf(InvalidSchemaException.class);
        assertThatThrownBy(() -> proto3("message M {}".repeat(10_001))).hasMessageContaining("more than 10000");
        assertThatThrownBy(() -> proto3("package " + "p".repeat(501) + ";")).hasMessageContaining("500 characters");
        assertThatThrownBy(() -> proto3("message M {" + "reserved 1;".repeat(2_001) + "}"))
                .hasMessageContaining("more than 2000");
        String fields = IntStream.rangeClosed(1, 3_000)
                .mapToObj(number -> "M f" + number + " = " + number + ";")
                .collect(Collectors.joining());
        assertThatThrownBy(() -> proto3("package " + "p".repeat(400) + "; message M {" + fields + "}"))
                .hasMessageContaining("With full type names");
    }

    @Test
    void acceptsADamagedSchemaOnlyIfItCanBeStoredAndRead() throws Exception {
        long seed = Long.getLong("seed", 1);
        var random = new Random(seed);
        for (String name : List.of("order", "legacy", "edition")) {
            for (int i = 0; i < Integer.getInteger("rounds", 100); i++) {
                byte[] bytes = Base64.getMimeDecoder().decode(resource(name + ".base64"));
                bytes[random.nextInt(bytes.length)] = (byte) random.nextInt(random.nextBoolean() ? 20 : 128);
                checkRejectedOrStable(Base64.getEncoder().encodeToString(bytes), seed);
                var text = new StringBuilder(resource(name + ".proto"));
                text.setCharAt(random.nextInt(text.length()), " .-09a_;=\"[{(".charAt(random.nextInt(13)));
                checkRejectedOrStable(text.toString(), seed);
            }
        }
    }

    private static void checkRejectedOrStable(String text, long seed) throws Exception {
        ParsedSchema schema;
        try {
            schema = withCommon(text);
        } catch (InvalidSchemaException e) {
            assertThat(e).hasMessageMatching("(?s).{10,}");
            return;
        }
        assertThat(withCommon(schema.canonical()).canonical())
                .as("seed %d", seed)
                .isEqualTo(schema.canonical());
        assertThat(withCommon(schema.normalized()).serialized()).isNotEmpty();
    }

    private static FileDescriptorProto descriptor(String base64) throws IOException {
        return FileDescriptorProto.parseFrom(Base64.getMimeDecoder().decode(base64));
    }

    private static String base64(FileDescriptorProto file) {
        return Base64.getEncoder().encodeToString(file.toByteArray());
    }

    @Test
    void fileIsAmbiguousOnlyIfARecordCanBeTakenForItsSibling() throws Exception {
        String map = "map<string, string> labels = 1;";
        String nested = "message Charge {} message Refund {}";
        ParsedSchema ambiguous = ProtobufSamples.proto3("message M { " + map + nested + " }");

        assertThat(ambiguous.ambiguity()).get().asString().contains("M.Charge");
        for (String body :
                List.of(nested + map, map + "message One {}", map + nested + "Charge c = 2; Refund r = 3;")) {
            assertThat(ProtobufSamples.proto3("message M { " + body + " }").ambiguity())
                    .isEmpty();
        }
        for (ParsedSchema stored :
                List.of(ambiguous, ambiguous.withOtherIndexes().orElseThrow())) {
            assertThat(ProtobufSamples.parse(stored.canonical()).ambiguity()).isEmpty();
        }
    }
}
