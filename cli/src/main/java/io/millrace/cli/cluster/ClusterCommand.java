package io.millrace.cli.cluster;

import io.millrace.cli.command.CommandGroup;
import picocli.CommandLine.Command;

/** {@code millrace cluster}. */
@Command(
        name = "cluster",
        header = "Show, extend, balance and shrink the cluster.",
        subcommands = {
            ClusterStatusCommand.class,
            ClusterAddCommand.class,
            ClusterKeyCommand.class,
            ClusterRebalanceCommand.class,
            ClusterDrainCommand.class,
            ClusterRemoveCommand.class,
            ClusterRecoverCommand.class,
            ClusterUpgradeCommand.class
        },
        footer = """
            Examples:
              millrace cluster status
              millrace cluster rebalance --execute\
            """)
public final class ClusterCommand extends CommandGroup {}
