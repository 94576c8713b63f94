package io.millrace.cli.migration;

import io.millrace.cli.command.CliException;
import io.millrace.cli.command.ExitCode;
import io.millrace.migration.records.ClusterAdmin;
import io.millrace.protocol.standby.StandbyStatus;
import io.millrace.standby.operation.PromoteStandbyOperation;
import java.util.Map;
import org.apache.kafka.common.utils.Utils;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code millrace standby promote}. */
@Command(name = "promote", header = "Make this standby the primary.", description = """
        The primary stops taking records for the copied topics, this cluster copies the rest, and the two exchange their roles.
        No acknowledged record is lost. The brokers go on if the command is interrupted. Run it again to wait for them.\
        """, footer = """
        Examples:
          millrace standby promote
          millrace standby promote --force\
        """)
final class StandbyPromoteCommand extends StandbySubcommand {
    private static final long POLL_MS = 100;

    @Option(
            names = "--force",
            description = "Do not wait for the primary, which is lost. Its latest records are lost too.")
    boolean isForced;

    @Option(
            names = {"-y", "--yes"},
            description = "Do not ask. Scripts are never asked.")
    boolean yes;

    @Override
    int run(ClusterAdmin admin, Map<String, Object> properties) {
        StandbyStatus status = status(admin);
        if (status.state().equals(StandbyStatus.NONE)) {
            printResult("This cluster is no standby, so its topics take records.", "promoted", false);
            return ExitCode.DONE;
        }
        if (isForced) {
            err().println(possibleLoss(status) + " Keep clients away from the old primary: it is not told.");
            status.stoppedTopics()
                    .forEach(topic -> err().println(topic.name() + " is not up to date. " + topic.problem()));
            err().flush();
        } else if (!status.state().equals(StandbyStatus.PROMOTING)
                && !(status.problem().isEmpty() && status.stoppedTopics().isEmpty())) {
            throw CliException.failed(
                    "The copy has stopped, so a planned switch would lose records. See 'millrace standby status', or add --force.");
        }
        confirm(
                yes,
                isForced
                        ? "Promote this cluster?"
                        : "Make the topics of " + status.primaryAddress() + " read-only, and promote this cluster?");
        admin.call(PromoteStandbyOperation.TYPE, new PromoteStandbyOperation.Request(isForced));
        awaitEnd(admin);
        printResult(
                "This cluster is promoted. "
                        + (isForced
                                ? "When the old primary returns, run 'millrace standby create --from THIS-CLUSTER --rewind' there."
                                : status.primaryAddress() + " is now its standby."),
                "promoted",
                true);
        return ExitCode.DONE;
    }

    /** A broker's metadata can be from before the promotion began, but that broker shows a standby too. */
    private void awaitEnd(ClusterAdmin admin) {
        String shown = "";
        for (StandbyStatus status = status(admin); !status.state().equals(StandbyStatus.NONE); status = status(admin)) {
            if (!status.problem().isEmpty() && !status.problem().equals(shown)) {
                shown = status.problem();
                err().println("Waiting: " + shown);
                err().flush();
            }
            Utils.sleep(POLL_MS);
        }
    }
}
