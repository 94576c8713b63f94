package io.millrace.cli.migration;

import io.millrace.api.standby.StandbyStatus;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.output.JsonText;
import io.millrace.cli.output.Table;
import io.millrace.client.ClusterAdmin;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;

/** {@code millrace standby status}. */
@Command(
        name = "status",
        header = "Show the state and lag of each copied topic, and what a failover would lose.",
        description = "The exit code is 1 if the link or a topic has stopped, or if both clusters take records.",
        footer = """
        Example:
          millrace standby status\
        """)
final class StandbyStatusCommand extends StandbySubcommand {
    @Override
    int run(ClusterAdmin admin, Map<String, Object> properties) {
        StandbyStatus status = status(admin);
        printTextOrJson(
                status.state().equals(StandbyStatus.NONE) ? textOfPrimary(status.peer()) : text(status),
                JsonText.object(
                        "state", status.state(),
                        "primaryId", orNull(status.primaryId()),
                        "primaryAddress", orNull(status.primaryAddress()),
                        "lag", orNull(status.lag()),
                        "lagMs", orNull(status.lagMs()),
                        "atRisk", orNull(status.atRisk()),
                        "problem", orNull(status.problem()),
                        "groupsBehind", status.groupsBehind(),
                        "schemaProblem", orNull(status.schemaProblem()),
                        "refusals", reasons(status.refusals()),
                        "formerPrimary", orNull(status.peer().state()),
                        "topics",
                                status.topics().stream()
                                        .map(StandbyStatusCommand::fields)
                                        .toList()));
        boolean hasFailed = !status.problem().isEmpty()
                || !status.stoppedTopics().isEmpty()
                || status.peer().state().equals(StandbyStatus.Peer.PRIMARY);
        return hasFailed ? ExitCode.FAILED : ExitCode.DONE;
    }

    private static String textOfPrimary(StandbyStatus.Peer peer) {
        return "This cluster is no standby.\n"
                + (peer.state().equals(StandbyStatus.Peer.NONE) ? "" : describe(peer) + '\n');
    }

    private static String text(StandbyStatus status) {
        var table = new Table("TOPIC", "STATE", "LAG", "AT RISK");
        status.topics()
                .forEach(topic -> table.row(topic.name(), topic.state(), orNull(topic.lag()), orNull(topic.atRisk())));
        Stream<String> problems = Stream.concat(
                Stream.of(status.problem(), status.schemaProblem()).filter(problem -> !problem.isEmpty()),
                status.topics().stream().flatMap(topic -> remarks(topic).map(remark -> topic.name() + ": " + remark)));
        return "Standby of " + status.primaryAddress() + ": " + status.state() + '\n'
                + (status.topics().isEmpty() ? "" : table.text())
                + problems.map(problem -> Table.printable(problem) + '\n').collect(Collectors.joining())
                + groupsBehind(status).map(text -> text + '\n').orElse("")
                + ownGroups(status.selection().excludedGroups().orElse(List.of()))
                        .map(text -> text + '\n')
                        .orElse("")
                + possibleLoss(status) + '\n';
    }

    /** The problem of a deleted topic already names the delay. */
    private static Stream<String> remarks(StandbyStatus.Topic topic) {
        boolean isDelayed = !topic.heldBack().isEmpty() && topic.state().equals(StandbyStatus.FOLLOWING);
        return Stream.of(topic.problem(), isDelayed ? topic.heldBack() + " The copy follows after its delay." : "")
                .filter(remark -> !remark.isEmpty());
    }

    private static Map<String, @Nullable Object> fields(StandbyStatus.Topic topic) {
        return JsonText.object(
                "name",
                topic.name(),
                "state",
                topic.state(),
                "lag",
                orNull(topic.lag()),
                "atRisk",
                orNull(topic.atRisk()),
                "problem",
                orNull(topic.problem()),
                "heldBack",
                orNull(topic.heldBack()));
    }

    private static @Nullable String orNull(String text) {
        return text.isEmpty() ? null : text;
    }
}
