package io.millrace.cli.config;

import io.millrace.cli.command.CommandGroup;
import picocli.CommandLine.Command;

/** {@code millrace config}. */
@Command(
        name = "config",
        header = "Show and change the configuration of brokers, topics and groups.",
        subcommands = {
            ConfigListCommand.class,
            ConfigGetCommand.class,
            ConfigSetCommand.class,
            ConfigResetCommand.class,
            ConfigCheckCommand.class
        },
        footer = """
            Examples:
              millrace config list --topic orders
              millrace config set retention.ms=86400000 --topic orders
              millrace config get log.retention.hours
                  millrace config check server.properties\
            """)
public final class ConfigCommand extends CommandGroup {}
