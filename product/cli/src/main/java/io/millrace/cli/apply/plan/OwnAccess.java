package io.millrace.cli.apply.plan;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;

/** Refuses a plan after which the login of the command may no longer change access. It could neither finish nor undo that plan. */
final class OwnAccess {
    private final PlanDraft draft;
    private final String user;
    private final Set<String> principals = new HashSet<>();
    private final Set<AclBinding> acls;

    private OwnAccess(PlanDraft draft, String user) {
        this.draft = draft;
        this.user = user;
        this.acls = new HashSet<>(draft.present.acls());
        principals.addAll(List.of("User:" + user, "User:*"));
        draft.present.userGroups().forEach((group, members) -> {
            if (members.contains(user)) {
                principals.add("Group:" + group);
            }
        });
    }

    /** @param changes in the order of their execution */
    static void check(PlanDraft draft, List<Change> changes) {
        draft.cluster
                .logins()
                .own()
                .map(user -> new OwnAccess(draft, user))
                .filter(OwnAccess::mayAlterCluster)
                .ifPresent(access -> access.follow(changes));
    }

    private void follow(List<Change> changes) {
        for (Change change : changes) {
            if (apply(change) && !mayAlterCluster()) {
                draft.problem(
                        change.id(),
                        "This command logs in as " + user
                                + ", who would lose Alter on the cluster, so it could not finish."
                                + " Keep that access in the files, or log in as another user.");
                return;
            }
        }
    }

    /** Returns true if it may have changed the user's access. */
    private boolean apply(Change change) {
        String group = "Group:" + change.id().name();
        return switch (change.request()) {
            case ChangeRequest.AddAcl(AclBinding acl) -> acls.add(acl);
            case ChangeRequest.RemoveAcl(AclBinding acl) -> acls.remove(acl);
            case ChangeRequest.AddMember(String member) -> member.equals(user) && principals.add(group);
            case ChangeRequest.RemoveMember(String member) -> member.equals(user) && principals.remove(group);
            default -> false;
        };
    }

    private boolean mayAlterCluster() {
        return principals.stream().anyMatch(draft.cluster.logins().superUsers()::contains)
                || acls.stream()
                        .anyMatch(acl -> acl.pattern().resourceType() == ResourceType.CLUSTER
                                && Set.of(AclOperation.ALTER, AclOperation.ALL)
                                        .contains(acl.entry().operation())
                                && principals.contains(acl.entry().principal())
                                && !AccessPlanner.denies(acl));
    }
}
