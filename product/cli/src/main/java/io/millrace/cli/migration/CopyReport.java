package io.millrace.cli.migration;

import io.millrace.api.standby.StandbyStatus;
import io.millrace.cli.output.Table;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Tells the operator where the copies differ from what a new link asks for.
 *
 * @param compared the status after the brokers have compared the topics
 */
record CopyReport(StandbyStatus compared, Predicate<String> selection) {
    List<String> stoppedNames() {
        return compared.stoppedTopics().stream().map(StandbyStatus.Topic::name).toList();
    }

    /** Returns lines that each begin with a line break, or nothing if there is no difference. */
    String text() {
        List<StandbyStatus.Topic> copies = compared.topics().stream()
                .filter(topic -> topic.state().equals(StandbyStatus.FOLLOWING))
                .toList();
        return OwnNames.names(copies.stream().map(StandbyStatus.Topic::name).filter(selection.negate()))
                        .map(
                                names ->
                                        "\nIt also copies these topics, which take dead letters or were in the link before: "
                                                + names
                                                + ". To end such a copy, delete it here. A dead-letter topic is then copied again, unless --exclude names it.")
                        .orElse("")
                + problems(
                        "These copies lack records:",
                        copies.stream()
                                .filter(topic -> !topic.problem().isEmpty())
                                .toList())
                + problems("These topics are not copied:", compared.stoppedTopics());
    }

    private static String problems(String heading, List<StandbyStatus.Topic> topics) {
        return topics.isEmpty()
                ? ""
                : topics.stream()
                        .map(topic -> "\n  " + Table.printable(topic.name() + ": " + topic.problem()))
                        .collect(Collectors.joining("", '\n' + heading, ""));
    }
}
