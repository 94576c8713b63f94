package io.millrace.formats.registry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.formats.schema.InvalidSchemaException;
import io.millrace.formats.schema.ParsedSchema;
import io.millrace.formats.schema.SchemaReference;
import io.millrace.formats.schema.SchemaText;
import io.millrace.formats.schema.SchemaType;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class SchemaCacheTest {
    private final ScriptedRegistry registry = new ScriptedRegistry().with("text", 1, SchemaType.AVRO, "\"string\"");
    private long nowNanos;
    private final SchemaCache cache = new SchemaCache(registry.client(), () -> nowNanos);

    private Optional<ParsedSchema> find(int id) throws IOException, InvalidSchemaException {
        return cache.find(new SchemaId.Numeric(id));
    }

    private void waitUntilRetry() {
        nowNanos += SchemaCache.RETRY_AFTER.toNanos();
    }

    @Test
    void cachesShareParsedSchemasButEachAsksTheRegistry() throws Exception {
        ParsedSchema first = find(1).orElseThrow();
        assertThat(new SchemaCache(registry.client()).find(new SchemaId.Numeric(1)))
                .containsSame(first);
        assertThat(registry.requests).hasSize(2);
    }

    @Test
    void asksAgainForAnUnknownIdOnlyAfterSomeTime() throws Exception {
        assertThat(find(1)).isPresent();
        assertThat(find(2)).isEmpty();
        registry.with("number", 2, SchemaType.AVRO, "\"long\"");
        assertThat(find(2)).isEmpty();

        waitUntilRetry();

        assertThat(find(2)).isPresent();
        assertThat(find(1)).isPresent();
        assertThat(registry.requests).containsExactly("/schemas/ids/1", "/schemas/ids/2", "/schemas/ids/2");
    }

    @Test
    void remembersAnOutageForAllIdsAndKeepsKnownSchemas() throws Exception {
        find(1);
        registry.reachable = false;
        for (int id : List.of(2, 3)) {
            assertThatThrownBy(() -> find(id)).isInstanceOf(IOException.class);
        }
        assertThat(find(1)).isPresent();
        assertThat(registry.requests).hasSize(2);

        registry.reachable = true;
        waitUntilRetry();

        assertThat(find(3)).isEmpty();
    }

    @Test
    void forbiddenOrInvalidSchemaDoesNotAffectOthers() throws Exception {
        registry.respond("/schemas/ids/2", 403, "{\"error_code\":40301,\"message\":\"Not allowed\"}");
        registry.with("broken", 3, SchemaType.AVRO, "{");

        for (int i = 0; i < 2; i++) {
            assertThatThrownBy(() -> find(2)).hasMessage("Not allowed");
            assertThatThrownBy(() -> find(3)).isInstanceOf(InvalidSchemaException.class);
        }

        assertThat(find(1)).isPresent();
        assertThat(registry.requests).hasSize(3);
    }

    @Test
    void pageOfAWrongUrlIsNotAnUnknownId() {
        registry.respond("/schemas/ids/2", 404, "<html>Not Found</html>");
        registry.respond("/schemas/ids/3", 200, "<html>Welcome</html>");

        assertThatThrownBy(() -> find(2)).hasMessageContaining("Check that the URL");
        assertThatThrownBy(() -> find(3)).hasMessageContaining("Check that the URL");
    }

    @Test
    void dropsTheLeastRecentlyUsedEntries() throws Exception {
        for (int id = 2; id < 3 + SchemaCache.WEIGHT_MAX / SchemaCache.ENTRY_WEIGHT; id++) {
            find(1);
            find(id);
        }
        registry.requests.clear();

        find(1);
        find(2);

        assertThat(registry.requests).containsExactly("/schemas/ids/2");
    }

    @Test
    void fetchesEachReferenceOnceAndBeforeThoseThatUseIt() throws Exception {
        var a = new SchemaReference("A", "a", 1);
        var b = new SchemaReference("B", "b", 1);
        registry.with("a", 2, SchemaType.AVRO, "text of a", b).with("b", 3, SchemaType.AVRO, "text of b", a);

        SchemaText text = registry.client().withImports(new SchemaSource(SchemaType.AVRO, "\"A\"", List.of(a, b)));

        assertThat(text.imports()).extracting(SchemaText.Import::text).containsExactly("text of b", "text of a");
        assertThat(registry.requests).hasSize(2).allMatch(target -> target.endsWith("?deleted=true"));
    }

    @Test
    void prefersTheNearestOfTwoReferencesWithOneName() throws Exception {
        registry.with("a", 2, SchemaType.AVRO, "a", new SchemaReference("B", "old", 1))
                .with("old", 3, SchemaType.AVRO, "old b")
                .with("new", 4, SchemaType.AVRO, "new b");
        var references = List.of(new SchemaReference("A", "a", 1), new SchemaReference("B", "new", 1));
        SchemaText text = registry.client().withImports(new SchemaSource(SchemaType.AVRO, "c", references));
        assertThat(text.imports()).extracting(SchemaText.Import::text).containsExactly("new b", "a");
    }

    @Test
    void namesAMissingReference() {
        registry.with("a", 2, SchemaType.AVRO, "\"B\"", new SchemaReference("B", "b", 4));

        assertThatThrownBy(() -> find(2)).hasMessageContaining("version 4 of subject 'b', which does not exist");
    }
}
