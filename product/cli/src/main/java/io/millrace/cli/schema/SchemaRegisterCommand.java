package io.millrace.cli.schema;

import io.millrace.cli.command.CliException;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.registry.RegistryFailures;
import io.millrace.formats.registry.RegistryClient;
import io.millrace.formats.registry.RegistryErrorException;
import io.millrace.formats.registry.SchemaSource;
import io.millrace.formats.registry.VersionedSchema;
import io.millrace.insight.change.InvalidChangeException;
import io.millrace.insight.change.NewNames;
import io.millrace.system.UntrustedText;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code millrace schema register}. */
@Command(
        name = "register",
        header = "Add a schema to a subject as its next version.",
        description = "The schema must be compatible. If the subject has it already, nothing changes.",
        footer = """
            Examples:
              millrace schema register orders-value order.avsc
              millrace schema register money.proto money.proto
              millrace schema register orders-value order.proto -r money.proto
              millrace schema register orders-value order.avsc -r shop.Money=money:2\
            """)
final class SchemaRegisterCommand extends RegistryCommand {
    @Parameters(
            index = "0",
            paramLabel = "SUBJECT",
            description = "Subject, such as orders-value for the topic orders.")
    String subject = "";

    @Parameters(index = "1", paramLabel = "FILE", description = "File with the schema, or - for stdin.")
    Path path = Path.of("-");

    @Mixin
    SchemaFileOptions options = new SchemaFileOptions();

    @Option(names = "--normalize", description = "Ignore differences of order and spelling that have no meaning.")
    boolean normalize;

    @Override
    String subject() {
        return subject;
    }

    @Override
    int run(RegistryClient registry) throws IOException {
        SchemaFile file = SchemaFile.read(path);
        SchemaSource source = options.source(file, subject, registry);
        try {
            Optional<VersionedSchema> existing = existing(registry, source);
            Optional<String> warning = warning(source, registry);
            warning.ifPresent(this::warn);
            // A look-up ignores where the maps are, but a file that has moved them needs its own id.
            if (existing.isPresent()
                    && warning(existing.get().source(), registry).isPresent() == warning.isPresent()) {
                report(existing.get(), false);
                return ExitCode.DONE;
            }
            Optional<String> badName = NewNames.plainRefusal(subject);
            if (badName.isPresent() && !registry.subjects(subject, false).contains(subject)) {
                throw new InvalidChangeException(badName.get());
            }
            refuseAmbiguous(file, registry.ambiguity(source));
            int id = registry.register(subject, source, normalize);
            report(
                    registry.lookUp(subject, source, normalize)
                            .orElseThrow(() -> CliException.failed("The schema got the id " + id + ", but subject '"
                                    + subject + "' does not list it. Check with: millrace schema list "
                                    + UntrustedText.shellWord(subject))),
                    existing.isEmpty() || existing.get().id() != id);
            return ExitCode.DONE;
        } catch (RegistryErrorException e) {
            if (e.errorCode() == RegistryErrorException.INVALID_SCHEMA) {
                throw file.invalid(e);
            }
            if (e.errorCode() == RegistryErrorException.INCOMPATIBLE_SCHEMA) {
                throw CliException.failed(
                        RegistryFailures.sentence(e.getMessage()) + " See the changes with: millrace schema diff "
                                + UntrustedText.shellWord(subject) + ' ' + UntrustedText.shellWord(path.toString()),
                        e);
            }
            throw e;
        }
    }

    /** A user who may not read the subject is left to the registration, whose error names the permission that is needed. */
    private Optional<VersionedSchema> existing(RegistryClient registry, SchemaSource source) throws IOException {
        try {
            return registry.lookUp(subject, source, normalize);
        } catch (RegistryErrorException e) {
            if (e.status() != 403) {
                throw e;
            }
            return Optional.empty();
        }
    }

    private void report(VersionedSchema version, boolean created) {
        if (json) {
            Map<String, @Nullable Object> fields = StoredSchemas.json(version);
            fields.put("created", created);
            printJson(fields);
            return;
        }
        String name = "version " + version.version() + " of " + subject + " ("
                + version.source().type().label() + ", id " + version.id() + ").\n";
        print(created ? "Registered " + name : "Nothing has changed. The schema is " + name);
    }
}
