package io.millrace.cli.schema;

import io.millrace.cli.command.CliException;
import io.millrace.cli.registry.RegistryFailures;
import io.millrace.formats.registry.RegistryClient;
import io.millrace.formats.registry.SchemaSource;
import io.millrace.formats.schema.SchemaReference;
import io.millrace.formats.schema.SchemaType;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of the commands that read a schema from a file. */
final class SchemaFileOptions {
    private static final Pattern REFERENCE = Pattern.compile("(?:([^=]+)=)?([^=].*?)(?::(?:([1-9]\\d{0,8})|latest))?");

    @Option(
            names = "--type",
            paramLabel = "TYPE",
            description = "avro, protobuf or json. Default: by the extension (.avsc, .proto) or the content.")
    @Nullable
    SchemaType type;

    @Option(
            names = {"-r", "--reference"},
            paramLabel = "REFERENCE",
            description = {
                "A registered schema that this one uses, as [NAME=]SUBJECT[:VERSION]. NAME is that of the Avro type,",
                "the import or the $ref. Default: the subject, and its latest version. May be repeated."
            })
    List<String> references = List.of();

    /** A file that could have several formats has that of the subject. */
    SchemaSource source(SchemaFile file, String subject, RegistryClient registry) {
        return new SchemaSource(file.type(type, () -> typeOf(subject, registry)), file.text(), references(registry));
    }

    private static @Nullable SchemaType typeOf(String subject, RegistryClient registry) {
        try {
            return StoredSchemas.liveVersions(registry, subject).isEmpty()
                    ? null
                    : registry.version(subject, RegistryClient.LATEST, false)
                            .source()
                            .type();
        } catch (IOException e) {
            throw RegistryFailures.explain(e, subject);
        }
    }

    List<SchemaReference> references(RegistryClient registry) {
        List<SchemaReference> resolved = new ArrayList<>();
        for (String reference : references) {
            Matcher parts = REFERENCE.matcher(reference);
            if (!parts.matches() || reference.endsWith("=")) {
                throw CliException.usage("--reference takes [NAME=]SUBJECT[:VERSION], such as shop.Money=money:1, not '"
                        + reference + "'.");
            }
            String subject = parts.group(2);
            int version = parts.group(3) == null ? RegistryClient.LATEST : Integer.parseInt(parts.group(3));
            try {
                resolved.add(new SchemaReference(
                        parts.group(1) == null ? subject : parts.group(1),
                        subject,
                        registry.version(subject, version, false).version()));
            } catch (IOException e) {
                throw RegistryFailures.explain(e, subject);
            }
        }
        return resolved;
    }
}
