package io.millrace.cli.migration;

import io.millrace.api.standby.DescribePrimaryCall.Primary;
import io.millrace.cli.command.CliException;
import io.millrace.cli.output.Table;
import io.millrace.client.AdminResponses;
import io.millrace.metadata.standby.StandbyLink;
import io.millrace.system.Wildcards;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.GroupListing;
import picocli.CommandLine.Option;

/** The option of {@code standby create} that leaves groups out of the link. */
final class OwnGroupsOption {
    private static final int NAMES_MAX = 10;

    @Option(
            names = "--exclude-group",
            paramLabel = "NAME",
            split = ",",
            description =
                    "Do not copy the offsets of these groups. Only they can commit offsets of copied topics in this cluster. * stands for any characters.")
    List<String> given = new ArrayList<>();

    /** Returns empty if the option is omitted, so that the link keeps its patterns. */
    Optional<List<String>> patterns(Primary own) {
        List<String> patterns = given.stream().filter(name -> !name.isEmpty()).toList();
        if (!patterns.isEmpty() && own.standing().isEmpty()) {
            throw CliException.failed(
                    "--exclude-group needs feature level 12. Below it, all groups can commit in a standby. See 'millrace cluster upgrade'.");
        }
        return given.isEmpty() ? Optional.empty() : Optional.of(patterns);
    }

    /** New patterns replace the present ones. A group that only those match would lose its offsets with the next cut. */
    static void requireKept(Admin standby, List<String> present, StandbyLink link) {
        if (present.isEmpty() || link.ownGroups().isEmpty()) {
            return;
        }
        names(standby, Wildcards.selector(present, link.ownGroups().get())).ifPresent(names -> {
            throw CliException.failed("These groups of this cluster would lose their offsets: " + names
                    + ". Repeat their patterns in --exclude-group, or delete them first.");
        });
    }

    /** Returns a sentence if the patterns match groups of the primary, which may be a mistake. */
    static Optional<String> uncopied(Admin primary, StandbyLink link) {
        return link.ownGroups()
                .filter(patterns -> !patterns.isEmpty())
                .flatMap(_ -> names(primary, link::isOwnGroup))
                .map(names ->
                        "The primary has groups that --exclude-group leaves out, so a promotion lacks their offsets: "
                                + names + '.');
    }

    private static Optional<String> names(Admin admin, Predicate<String> isChosen) {
        List<String> names = AdminResponses.await(admin.listGroups().all()).stream()
                .map(GroupListing::groupId)
                .filter(name -> isChosen.test(name) && !name.equals(StandbyLink.SAVED_CUT_GROUP))
                .sorted()
                .toList();
        return names.isEmpty()
                ? Optional.empty()
                : Optional.of(Table.printable(String.join(", ", names.subList(0, Math.min(names.size(), NAMES_MAX))))
                        + (names.size() > NAMES_MAX ? " and " + (names.size() - NAMES_MAX) + " more" : ""));
    }
}
