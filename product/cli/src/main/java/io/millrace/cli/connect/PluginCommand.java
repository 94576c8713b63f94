package io.millrace.cli.connect;

import io.millrace.cli.command.CommandGroup;
import picocli.CommandLine.Command;

/** {@code millrace connect plugin}. */
@Command(
        name = "plugin",
        header = "Install, list and remove plug-ins of Kafka Connect.",
        subcommands = {PluginAddCommand.class, PluginListCommand.class, PluginRemoveCommand.class},
        footer = """
        Examples:
          millrace connect plugin add debezium-connector-postgres-plugin.tar.gz
          millrace connect plugin list\
        """)
final class PluginCommand extends CommandGroup {}
