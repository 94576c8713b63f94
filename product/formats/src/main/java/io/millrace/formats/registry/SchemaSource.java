package io.millrace.formats.registry;

import io.millrace.formats.schema.SchemaJson;
import io.millrace.formats.schema.SchemaMismatchException;
import io.millrace.formats.schema.SchemaReference;
import io.millrace.formats.schema.SchemaType;
import java.util.List;

/**
 * A schema as the REST API sends and takes it: its own text, and the versions that it refers to.
 *
 * @param writeRules the names of the rules in its {@code ruleSet} that a serializer has to run for each record. They are only read
 */
public record SchemaSource(SchemaType type, String text, List<SchemaReference> references, List<String> writeRules) {
    public SchemaSource {
        references = List.copyOf(references);
        writeRules = List.copyOf(writeRules);
    }

    public SchemaSource(SchemaType type, String text, List<SchemaReference> references) {
        this(type, text, references, List.of());
    }

    public SchemaSource(SchemaType type, String text) {
        this(type, text, List.of());
    }

    /** A record that has skipped a rule can have a field in plain text that its readers expect to be encrypted. */
    public void requireNoWriteRules() throws SchemaMismatchException {
        if (!writeRules.isEmpty()) {
            throw new SchemaMismatchException("The schema has the rules " + SchemaJson.excerpt(writeRules)
                    + ", which Millrace cannot run. Write the records with a serializer that runs them,"
                    + " or register a version with an empty ruleSet");
        }
    }
}
