package io.millrace.cli.migration;

import io.millrace.cli.command.CommandGroup;
import picocli.CommandLine.Command;

/** {@code millrace standby}. */
@Command(
        name = "standby",
        header = "Keep this cluster a copy of another, and take over from it.",
        subcommands = {
            StandbyCreateCommand.class,
            StandbyStatusCommand.class,
            StandbyPromoteCommand.class,
            StandbyTrustCommand.class
        },
        footer = """
            Run these commands against the standby. Its brokers do the copying.

            Examples:
              millrace standby create --from primary:9092
              millrace standby status
              millrace standby promote\
            """)
public final class StandbyCommand extends CommandGroup {}
