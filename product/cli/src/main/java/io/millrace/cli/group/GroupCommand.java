package io.millrace.cli.group;

import io.millrace.cli.command.CommandGroup;
import io.millrace.cli.report.GroupLagCommand;
import picocli.CommandLine.Command;

/** {@code millrace group}. */
@Command(
        name = "group",
        header = "List, describe, reset and delete consumer, share and streams groups.",
        subcommands = {
            GroupListCommand.class,
            GroupDescribeCommand.class,
            GroupLagCommand.class,
            GroupResetCommand.class,
            GroupDeleteCommand.class
        },
        footer = """
            Examples:
              millrace group list
              millrace group describe billing
              millrace group reset billing --from 2h\
            """)
public final class GroupCommand extends CommandGroup {}
