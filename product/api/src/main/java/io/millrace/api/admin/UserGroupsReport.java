package io.millrace.api.admin;

import io.millrace.protocol.operation.OperationClient;
import io.millrace.protocol.operation.OperationType;
import io.millrace.protocol.operation.OperationType.Empty;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * The groups of users in a cluster.
 *
 * @param isSupported false for Apache Kafka, which has no groups. All groups in its ACLs then count as inactive
 * @param readsTokens whether a listener of the broker that answered takes groups from tokens
 * @param byUser the groups that the cluster stores
 * @param inactive groups that match nobody, because their ACLs were stored before they could
 * @param superGroups groups in {@code super.users}
 */
public record UserGroupsReport(
        boolean isSupported,
        boolean readsTokens,
        Map<String, List<String>> byUser,
        List<String> inactive,
        List<String> superGroups) {
    public static final OperationType<Empty, UserGroupsReport> TYPE =
            OperationType.json("DescribeUserGroups", Empty.class, UserGroupsReport.class);
    public static final OperationType<Change, Empty> ALTER =
            OperationType.json("AlterUserGroups", Change.class, Empty.class);

    /** The fields are those of the metadata command {@code AlterUserGroups}. */
    public record Change(
            Map<String, List<String>> add,
            Map<String, List<String>> remove,
            List<String> activate,
            List<String> deactivate) {
        public static Change ofUser(String user, List<String> add, List<String> remove) {
            return new Change(Map.of(user, add), Map.of(user, remove), List.of(), List.of());
        }
    }

    /** Also works with Apache Kafka. */
    public static UserGroupsReport of(OperationClient operations) {
        return operations
                .find(TYPE, new Empty())
                .orElse(new UserGroupsReport(false, false, Map.of(), List.of(), List.of()));
    }

    public List<String> groupsOf(String user) {
        return byUser.getOrDefault(user, List.of());
    }

    /** Returns the function that explains why a group matches nobody, with the next step. Its result is empty if the group can match. */
    public Function<String, Optional<String>> warnings() {
        Set<String> withMembers = byUser.values().stream().flatMap(List::stream).collect(Collectors.toSet());
        Set<String> waiting = Set.copyOf(inactive);
        return group -> {
            String start = "Group:" + group + " matches no client";
            if (!isSupported) {
                return Optional.of(
                        start + ": the cluster has no groups of users. It is Apache Kafka, or an older Millrace.");
            }
            if (waiting.contains(group)) {
                return Optional.of(
                        start
                                + ", because ACLs or super.users named it before groups could match. Review that with 'millrace acl activate'.");
            }
            return readsTokens || withMembers.contains(group) || (group.equals("*") && !withMembers.isEmpty())
                    ? Optional.empty()
                    : Optional.of(
                            start
                                    + " yet. Add members with 'millrace user groups', or set sasl.oauthbearer.groups.claim.name.");
        };
    }
}
