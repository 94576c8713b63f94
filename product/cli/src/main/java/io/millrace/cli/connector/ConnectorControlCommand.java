package io.millrace.cli.connector;

import io.millrace.cli.command.CliException;
import io.millrace.protocol.connector.ConnectorChange;
import io.millrace.protocol.connector.ConnectorList;
import io.millrace.protocol.connector.ConnectorVerdict;
import java.util.Map;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code millrace connector pause}, {@code resume}, {@code restart} and {@code delete}. */
abstract class ConnectorControlCommand extends ConnectorSubcommand {
    @Parameters(paramLabel = "NAME", description = "The connector.")
    String name = "";

    /** Returns the connector as it was before. */
    final ConnectorList.Row send(ConnectorClient connectors, String action) {
        ConnectorList.Row row = connectors.require(name);
        connectors.change(new ConnectorChange(row.workers(), name, action, Map.of()));
        return row;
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
            send(connectors, ConnectorChange.PAUSE);
            ConnectorList.Row row = connectors.await(name, ConnectorVerdict.PAUSED::equals);
            if (!row.verdict().state().equals(ConnectorVerdict.PAUSED)) {
                throw CliException.failed(
                        "Connector '" + name + "' is still " + row.verdict().state()
                                + ", and pauses when its tasks respond. See 'millrace connector describe'.");
            }
            printState(row);
        }
    }

    @Command(
            name = "resume",
            header = "Resume a paused or stopped connector.",
            description = "It continues at its offsets.",
            footer = """
            Example:
              millrace connector resume shop-db\
            """)
    static final class Resume extends ConnectorControlCommand {
        @Override
        void run(ConnectorClient connectors) {
            send(connectors, ConnectorChange.RESUME);
            var waiting = Set.of(ConnectorVerdict.PAUSED, ConnectorVerdict.STOPPED, ConnectorVerdict.STARTING);
            printState(ConnectorClient.requireNoProblem(
                    connectors.await(name, state -> !waiting.contains(state)), "is resumed, but does not work"));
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
            send(connectors, ConnectorChange.RESTART);
            printResult("Connector '" + name + "' restarts.", "name", name, "restarted", true);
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
        @Override
        void run(ConnectorClient connectors) {
            send(connectors, ConnectorChange.DELETE);
            printResult(
                    "Deleted connector '" + name + "'. Its topics and offsets stay.", "name", name, "deleted", true);
        }
    }
}
