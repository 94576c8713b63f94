package io.millrace.cli.schema;

import io.millrace.cli.command.CliException;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.output.JsonText;
import io.millrace.cli.output.Table;
import io.millrace.cli.registry.VersionConverter;
import io.millrace.formats.registry.RegistryClient;
import io.millrace.formats.registry.SchemaId;
import io.millrace.formats.registry.SchemaSource;
import io.millrace.formats.registry.VersionedSchema;
import io.millrace.formats.schema.ParsedSchema;
import io.millrace.formats.schema.SchemaReference;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code millrace schema show}. */
@Command(
        name = "show",
        header = "Print a schema.",
        description = "The schema goes to stdout; its version, id and references go to stderr.",
        footer = """
            Examples:
              millrace schema show orders-value
              millrace schema show orders-value --version 1 > order.avsc
              millrace schema show --id 7\
            """)
final class SchemaShowCommand extends RegistryCommand {
    @Parameters(arity = "0..1", paramLabel = "[SUBJECT]", description = "Subject of the schema.")
    @Nullable
    String subject;

    @Option(
            names = "--version",
            paramLabel = "VERSION",
            converter = VersionConverter.class,
            description = "Version of the subject; it may be a deleted one. Default: latest.")
    @Nullable
    Integer version;

    @Option(names = "--id", paramLabel = "ID", description = "Id or GUID of the schema, instead of a subject.")
    @Nullable
    String id;

    @Override
    @Nullable
    String subject() {
        return subject;
    }

    @Override
    int run(RegistryClient registry) throws IOException {
        if (subject != null && id == null) {
            int number = Objects.requireNonNullElse(version, RegistryClient.LATEST);
            VersionedSchema found = registry.version(subject, number, number != RegistryClient.LATEST);
            String title = "Version " + found.version() + " of " + subject + ", id " + found.id();
            show(registry, title, StoredSchemas.json(found), found.source());
        } else if (id != null && subject == null && version == null) {
            showById(registry, parseId(id));
        } else {
            throw CliException.usage("Name either a subject, with or without --version, or --id ID.");
        }
        return ExitCode.DONE;
    }

    private static SchemaId parseId(String text) {
        try {
            return text.matches("\\d+")
                    ? new SchemaId.Numeric(Integer.parseInt(text))
                    : new SchemaId.Guid(UUID.fromString(text));
        } catch (IllegalArgumentException e) {
            throw CliException.usage("--id takes a 32-bit number or a GUID, not '" + text + "'.", e);
        }
    }

    private void showById(RegistryClient registry, SchemaId wanted) throws IOException {
        SchemaSource source = registry.schema(wanted)
                .orElseThrow(() -> new CliException(
                        ExitCode.NOT_FOUND,
                        "Schema " + wanted + " does not exist. 'millrace schema list SUBJECT' shows the ids."));
        if (wanted instanceof SchemaId.Numeric numeric) {
            List<String> subjects = registry.subjectsOf(numeric.id());
            String title = "Schema " + wanted + (subjects.isEmpty() ? "" : " of " + String.join(", ", subjects));
            show(registry, title, JsonText.object("id", numeric.id(), "subjects", subjects), source);
        } else {
            show(registry, "Schema " + wanted, JsonText.object("guid", wanted.toString()), source);
        }
    }

    private void show(RegistryClient registry, String title, Map<String, @Nullable Object> fields, SchemaSource source)
            throws IOException {
        if (json) {
            fields.putAll(
                    JsonText.object("type", source.type(), "references", source.references(), "schema", source.text()));
            printJson(fields);
            return;
        }
        String text = StoredSchemas.parse(registry, source, err())
                .map(ParsedSchema::pretty)
                .orElse(source.text());
        err().println(Table.printable(title) + " (" + source.type().label() + ')');
        for (SchemaReference each : source.references()) {
            err().println(Table.printable("Reference: " + each.name() + '=' + each.subject() + ':' + each.version()));
        }
        err().flush();
        print(StoredSchemas.printable(text));
    }
}
