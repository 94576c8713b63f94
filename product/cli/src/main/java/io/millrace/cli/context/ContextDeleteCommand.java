package io.millrace.cli.context;

import io.millrace.cli.command.Contexts;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.command.ResultCommand;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code millrace context delete}. */
@Command(name = "delete", header = "Delete a context.", footer = """
        Examples:
          millrace context delete staging\
        """)
final class ContextDeleteCommand extends ResultCommand {
    @Parameters(paramLabel = "CONTEXT", description = "Name of the context.")
    String name = "";

    @Override
    public Integer call() {
        Contexts.ofUser().delete(name);
        printResult("Deleted context " + name + '.', "context", name, "deleted", true);
        return ExitCode.DONE;
    }
}
