package io.millrace.cli.log;

import io.millrace.cli.command.CommandGroup;
import picocli.CommandLine.Command;

/** {@code millrace log}. */
@Command(
        name = "log",
        header = "Show and check the log files of a broker.",
        subcommands = {LogDumpCommand.class, LogTailCommand.class, LogVerifyCommand.class},
        footer = """
            Examples:
              millrace log dump data/topics/orders-0
              millrace log verify data\
            """)
public final class LogCommand extends CommandGroup {}
