package io.millrace.cli.connector;

import io.millrace.cli.command.CommandGroup;
import picocli.CommandLine.Command;

/** {@code millrace connector}. */
@Command(
        name = "connector",
        header = "Create, inspect and control connectors and submitted queries.",
        subcommands = {
            ConnectorCreateCommand.class,
            ConnectorListCommand.class,
            ConnectorDescribeCommand.class,
            ConnectorOffsetsCommand.class,
            ConnectorControlCommand.Pause.class,
            ConnectorControlCommand.Stop.class,
            ConnectorControlCommand.Resume.class,
            ConnectorControlCommand.Restart.class,
            ConnectorControlCommand.Reset.class,
            ConnectorControlCommand.Delete.class
        },
        footer = """
            Connectors run in the workers of 'millrace connect'.
            Examples:
              millrace connector create shop-db.json
              millrace connector list\
            """)
public final class ConnectorCommand extends CommandGroup {}
