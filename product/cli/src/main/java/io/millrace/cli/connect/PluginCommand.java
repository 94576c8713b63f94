package io.millrace.cli.connect;

import io.millrace.cli.command.CommandGroup;
import picocli.CommandLine.Command;

/** {@code millrace connect plugin}. */
@Command(
        name = "plugin",
        header = "Install plug-ins of Kafka Connect.",
        subcommands = PluginAddCommand.class,
        footer = """
        Example:
          millrace connect plugin add debezium-connector-postgres-plugin.tar.gz\
        """)
final class PluginCommand extends CommandGroup {}
