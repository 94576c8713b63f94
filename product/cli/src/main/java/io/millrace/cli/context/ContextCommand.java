package io.millrace.cli.context;

import io.millrace.cli.command.CommandGroup;
import picocli.CommandLine.Command;

/** {@code millrace context}. */
@Command(
        name = "context",
        header = "Save connections to clusters, and switch between them.",
        subcommands = {
            ContextSetCommand.class,
            ContextUseCommand.class,
            ContextListCommand.class,
            ContextDeleteCommand.class
        },
        footer = """
        Examples:
          millrace context set prod -b kafka-1:9093 --client-config admin.properties
          millrace topic list --context prod
          millrace context use prod\
        """)
public final class ContextCommand extends CommandGroup {}
