package io.millrace.cli.migration;

import io.millrace.api.standby.PromoteStandbyCall;
import io.millrace.api.standby.StandbyStatus;
import io.millrace.cli.command.CliException;
import io.millrace.cli.command.Confirmation;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.output.Table;
import io.millrace.client.ClusterAdmin;
import io.millrace.system.Amounts;
import io.millrace.system.UntrustedText;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.utils.Utils;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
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
    private static final long LAG_MS_MAX = 30_000;
    private static final long START_NANOS = TimeUnit.SECONDS.toNanos(20);
    private static final long CATCH_UP_NANOS = TimeUnit.SECONDS.toNanos(10);

    @Option(
            names = "--force",
            description = "Do not wait for the primary, which is lost. Its latest records are lost too.")
    boolean isForced;

    @Mixin
    Confirmation confirmation = new Confirmation();

    @Override
    int run(ClusterAdmin admin, Map<String, Object> properties) {
        StandbyStatus status = isForced ? statusAfterStart(admin) : statusAfterCatchingUp(admin);
        if (status.state().equals(StandbyStatus.NONE)) {
            printResult("This cluster is no standby, so its topics take records.", "promoted", false);
            return ExitCode.DONE;
        }
        if (isForced) {
            err().println(possibleLoss(status) + " Keep clients away from the old primary: it is not told.");
            status.topics().stream()
                    .filter(topic ->
                            !topic.problem().isEmpty() && !topic.state().equals(StandbyStatus.DELETED))
                    .forEach(topic -> err().println(topic.name() + ": " + topic.problem()));
            groupsBehind(status).ifPresent(err()::println);
            err().flush();
        } else if (!status.state().equals(StandbyStatus.PROMOTING) && hasStopped(status)) {
            throw CliException.failed(
                    "The copy has stopped, so a planned switch would lose records. See 'millrace standby status', or add --force.");
        } else if (isBehind(status)) {
            throw CliException.failed(
                    "This cluster has not caught up, and neither cluster would take records until it has. Wait until 'millrace standby status' shows less than "
                            + Amounts.duration(LAG_MS_MAX) + '.');
        } else if (lacksOffsets(status)) {
            throw CliException.failed(groupsBehind(status).orElseThrow() + " Then run this command again.");
        }
        String advice = showHeldBack(status)
                ? " To apply the delayed changes first, run 'millrace standby create' again with --keep 0s, and afterwards with the former time."
                : "";
        if (!isConfirmed(
                confirmation,
                () -> (isForced
                                ? "This promotes this cluster without its primary."
                                : "This makes the topics of " + status.primaryAddress()
                                        + " read-only, and promotes this cluster.")
                        + advice)) {
            return ExitCode.DONE;
        }
        admin.call(PromoteStandbyCall.TYPE, new PromoteStandbyCall.Request(isForced));
        awaitEnd(admin);
        printResult(
                "This cluster is promoted. "
                        + (isForced
                                ? "Its copies are now ordinary topics, which it keeps. When the old primary returns, run this there:\n  millrace standby create --from THIS-CLUSTER --rewind"
                                        + options(status.selection())
                                : status.primaryAddress() + " is now its standby."),
                "promoted",
                true);
        return ExitCode.DONE;
    }

    /** A standby that has just started needs its coordinator to know what it can lose. */
    private StandbyStatus statusAfterStart(ClusterAdmin admin) {
        return awaitStatus(
                admin,
                START_NANOS,
                status -> status.state().equals(StandbyStatus.STARTING) && status.lagMs() == StandbyStatus.UNKNOWN);
    }

    /** Gives a standby that has just started some seconds, and also groups whose members have just left. */
    private StandbyStatus statusAfterCatchingUp(ClusterAdmin admin) {
        return awaitStatus(
                admin, CATCH_UP_NANOS, status -> (isBehind(status) || lacksOffsets(status)) && !hasStopped(status));
    }

    private static StandbyStatus awaitStatus(ClusterAdmin admin, long waitNanos, Predicate<StandbyStatus> waits) {
        long endNanos = System.nanoTime() + waitNanos;
        StandbyStatus status = status(admin);
        while (waits.test(status) && System.nanoTime() - endNanos < 0) {
            Utils.sleep(POLL_MS);
            status = status(admin);
        }
        return status;
    }

    private static boolean hasStopped(StandbyStatus status) {
        return !status.problem().isEmpty() || !status.stoppedTopics().isEmpty();
    }

    private static boolean isBehind(StandbyStatus status) {
        return !List.of(StandbyStatus.NONE, StandbyStatus.PROMOTING).contains(status.state())
                && (status.lagMs() == StandbyStatus.UNKNOWN || status.lagMs() > LAG_MS_MAX);
    }

    private static boolean lacksOffsets(StandbyStatus status) {
        return !status.state().equals(StandbyStatus.PROMOTING)
                && !status.groupsBehind().isEmpty();
    }

    /** Without them, the former primary would also get all other topics, users and ACLs. */
    private static String options(StandbyStatus.Selection selection) {
        return Stream.concat(
                        selection.included().stream().map(pattern -> " --topic " + UntrustedText.shellWord(pattern)),
                        selection.excluded().stream().map(pattern -> " --exclude " + UntrustedText.shellWord(pattern)))
                .collect(Collectors.joining());
    }

    /** Returns false if there are none. */
    private boolean showHeldBack(StandbyStatus status) {
        List<StandbyStatus.Topic> topics = status.topics().stream()
                .filter(topic -> !topic.heldBack().isEmpty())
                .toList();
        if (!topics.isEmpty()) {
            err().println(
                            "A promotion undoes these changes, which this cluster still delays. The other cluster does not get deleted records back.");
            topics.forEach(topic -> err().println("  " + topic.name() + ": " + Table.printable(topic.heldBack())));
            err().flush();
        }
        return !topics.isEmpty();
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
