package io.millrace.cli.migration;

import io.millrace.api.standby.DescribePrimaryCall;
import io.millrace.api.standby.ProbeClusterCall;
import io.millrace.api.standby.PromoteStandbyCall;
import io.millrace.api.standby.PromoteStandbyCall.Request;
import io.millrace.api.standby.StandbyStatus;
import io.millrace.api.standby.StandbyStatus.Peer;
import io.millrace.api.standby.StandbyStatus.Refusal;
import io.millrace.cli.command.CliException;
import io.millrace.cli.command.Confirmation;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.output.JsonText;
import io.millrace.cli.output.Table;
import io.millrace.client.ClusterAdmin;
import io.millrace.protocol.operation.OperationType;
import io.millrace.system.UntrustedText;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code millrace standby promote}. The brokers decide whether a promotion may begin, and carry it out. */
@Command(name = "promote", header = "Make this standby the primary.", description = """
        The primary stops taking records for the copied topics, this cluster copies the rest, and the two exchange their roles.
        No acknowledged record is lost. The command succeeds when the former primary follows. The brokers go on if it is interrupted.
        Run it again to wait for them.

        --dry-run is a drill: it makes all checks, shows what a forced promotion can lose, and exits with 1 if the promotion would be refused.\
        """, footer = """
        Examples:
          millrace standby promote --dry-run
          millrace standby promote
          millrace standby promote --force\
        """)
final class StandbyPromoteCommand extends StandbySubcommand {
    @Option(
            names = "--force",
            description = "Do not wait for the primary, which is lost. Its latest records are lost too.")
    boolean isForced;

    @Option(
            names = Refusal.PARTIAL_OPTION,
            description = "With --force: go on although a topic lacks its part of some transactions.")
    boolean allowsPartialTransactions;

    @Option(
            names = "--detach",
            description =
                    "With --force: end the pair, so that both clusters take records. Also for a cluster that is no standby.")
    boolean detaches;

    @Mixin
    Confirmation confirmation = new Confirmation();

    @Override
    int run(ClusterAdmin admin, Map<String, Object> properties) {
        if (!isForced && (allowsPartialTransactions || detaches)) {
            throw CliException.usage((detaches ? "--detach" : Refusal.PARTIAL_OPTION) + " needs --force.");
        }
        var request = new Request(isForced, allowsPartialTransactions, detaches);
        var watch = new StandbyWatch(() -> status(admin), this::printStatus);
        StandbyStatus status = watch.awaitReady(request);
        if (status.state().equals(StandbyStatus.NONE)) {
            return detaches ? detach(admin, status.peer(), request) : alreadyPrimary(watch, status.peer());
        }
        Map<String, String> login = isForced ? LinkProof.newOwnLogin(admin, properties, this::warn) : Map.of();
        List<String> refusals = refusals(admin, status, request);
        String change = change(status, showHeldBack(status));
        if (confirmation.isDryRun()) {
            return drill(admin, status, refusals, change);
        }
        if (isForced) {
            showLoss(status);
        }
        if (!refusals.isEmpty()) {
            throw CliException.failed(String.join("\n", refusals));
        }
        confirmation.ask(() -> change);
        admin.call(PromoteStandbyCall.TYPE, new Request(isForced, allowsPartialTransactions, detaches, login));
        watch.awaitEnd();
        printResult("This cluster is promoted. " + finish(admin, watch, status), "promoted", true);
        return ExitCode.DONE;
    }

    private List<String> refusals(ClusterAdmin admin, StandbyStatus status, Request request) {
        List<String> reasons = new ArrayList<>(reasons(status.refusals(request)));
        if (!isForced && PairedClients.describe(admin).isEmpty()) {
            reasons.add(
                    "Brokers of version 1.2 cannot check a planned switch. Upgrade this cluster first, or use the command of that version.");
        } else if (!isForced
                && List.of(StandbyStatus.STARTING, StandbyStatus.FOLLOWING).contains(status.state())) {
            String problem = admin.call(ProbeClusterCall.WAY_BACK, new OperationType.Empty())
                    .problem();
            if (!problem.isEmpty()) {
                reasons.add(
                        "The primary could not follow this cluster after a switch. " + Table.printable(problem)
                                + " Correct that. If an address or a login has changed, run 'millrace standby create --from HOST:PORT' again.");
            }
        }
        return reasons;
    }

    private String change(StandbyStatus status, boolean hasDelayedChanges) {
        String advice = hasDelayedChanges
                ? " To apply the delayed changes first, run 'millrace standby create --from HOST:PORT' again with --keep 0s, and afterwards with the former time."
                : "";
        return (isForced
                        ? "This promotes this cluster without its primary."
                        : "This makes the topics of " + status.primaryAddress()
                                + " read-only, and promotes this cluster.")
                + advice;
    }

