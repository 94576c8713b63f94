package io.millrace.cli.cluster;

import io.millrace.cli.command.CommandGroup;
import io.millrace.cli.report.ClusterChangesCommand;
import io.millrace.cli.report.ClusterClientsCommand;
import io.millrace.cli.report.ClusterDisksCommand;
import picocli.CommandLine.Command;

/** {@code millrace cluster}. */
@Command(
        name = "cluster",
        header = "Show, extend, balance and shrink the cluster.",
        subcommands = {
            ClusterStatusCommand.class,
            ClusterClientsCommand.class,
            ClusterDisksCommand.class,
            ClusterChangesCommand.class,
            ClusterVerifyCommand.class,
            ClusterAddCommand.class,
            ClusterKeyCommand.class,
            ClusterRotateKeyCommand.class,
            ClusterRebalanceCommand.class,
            ClusterMaintenanceCommand.class,
            ClusterSafeToStopCommand.class,
            ClusterDrainCommand.class,
            ClusterRemoveCommand.class,
            ClusterRecoverCommand.class,
            ClusterUpgradeCommand.class
        },
        footer = """
            Examples:
              millrace cluster status
              millrace cluster rebalance --dry-run\
            """)
public final class ClusterCommand extends CommandGroup {}
