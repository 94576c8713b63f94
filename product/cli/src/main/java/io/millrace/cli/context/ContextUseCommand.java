package io.millrace.cli.context;

import io.millrace.cli.command.CliException;
import io.millrace.cli.command.Contexts;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.command.ResultCommand;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code millrace context use}. */
@Command(
        name = "use",
        header = "Choose the context for later commands.",
        description =
                "It applies unless a command has an address or client configuration of its own, from options or the environment.",
        footer = """
        Examples:
          millrace context use prod
          millrace context use --none\
        """)
final class ContextUseCommand extends ResultCommand {
    @Parameters(arity = "0..1", paramLabel = "[CONTEXT]", description = "Name of the context.")
    @Nullable
    String name;

    @Option(names = "--none", description = "Use no context: commands connect to 127.0.0.1:9092.")
    boolean none;

    @Override
    public Integer call() {
        if (none == (name != null)) {
            throw CliException.usage("Give either the name of a context or --none.");
        }
        if (name == null) {
            Contexts.ofUser().useNone();
        } else {
            Contexts.ofUser().use(name);
        }
        printResult(none ? "Commands now use no context." : "Commands now use context " + name + '.', "context", name);
        Stream.of("MILLRACE_CONTEXT", "MILLRACE_BOOTSTRAP", "MILLRACE_CLIENT_CONFIG")
                .filter(System.getenv()::containsKey)
                .forEach(variable -> warn(variable + " takes precedence in this shell. Unset it."));
        return ExitCode.DONE;
    }
}
