package io.millrace.cli.schema;

import io.millrace.cli.command.CliException;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.output.Table;
import io.millrace.formats.registry.RegistryClient;
import io.millrace.registry.state.CompatibilityLevel;
import java.io.IOException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code millrace schema compatibility}. */
@Command(
        name = "compatibility",
        header = "Show or set the compatibility level.",
        description = "Without a subject, it is the default for all subjects that have none of their own.",
        footer = """
            Levels:
              backward   the new schema reads records of the latest version
              forward    the latest version reads records of the new schema
              full       both
              none       no check
            backward_transitive, forward_transitive and full_transitive check all versions.

            Examples:
              millrace schema compatibility orders-value
              millrace schema compatibility orders-value --set full_transitive
              millrace schema compatibility --set full\
            """)
final class SchemaCompatibilityCommand extends RegistryCommand {
    @Parameters(arity = "0..1", paramLabel = "[SUBJECT]", description = "Subject; it need not exist yet.")
    @Nullable
    String subject;

    @Option(names = "--set", paramLabel = "LEVEL", description = "New level, see below.")
    @Nullable
    CompatibilityLevel level;

    @Option(names = "--reset", description = "Remove the level, so that the default applies.")
    boolean reset;

    @Override
    @Nullable
    String subject() {
        return subject;
    }

    @Override
    int run(RegistryClient registry) throws IOException {
        if (level != null && reset) {
            throw CliException.usage("Use either --set or --reset.");
        }
        if (level != null) {
            registry.setCompatibility(subject, level.name());
            report(level.name(), subject == null);
            return ExitCode.DONE;
        }
        if (reset && (subject == null || registry.compatibility(subject).isPresent())) {
            registry.resetCompatibility(subject);
        }
        if (subject == null) {
            report(registry.defaultCompatibility(), true);
        } else {
            Optional<String> own = registry.compatibility(subject);
            report(own.isPresent() ? own.get() : registry.effectiveCompatibility(subject), own.isEmpty());
        }
        return ExitCode.DONE;
    }

    private void report(String current, boolean isDefault) {
        String now = level != null || reset ? " is now " : " is ";
        String line = subject == null
                ? "The default compatibility" + now + current + '.'
                : "The compatibility of " + subject + now + current + (isDefault ? ", the default." : ".");
        printResult(Table.printable(line), "subject", subject, "compatibility", current, "default", isDefault);
    }
}
