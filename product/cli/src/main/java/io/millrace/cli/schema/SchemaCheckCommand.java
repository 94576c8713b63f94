package io.millrace.cli.schema;

import io.millrace.cli.command.CliException;
import io.millrace.cli.command.CommandErrors;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.registry.RegistryFailures;
import io.millrace.cli.registry.VersionConverter;
import io.millrace.formats.registry.RegistryClient;
import io.millrace.formats.registry.RegistryErrorException;
import io.millrace.formats.registry.SchemaSource;
import io.millrace.formats.registry.VersionedSchema;
import io.millrace.formats.schema.SchemaText;
import io.millrace.registry.state.CompatibilityLevel;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code millrace schema check}. */
@Command(
        name = "check",
        header = "Check that a schema is compatible, without registering it.",
        customSynopsis = {
            "millrace schema check SUBJECT FILE [OPTIONS]",
            "millrace schema check FILE --against OLD [OPTIONS]"
        },
        description = """
            Applies the level of the subject. A valid schema passes if the subject does not
            exist yet. With --against, it compares files and needs no broker. It never asks.\
            """,
        footer = """
            Exit codes:
              0  compatible
              1  incompatible
              2  invalid schema or options
              3  no result: the registry is unreachable, or has refused the request
              4  no such file, version or referenced subject

            Examples:
              millrace schema check orders-value order.avsc
              millrace schema check order.avsc --against released/order.avsc --level full
              millrace schema check new.proto --against old.proto --import money.proto\
            """)
final class SchemaCheckCommand extends RegistryCommand {
    @Parameters(index = "0", paramLabel = "SUBJECT", description = "Subject to check against. Omit it with --against.")
    String firstArgument = "";

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "FILE",
            description = "File with the new schema, or - for stdin.")
    @Nullable
    Path path;

    @Mixin
    SchemaFileOptions options = new SchemaFileOptions();

    @Option(
            names = "--version",
            paramLabel = "VERSION",
            converter = VersionConverter.class,
            description = "Check only against this version of the subject.")
    @Nullable
    Integer version;

    @Option(names = "--normalize", description = "As for 'schema register'.")
    boolean normalize;

    @Option(
            names = "--against",
            paramLabel = "OLD",
            description = "File with an earlier schema. May be repeated for a transitive level.")
    List<Path> against = List.of();

    @Option(
            names = "--level",
            paramLabel = "LEVEL",
            description = "With --against: a level of 'schema compatibility'. Default: backward.")
    @Nullable
    CompatibilityLevel level;

    @Option(
            names = "--import",
            paramLabel = "[NAME=]FILE",
            description = {
                "With --against: a file that the schemas refer to by this name. Default: its path. May be repeated,",
                "each file after those that it refers to."
            })
    List<String> imports = List.of();

    @Override
    @Nullable
    String subject() {
        return against.isEmpty() ? firstArgument : null;
    }

    /** Keeps the exit code 1 for an incompatible schema, so that a build can tell it from a check that did not run. */
    @Override
    public Integer call() {
        try {
            return super.call();
        } catch (RuntimeException e) {
            CliException failure = CommandErrors.explain(e);
            throw failure.exitCode() == ExitCode.FAILED
                    ? new CliException(ExitCode.UNREACHABLE, String.valueOf(failure.getMessage()), e)
                    : failure;
        }
    }

    @Override
    int run(RegistryClient registry) throws IOException {
        if (path != null && against.isEmpty()) {
            if (level != null || !imports.isEmpty()) {
                throw CliException.usage(
                        "--level and --import need --against. A subject has its own level, and takes --reference.");
            }
            return checkSubject(registry, firstArgument, SchemaFile.read(path));
        }
        if (path != null || against.isEmpty()) {
            throw CliException.usage(
                    "Name a subject and a file, or a file and --against with the file of the old schema.");
        }
        if (version != null || !options.references.isEmpty()) {
            throw CliException.usage("--version and --reference need a subject. With --against, use --import.");
        }
        return checkFiles(Path.of(firstArgument));
    }

    private int checkSubject(RegistryClient registry, String subject, SchemaFile file) throws IOException {
        SchemaSource source = options.source(file, subject, registry);
        warning(source, registry).ifPresent(this::warn);
        try {
            Optional<String> ambiguity = registry.ambiguity(source);
            if (ambiguity.isPresent()
                    && registry.lookUp(subject, source, normalize).isEmpty()) {
                refuseAmbiguous(file, ambiguity);
            }
            boolean isNew = (version == null || version == RegistryClient.LATEST)
                    && StoredSchemas.liveVersions(registry, subject).isEmpty();
            if (version != null && !isNew) {
                return report(
                        file,
                        (version == RegistryClient.LATEST ? "the latest version" : "version " + version) + " of "
                                + subject,
                        registry.incompatibilities(subject, version, source, normalize));
            }
            if (isNew) {
                var _ = file.parse(source, registry); // other registries do not parse the schema for an unknown subject
                return report(
                        file.name() + " is valid. Subject " + subject + " does not exist yet.", file, true, List.of());
            }
            Optional<VersionedSchema> same = registry.lookUp(subject, source, normalize);
            if (same.isPresent()) {
                return report(
                        file.name() + " is version " + same.get().version() + " of " + subject + " already.",
                        file,
                        false,
                        List.of());
            }
            return report(file, subject, registry.incompatibilities(subject, null, source, normalize));
        } catch (RegistryErrorException e) {
            if (e.errorCode() == RegistryErrorException.INVALID_SCHEMA) {
                throw file.invalid(e);
            }
            throw e;
        }
    }

    private int checkFiles(Path newPath) {
        List<SchemaText.Import> imported = SchemaFile.imports(imports);
        SchemaFile file = SchemaFile.read(newPath);
        var candidate =
                new FileCompatibility.Named(file.name(), file.parse(file.type(options.type, () -> null), imported));
        refuseAmbiguous(file, candidate.schema().ambiguity());
        candidate.schema().warning().ifPresent(this::warn);
        List<FileCompatibility.Named> earlier = against.stream()
                .map(SchemaFile::read)
                .map(old -> new FileCompatibility.Named(
                        old.name(), old.parseEarlier(old.type(options.type, candidate.schema()::type), imported)))
                .toList();
        CompatibilityLevel chosen = Objects.requireNonNullElse(level, CompatibilityLevel.BACKWARD);
        if (earlier.size() > 1 && !chosen.isTransitive()) {
            throw CliException.usage("The level " + chosen + " checks only one earlier schema, but --against names "
                    + earlier.size() + ". Use a transitive level, such as --level backward_transitive.");
        }
        String names = String.join(
                ", ", earlier.stream().map(FileCompatibility.Named::name).toList());
        return report(file, names + " at the level " + chosen, FileCompatibility.problems(candidate, earlier, chosen));
    }

    private int report(SchemaFile file, String other, List<String> problems) {
        String verdict =
                problems.isEmpty() ? " is compatible with " + other + '.' : " is incompatible with " + other + ':';
        return report(file.name() + verdict, file, false, problems);
    }

    private int report(String verdict, SchemaFile file, boolean isNewSubject, List<String> problems) {
        var text = new StringBuilder(verdict);
        problems.forEach(problem -> text.append("\n- ").append(RegistryFailures.sentence(problem)));
        printResult(
                text.toString(),
                "subject",
                subject(),
                "file",
                file.name(),
                "compatible",
                problems.isEmpty(),
                "newSubject",
                isNewSubject,
                "problems",
                problems);
        return problems.isEmpty() ? ExitCode.DONE : ExitCode.FAILED;
    }
}