    private int drill(ClusterAdmin admin, StandbyStatus status, List<String> refusals, String change) {
        // The status needs fewer permissions than a promotion. This call needs the same ones.
        admin.call(DescribePrimaryCall.TYPE, new DescribePrimaryCall.Request(false, "", false));
        String kind = isForced ? "A forced promotion" : "A planned switch";
        List<String> lines = new ArrayList<>();
        lines.add(refusals.isEmpty() ? kind + " passes all checks. " + change : kind + " would be refused:");
        refusals.forEach(reason -> lines.add("  " + reason));
        lines.add(possibleLoss(status));
        lines.addAll(harms(status));
        lines.add("Nothing was changed.");
        printTextOrJson(
                String.join("\n", lines) + '\n',
                JsonText.object(
                        "dryRun",
                        true,
                        "change",
                        change,
                        "refusals",
                        refusals,
                        "atRisk",
                        orNull(status.atRisk()),
                        "lagMs",
                        orNull(status.lagMs())));
        return refusals.isEmpty() ? ExitCode.DONE : ExitCode.FAILED;
    }

    private void showLoss(StandbyStatus status) {
        err().println(possibleLoss(status)
                + (detaches ? "" : " Keep clients away from the old primary: it takes records until it is told."));
        harms(status).forEach(err()::println);
        err().flush();
    }

    /** Returns what else a forced promotion would leave behind. */
    private static List<String> harms(StandbyStatus status) {
        Stream<String> ofTopics = status.topics().stream()
                .filter(topic -> !topic.problem().isEmpty() && !topic.state().equals(StandbyStatus.DELETED))
                .map(topic -> Table.printable(topic.name() + ": " + topic.problem()));
        Stream<String> ofLogins = Stream.of(status.problem())
                .filter(_ -> status.hasRefusedLogin())
                .map(
                        problem -> Table.printable(problem)
                                + " Without its logins, the link cannot make the old primary read-only after a forced promotion.");
        return Stream.of(
                        ofLogins,
                        ofTopics,
                        groupsBehind(status).stream(),
                        ownGroups(status.selection().excludedGroups().orElse(List.of())).stream())
                .flatMap(texts -> texts)
                .toList();
    }

    /** Returns sentences about the other cluster. */
    private String finish(ClusterAdmin admin, StandbyWatch watch, StandbyStatus before) {
        if (detaches) {
            PairedClients.forgetOther(admin);
            return "It has left the pair, and " + before.primaryAddress() + " goes on as it is.";
        }
        if (isForced) {
            return "Its copies are now ordinary topics, which it keeps. If the promotion has removed records of incomplete transactions, 'millrace topic unknown' lists them."
                    + (before.problem().equals(StandbyStatus.LOST_HISTORY)
                            ? " The old primary has older disks, so start it with empty data directories, and run this there:\n  millrace standby create --from THIS-CLUSTER"
                            : " When the old primary returns, run this there:\n  millrace standby create --from THIS-CLUSTER --rewind")
                    + options(before.selection());
        }
        return before.primaryAddress()
                + (watch.awaitFollower(followLimit())
                        ? " is now its standby."
                        : " becomes its standby. Below feature level 12, only 'millrace standby status' there shows whether it follows.");
    }

    /** The command may be repeating a switch that was interrupted, or whose former primary did not follow. */
    private int alreadyPrimary(StandbyWatch watch, Peer peer) {
        if (confirmation.isDryRun()) {
            throw CliException.failed("This cluster is no standby. Run the drill against the standby.");
        }
        if (!isForced && !peer.state().equals(Peer.NONE)) {
            watch.awaitFollower(followLimit());
        }
        printResult("This cluster is no standby, so its topics take records.", "promoted", false);
        return ExitCode.DONE;
    }

    private int detach(ClusterAdmin admin, Peer peer, Request request) {
        if (isConfirmed(
                confirmation,
                () ->
                        "This cluster stops watching its former primary, and its new client files trust no other cluster.")) {
            if (!peer.state().equals(Peer.NONE)) {
                admin.call(PromoteStandbyCall.TYPE, request);
            }
            PairedClients.forgetOther(admin);
            printResult("This cluster has left the pair.", "promoted", false);
        }
        return ExitCode.DONE;
    }

    /** Without them, the former primary would also get all other topics, users and ACLs. */
    private static String options(StandbyStatus.Selection selection) {
        return options("--topic", selection.included())
                + options("--exclude", selection.excluded())
                + options("--exclude-group", selection.excludedGroups().orElse(List.of()));
    }

    private static String options(String name, List<String> patterns) {
        return patterns.stream()
                .map(pattern -> ' ' + name + ' ' + UntrustedText.shellWord(pattern))
                .collect(Collectors.joining());
    }

    /** Returns false if there are none. */
    private boolean showHeldBack(StandbyStatus status) {
        List<StandbyStatus.Topic> topics = status.topics().stream()
                .filter(topic -> !topic.heldBack().isEmpty())
                .toList();
        if (!topics.isEmpty()) {
            err().println(
                            "A promotion undoes these changes, which this cluster still delays. The other cluster does not get deleted records back."
                                    + " A retention that is kept becomes the topic's own setting, also if it was a default: 'millrace config reset KEY --topic TOPIC' removes it."
                                    + " Groups and queues keep the primary's offsets, also if those have passed deleted records: to read such records, use 'millrace group reset GROUP --from START'.");
            topics.forEach(topic -> err().println("  " + topic.name() + ": " + Table.printable(topic.heldBack())));
            err().flush();
        }
        return !topics.isEmpty();
    }
}
