package io.millrace.cli.schema;

import io.millrace.cli.command.CliException;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.registry.VersionConverter;
import io.millrace.formats.registry.RegistryClient;
import io.millrace.formats.registry.SchemaDiff;
import io.millrace.formats.registry.SchemaSource;
import io.millrace.formats.registry.VersionedSchema;
import io.millrace.formats.schema.SchemaReference;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code millrace schema diff}. */
@Command(
        name = "diff",
        header = "Show the changes between two versions, or between a version and a file.",
        description = """
            Both schemas are formatted first, so white space does not count. A file has the
            references of the version, unless --reference is given.\
            """,
        footer = """
            Examples:
              millrace schema diff orders-value
              millrace schema diff orders-value --from 1 --to 3
              millrace schema diff orders-value order.avsc\
            """)
final class SchemaDiffCommand extends RegistryCommand {
    private static final int CONTEXT_LINES = 3;

    @Parameters(index = "0", paramLabel = "SUBJECT", description = "Subject of the versions.")
    String subject = "";

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "[FILE]",
            description = "File with the new schema, or - for stdin.")
    @Nullable
    Path path;

    @Option(
            names = "--from",
            paramLabel = "VERSION",
            converter = VersionConverter.class,
            description = "Old version. Default: the one before the new version; for a file the latest.")
    @Nullable
    Integer from;

    @Option(
            names = "--to",
            paramLabel = "VERSION",
            converter = VersionConverter.class,
            description = "New version. Default: latest.")
    @Nullable
    Integer to;

    @Mixin
    SchemaFileOptions options = new SchemaFileOptions();

    /** One of the two schemas. */
    private record Side(String name, String text) {}

    @Override
    String subject() {
        return subject;
    }

    @Override
    int run(RegistryClient registry) throws IOException {
        if (path == null ? options.type != null || !options.references.isEmpty() : to != null) {
            throw CliException.usage("Use either --to, or a file with its --type and --reference.");
        }
        if (path == null) {
            VersionedSchema newer = version(registry, to);
            VersionedSchema older = version(registry, from == null ? versionBefore(registry, newer.version()) : from);
            report(side(registry, older), side(registry, newer));
        } else {
            SchemaFile file = SchemaFile.read(path);
            VersionedSchema older = version(registry, from);
            report(side(registry, older), side(registry, file, older.source()));
        }
        return ExitCode.DONE;
    }

    private VersionedSchema version(RegistryClient registry, @Nullable Integer chosen) throws IOException {
        int number = Objects.requireNonNullElse(chosen, RegistryClient.LATEST);
        return registry.version(subject, number, number != RegistryClient.LATEST);
    }

    private int versionBefore(RegistryClient registry, int newer) throws IOException {
        return registry.versions(subject, false).stream()
                .filter(number -> number < newer)
                .max(Integer::compare)
                .orElseThrow(() -> new CliException(
                        ExitCode.NOT_FOUND,
                        "Subject '" + subject + "' has no version before " + newer
                                + ". Name a file to compare it with, or --from VERSION."));
    }

    private Side side(RegistryClient registry, VersionedSchema version) throws IOException {
        SchemaSource source = version.source();
        return new Side(
                "version " + version.version(),
                StoredSchemas.parse(registry, source, err())
                        .map(schema -> SchemaDiff.text(schema, source.references()))
                        .orElse(source.text()));
    }

    private Side side(RegistryClient registry, SchemaFile file, SchemaSource older) throws IOException {
        List<SchemaReference> references =
                options.references.isEmpty() ? older.references() : options.references(registry);
        var source = new SchemaSource(file.type(options.type, older::type), file.text(), references);
        return new Side(file.name(), SchemaDiff.text(file.parse(source, registry), references));
    }

    private void report(Side older, Side newer) {
        SchemaDiff diff = SchemaDiff.between(older.text(), newer.text());
        var text = new StringBuilder();
        if (diff.hasChanges()) {
            text.append("--- " + older.name() + "\n+++ " + newer.name() + '\n');
            diff.hunks(CONTEXT_LINES).forEach(hunk -> append(hunk, text));
        }
        printResult(
                diff.hasChanges()
                        ? StoredSchemas.printable(text.toString()).stripTrailing()
                        : "No changes from " + older.name() + " to " + newer.name() + '.',
                "subject",
                subject,
                "from",
                older.name(),
                "to",
                newer.name(),
                "changed",
                diff.hasChanges(),
                "diff",
                text.toString());
    }

    private static void append(List<SchemaDiff.Line> hunk, StringBuilder text) {
        long oldLines = hunk.stream()
                .filter(line -> line.change() != SchemaDiff.Change.ADDED)
                .count();
        long newLines = hunk.stream()
                .filter(line -> line.change() != SchemaDiff.Change.REMOVED)
                .count();
        text.append("@@ -" + range(hunk.getLast().oldNumber(), oldLines) + " +"
                + range(hunk.getLast().newNumber(), newLines) + " @@\n");
        hunk.forEach(
                line -> text.append(line.change().sign()).append(line.text()).append('\n'));
    }

    private static String range(int last, long count) {
        return (last - count + 1) + "," + count;
    }
}
