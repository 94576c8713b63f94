package io.millrace.cli.group;

import io.millrace.cli.command.CommandGroup;
import picocli.CommandLine.Command;

/** {@code millrace queue}. */
@Command(
        name = "queue",
        header = "Set up a share group that retries; redrive its dead letters.",
        subcommands = {QueueCreateCommand.class, QueueRedriveCommand.class},
        footer = """
            A queue is a share group. 'millrace group' describes, resets and deletes it.

            Examples:
              millrace queue create workers --topic orders
              millrace queue redrive workers\
            """)
public final class QueueCommand extends CommandGroup {}
