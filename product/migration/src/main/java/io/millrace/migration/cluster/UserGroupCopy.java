package io.millrace.migration.cluster;

import io.millrace.api.admin.UserGroupsReport;
import io.millrace.api.admin.UserGroupsReport.Change;
import io.millrace.client.Pieces;
import io.millrace.metadata.access.UserGroups;
import io.millrace.protocol.operation.OperationClient;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.PolicyViolationException;

/**
 * Copies the groups of users, before the ACLs. A group that matches nobody in the source stays inactive in the target. A user leaves a group
 * only if the copy has seen it leave in the source.
 */
record UserGroupCopy(OperationClient target, TransferWarnings warnings) {
    private static final String PROBLEM = "Cannot copy the groups of users";

    /**
     * Returns false if the target has refused. The ACLs then must not be copied: without their groups they could allow what the source denies.
     *
     * @param copied the source at the previous copy
     * @param present the target
     */
    boolean tryCopy(ClusterPolicies source, ClusterPolicies copied, ClusterPolicies present) {
        warnings.resolve(PROBLEM);
        try {
            copy(source, copied, present);
            return true;
        } catch (AuthorizationException | InvalidRequestException | PolicyViolationException e) {
            warnings.addOmission(PROBLEM, PROBLEM + ", so the ACLs are not copied either: " + e.getMessage());
            return false;
        }
    }

    private void copy(ClusterPolicies source, ClusterPolicies copied, ClusterPolicies present) {
        Set<String> named = UserGroups.namedIn(source.acls());
        if (named.isEmpty()
                && source.userGroups().byUser().isEmpty()
                && copied.userGroups().byUser().isEmpty()) {
            return;
        }
        copyStates(named, source.userGroups(), copied.userGroups(), present);
        for (var users : missing(source.userGroups(), present.userGroups())) {
            send(new Change(users, Map.of(), List.of(), List.of()));
        }
        for (var users : missing(copied.userGroups(), source.userGroups())) {
            send(new Change(Map.of(), users, List.of(), List.of()));
        }
    }

    private void copyStates(Set<String> named, UserGroups source, UserGroups copied, ClusterPolicies present) {
        Set<String> inUse = new HashSet<>(UserGroups.namedIn(present.acls()));
        inUse.addAll(UserGroupsReport.of(target).superGroups());
        inUse.removeAll(present.userGroups().inactive());
        Set<String> unmatched = new TreeSet<>(named);
        unmatched.retainAll(source.inactive());
        List<String> waiting =
                unmatched.stream().filter(group -> !inUse.contains(group)).toList();
        for (List<String> piece : Pieces.of(waiting, String::length)) {
            send(new Change(Map.of(), Map.of(), List.of(), piece));
        }
        List<String> activated = named.stream()
                .filter(group ->
                        copied.inactive().contains(group) && !source.inactive().contains(group))
                .toList();
        for (List<String> piece : Pieces.of(activated, String::length)) {
            send(new Change(Map.of(), Map.of(), piece, List.of()));
        }
        warn(
                "The ACLs for these groups match no client until 'millrace acl activate GROUP'",
                named.stream()
                        .filter(group -> !inUse.contains(group) && !activated.contains(group))
                        .filter(group -> unmatched.contains(group)
                                || present.userGroups().inactive().contains(group)));
        warn(
                "The target uses these groups already, so the copied ACLs for them match at once. Review them with 'millrace acl list'",
                unmatched.stream().filter(inUse::contains));
    }

    private void warn(String text, Stream<String> groups) {
        String names = groups.sorted().collect(Collectors.joining(", "));
        if (!names.isEmpty()) {
            warnings.add(text + ": " + names + '.');
        }
    }

    /** The memberships that the first has and the second lacks, in pieces for one request each. */
    private static List<Map<String, List<String>>> missing(UserGroups first, UserGroups second) {
        List<Map.Entry<String, List<String>>> users = first.byUser().entrySet().stream()
                .map(user ->
                        Map.entry(user.getKey(), List.copyOf(user.getValue().minusAll(second.ofUser(user.getKey())))))
                .filter(user -> !user.getValue().isEmpty())
                .toList();
        return Pieces.of(users, user -> user.toString().length()).stream()
                .map(piece -> piece.stream().collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue)))
                .toList();
    }

    private void send(Change change) {
        target.call(UserGroupsReport.ALTER, change);
    }
}
