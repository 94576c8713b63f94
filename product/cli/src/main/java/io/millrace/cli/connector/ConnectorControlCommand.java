package io.millrace.cli.connector;

import io.millrace.api.connector.ConnectorChange;
import io.millrace.api.connector.ConnectorList;
import io.millrace.api.connector.ConnectorVerdict;
import io.millrace.api.connector.SubmittedQuery;
import io.millrace.api.connector.SubmittedTable;
import io.millrace.cli.command.CliException;
import io.millrace.cli.command.Confirmation;
import io.millrace.insight.change.Removals;
import java.util.Map;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code millrace connector pause}, {@code stop}, {@code resume}, {@code restart}, {@code reset} and {@code delete}. */
abstract class ConnectorControlCommand extends ConnectorSubcommand {
    @Parameters(paramLabel = "NAME", description = "The connector.")
    String name = "";

    /** Returns the connector as it was before. */
    final ConnectorList.Row send(ConnectorClient connectors, String action) {
        ConnectorList.Row row = connectors.require(name);
        connectors.change(new ConnectorChange(row.workers(), name, action, Map.of()));
        return row;
    }

    final void halt(ConnectorClient connectors, String action, String state) {
        send(connectors, action);
        ConnectorList.Row row = connectors.await(name, state::equals);
        if (!row.verdict().state().equals(state)) {
            throw CliException.failed(
                    "Connector '" + name + "' is still " + row.verdict().state() + ", and will be " + state
                            + " when its tasks respond. See 'millrace connector describe NAME'.");
        }
        printState(row);
    }

    @Command(
            name = "pause",
            header = "Pause a connector.",
            description = "It keeps its offsets, and stays paused when workers restart.",
            footer = """
            Example:
              millrace connector pause shop-db\
            """)
    static final class Pause extends ConnectorControlCommand {
        @Override
        void run(ConnectorClient connectors) {
            halt(connectors, ConnectorChange.PAUSE, ConnectorVerdict.PAUSED);
        }
    }

    @Command(
            name = "stop",
            header = "Stop a connector, and close its tasks.",
            description =
                    "Unlike a paused connector, it has no connections. It keeps its offsets, which 'reset' can delete.",
            footer = """
            Example:
              millrace connector stop shop-db\
            """)
    static final class Stop extends ConnectorControlCommand {
        @Override
        void run(ConnectorClient connectors) {
            halt(connectors, ConnectorChange.STOP, ConnectorVerdict.STOPPED);
        }
    }

    @Command(
            name = "resume",
            header = "Resume a paused or stopped connector.",
            description = "It continues at its offsets. The command waits until a recent failure is 30 seconds old.",
            footer = """
            Example:
              millrace connector resume shop-db\
            """)
    static final class Resume extends ConnectorControlCommand {
        @Override
        void run(ConnectorClient connectors) {
            send(connectors, ConnectorChange.RESUME);
            var waiting = Set.of(ConnectorVerdict.PAUSED, ConnectorVerdict.STOPPED, ConnectorVerdict.STARTING);
            printState(connectors.awaitStart(name, waiting, "is resumed, but does not work"));
        }
    }

    @Command(
            name = "restart",
            header = "Restart a connector and all its tasks now.",
            description = "Failed tasks also restart by themselves, unless that would repeat records.",
            footer = """
            Example:
              millrace connector restart shop-db\
            """)
    static final class Restart extends ConnectorControlCommand {
        @Override
        void run(ConnectorClient connectors) {
            if (connectors.require(name).verdict().state().equals(ConnectorVerdict.STOPPED)) {
                throw CliException.failed(
                        "Connector '" + name + "' is stopped. Start it with 'millrace connector resume " + name + "'.");
            }
            send(connectors, ConnectorChange.RESTART);
            printResult("Connector '" + name + "' restarts.", "name", name, "restarted", true);
        }
    }

    @Command(
            name = "reset",
            header = "Delete the offsets of a stopped connector.",
            description = "After 'resume', it starts like a new connector, and copies everything again.",
            footer = """
            Examples:
              millrace connector stop shop-db
              millrace connector reset shop-db
              millrace connector resume shop-db\
            """)
    static final class Reset extends ConnectorControlCommand {
        @Mixin
        Confirmation confirmation = new Confirmation();

        @Override
        void run(ConnectorClient connectors) {
            ConnectorList.Row row = connectors.require(name);
            if (row.connector().type().equals(SubmittedTable.TYPE)) {
                throw CliException.usage(
                        "A table keeps its offsets in its snapshots. To start again, create a table with another name.");
            }
            if (row.connector().type().equals(SubmittedQuery.TYPE)) {
                throw CliException.usage("The query '" + name + "' keeps its offsets in the group "
                        + row.connector().consumerGroup()
                        + ". Stop it, and use 'millrace group reset GROUP --from START'.");
            }
            if (!row.connector().tasks().isEmpty()) {
                throw CliException.failed("Connector '" + name + "' is "
                        + row.verdict().state() + ". Stop it first with 'millrace connector stop " + name + "'.");
            }
            if (!isConfirmed(
                    confirmation,
                    () -> "This deletes the offsets of connector '" + name + "'. It will copy everything again.")) {
                return;
            }
            send(connectors, ConnectorChange.RESET);
            printResult(
                    "Deleted the offsets of connector '" + name + "'. Start it with 'millrace connector resume " + name
                            + "'.",
                    "name",
                    name,
                    "reset",
                    true);
        }
    }

    @Command(
            name = "delete",
            header = "Delete a connector.",
            description = "Its topics and offsets stay, so a new connector of this name continues there.",
            footer = """
            Example:
              millrace connector delete shop-db\
            """)
    static final class Delete extends ConnectorControlCommand {
        @Mixin
        Confirmation confirmation = new Confirmation();

        @Override
        void run(ConnectorClient connectors) {
            if (!isConfirmed(confirmation, () -> Removals.ofConnector(connectors.require(name)))) {
                return;
            }
            send(connectors, ConnectorChange.DELETE);
            printResult(
                    "Deleted connector '" + name + "'. Its topics and offsets stay.", "name", name, "deleted", true);
        }
    }
}
