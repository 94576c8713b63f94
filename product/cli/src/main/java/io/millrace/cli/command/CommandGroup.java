package io.millrace.cli.command;

import picocli.CommandLine;

/** A command that only has subcommands. Without one it is an error, which lists them. */
public abstract class CommandGroup extends CliCommand {
    @Override
    public final Integer call() {
        CommandLine command = commandLine();
        return FailureOutput.usageError(
                command,
                "Missing subcommand. Use one of: "
                        + String.join(", ", command.getSubcommands().keySet()) + '.');
    }
}
