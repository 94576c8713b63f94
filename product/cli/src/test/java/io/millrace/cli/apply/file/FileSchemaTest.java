package io.millrace.cli.apply.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.millrace.cli.apply.plan.ActualState;
import io.millrace.cli.apply.plan.ClusterTraits;
import io.millrace.cli.apply.plan.Resources;
import io.millrace.formats.parser.SchemaParser;
import io.millrace.formats.schema.ParsedSchema;
import io.millrace.formats.schema.SchemaMismatchException;
import io.millrace.formats.schema.SchemaText;
import io.millrace.formats.schema.SchemaType;
import io.millrace.insight.change.AclText;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

/** Keeps the JSON Schema for editors, and the example of the manual, in step with the parser. */
class FileSchemaTest {
    private static final Path DOCS = Path.of("../../docs");
    private static final JsonMapper JSON = new JsonMapper();

    private static String schema() throws IOException {
        return Files.readString(DOCS.resolve("reference/apply.schema.json"));
    }

    private static JsonNode properties(FileShape shape) throws IOException {
        JsonNode root = JSON.readTree(schema());
        JsonNode mapping =
                shape == FileShape.FILE ? root : root.path("definitions").path(AclText.word(shape));
        assertThat(mapping.path("additionalProperties").asBoolean(true)).isFalse();
        return mapping.path("properties");
    }

    @Test
    void hasTheFieldsOfTheParser() throws IOException {
        for (FileShape shape : FileShape.values()) {
            assertThat(properties(shape).fieldNames()).toIterable().containsExactlyInAnyOrderElementsOf(shape.fields());
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ACL     | /role               | acls: [{principal: U:a, role: x}]
            ACL     | /access             | acls: [{principal: U:a, access: x}]
            ACL     | /patternType        | acls: [{principal: U:a, patternType: x}]
            ACL     | /operations/anyOf/0 | acls: [{principal: U:a, operations: x}]
            SUBJECT | /compatibility      | schemas: {s: {compatibility: x}}
            SUBJECT | /type               | schemas: {s: {schema: a, type: x}}
            VERSION | /type               | schemas: {s: {versions: [{schema: a, type: x}]}}
            """)
    void hasTheChoicesOfTheParser(FileShape shape, String field, String invalid) throws IOException {
        String choices = properties(shape)
                .at(field + "/enum")
                .valueStream()
                .map(JsonNode::asText)
                .collect(Collectors.joining(", "));

        assertThatThrownBy(() -> DesiredFiles.parse(Path.of("f"), invalid))
                .hasMessageContaining("one of: " + choices + '.');
    }

    @Test
    void acceptsTheExampleOfTheManualAndItsExport() throws Exception {
        String example = Files.readString(DOCS.resolve("apply.md"))
                .split("```yaml\n", -1)[1]
                .split("```", -1)[0];
        ParsedSchema schema = SchemaParser.parseNew(new SchemaText(SchemaType.JSON, schema(), List.of()));
        Resources resources = DesiredFiles.parse(Path.of("f"), example).resources();
        resources.topics().remove("billing.mails"); // in a cluster, every topic has a number of partitions
        var traits = new ClusterTraits(
                1,
                Map.of(),
                Map.of(),
                Map.of(),
                false,
                false,
                Set.of(),
                Map.of(),
                List.of(),
                ClusterTraits.Connectors.empty(),
                ClusterTraits.Logins.UNKNOWN);

        validate(schema, example);
        validate(schema, ExportDocument.yaml(new ActualState(resources, traits, List.of("A gap."), List.of())));
        assertThatThrownBy(() -> validate(schema, "topics: {a: {partitions: 0}}"))
                .isInstanceOf(SchemaMismatchException.class);
    }

    /** Guesses types, as editors do. */
    private static void validate(ParsedSchema schema, String yaml) throws IOException, SchemaMismatchException {
        Object typed = new Load(LoadSettings.builder().build()).loadFromString(yaml);
        schema.validate(ByteBuffer.wrap(JSON.writeValueAsBytes(typed)), List.of());
    }
}
