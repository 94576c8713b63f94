package io.millrace.cli.migration;

import io.millrace.api.restore.TakeCutCall;
import io.millrace.api.standby.DescribePrimaryCall;
import io.millrace.api.standby.DescribePrimaryCall.Primary;
import io.millrace.api.standby.StandbyStatus;
import io.millrace.cli.command.CliException;
import io.millrace.cli.output.Table;
import io.millrace.client.AdminResponses;
import io.millrace.client.ClusterAdmin;
import io.millrace.metadata.standby.StandbyLink;
import io.millrace.system.Amounts;
import io.millrace.system.Wildcards;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.GroupListing;

/**
 * Checks what a new link would do to the groups and topics that belong to a standby itself.
 *
 * @param own describes the standby
 * @param before its status with the present link
 */
record OwnNames(ClusterAdmin standby, Primary own, StandbyStatus before, StandbyLink link) {
    private static final int NAMES_MAX = 10;

    /** Refuses a link with which a group of the standby's readers would lose its offsets. */
    void requireGroupsKept(Admin primary) {
        mayLoseOffsets(primary)
                .flatMap(isReader -> names(groupsInCopies().filter(isReader).filter(name -> !link.isOwnGroup(name))))
                .ifPresent(names -> {
                    throw CliException.failed("These groups of this cluster would lose their offsets: " + names
                            + ". Name them in --exclude-group, together with its earlier patterns, or delete them first with"
                            + " 'millrace group delete GROUP'.");
                });
    }

    /** New patterns replace the present ones. With a link from level 11, each group that the primary lacks may have readers here. */
    private Optional<Predicate<String>> mayLoseOffsets(Admin primary) {
        if (before.state().equals(StandbyStatus.NONE)
                || own.standing().isEmpty()
                || (link.rewinds() && isFromLevel11())) {
            return Optional.empty();
        }
        if (isFromLevel11()) {
            Set<String> ofPrimary = groups(primary).collect(Collectors.toSet());
            return Optional.of(name -> !ofPrimary.contains(name));
        }
        List<String> present = before.selection().excludedGroups().orElse(List.of());
        return link.ownGroups()
                .filter(next -> !next.containsAll(present))
                .map(_ -> Wildcards.selector(present, List.of()));
    }

    private boolean isFromLevel11() {
        return before.selection().excludedGroups().isEmpty();
    }

    private Stream<String> groupsInCopies() {
        List<String> ids = before.topics().stream()
                .flatMap(topic -> Stream.ofNullable(own.topics().get(topic.name())))
                .map(DescribePrimaryCall.Source::id)
                .toList();
        return standby.call(TakeCutCall.TYPE, new TakeCutCall.Request(ids, true)).groups().stream()
                .map(TakeCutCall.Group::name);
    }

    /** Returns a sentence if the patterns match groups of the primary, which may be a mistake. */
    static Optional<String> uncopiedGroups(Admin primary, StandbyLink link) {
        return link.ownGroups()
                .filter(patterns -> !patterns.isEmpty())
                .flatMap(_ -> names(groups(primary).filter(link::isOwnGroup)))
                .map(names ->
                        "The primary has groups that --exclude-group leaves out, so a promotion lacks their offsets: "
                                + names + '.');
    }

    /** Returns sentences about the topics that take records in the standby, although the operator may not expect that. */
    static List<String> writableTopics(LinkEffects effects) {
        Optional<String> inPatterns = names(effects.ownTopicsInPatterns())
                .map(
                        names -> "These topics belong to this cluster, but the link does not leave them out: " + names
                                + ". If the primary gets a topic of such a name, it cannot be copied. Name them in --exclude, together with its earlier patterns.");
        Optional<String> released = names(effects.released())
                .map(names ->
                        "These topics take records in this cluster again, because the patterns leave them out and the primary has no copy of them: "
                                + names + '.');
        return Stream.concat(inPatterns.stream(), released.stream()).toList();
    }

    private static Stream<String> groups(Admin admin) {
        return AdminResponses.await(admin.listGroups().all()).stream().map(GroupListing::groupId);
    }

    /** Returns the first few names in alphabetical order, or empty if there are none. */
    static Optional<String> names(Stream<String> all) {
        List<String> names = all.filter(name -> !name.equals(StandbyLink.SAVED_CUT_GROUP))
                .sorted()
                .toList();
        return names.isEmpty() ? Optional.empty() : Optional.of(Table.printable(Amounts.firstOf(names, NAMES_MAX)));
    }
}
