package io.millrace.cli.apply.plan;

import io.millrace.metadata.config.keys.BrokerAclKeys;
import io.millrace.security.acl.AclDecision;
import io.millrace.security.acl.AclIndex;
import io.millrace.security.acl.Principals;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourcePatternFilter;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.auth.KafkaPrincipal;

/** Refuses a plan after which the login of the command may no longer change access, or make the later deletions. It could not finish. */
final class OwnAccess {
    private final PlanDraft draft;
    private final String user;
    private final Set<String> principals = new HashSet<>();
    private final Set<AclBinding> acls;

    /** The value of allow.everyone.if.no.acl.found. */
    private final boolean allowsWithoutAcl;

    private OwnAccess(PlanDraft draft, String user, boolean allowsWithoutAcl) {
        this.allowsWithoutAcl = allowsWithoutAcl;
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
        Optional<String> user = draft.cluster.logins().own();
        if (user.isEmpty()) {
            return;
        }
        // A user who may not read the setting has to keep the access with either value.
        String setting = draft.cluster.brokerConfig().get(BrokerAclKeys.ALLOW_IF_NO_ACL_FOUND);
        for (boolean value : setting == null ? List.of(false, true) : List.of(Boolean.parseBoolean(setting))) {
            if (!new OwnAccess(draft, user.get(), value).follow(changes, new OwnAccess(draft, user.get(), value))) {
                return;
            }
        }
    }

    /** Returns false if it has reported a problem. */
    private boolean follow(List<Change> changes, OwnAccess atStart) {
        for (Change change : changes) {
            boolean changesAccess = apply(change);
            Optional<String> lost = Optional.empty();
            if (changesAccess && losesOnCluster(AclOperation.ALTER, atStart)) {
                lost = Optional.of("Alter on the cluster");
            } else if (changesAccess && losesOnCluster(AclOperation.DESCRIBE, atStart)) {
                lost = Optional.of("Describe on the cluster");
            } else if (change.request() instanceof ChangeRequest.DeleteTopic
                    && atStart.mayDelete(change)
                    && !mayDelete(change)) {
                lost = Optional.of("the permission to delete this topic");
            }
            if (lost.isPresent()) {
                draft.problem(
                        change.id(),
                        "This command logs in as " + user + ", who would lose " + lost.get()
                                + ", so it could not finish."
                                + " Keep that access in the files, or log in as another user. If the files keep it, add this change in a second run.");
                return false;
            }
        }
        return true;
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

    private boolean losesOnCluster(AclOperation operation, OwnAccess atStart) {
        return !allows(operation, ResourceType.CLUSTER, Resource.CLUSTER_NAME)
                && atStart.allows(operation, ResourceType.CLUSTER, Resource.CLUSTER_NAME);
    }

    private boolean mayDelete(Change topic) {
        return allows(AclOperation.DELETE, ResourceType.TOPIC, topic.id().name())
                || allows(AclOperation.DELETE, ResourceType.CLUSTER, Resource.CLUSTER_NAME);
    }

    private boolean allows(AclOperation operation, ResourceType type, String name) {
        if (principals.stream().anyMatch(draft.cluster.logins().superUsers()::contains)) {
            return true;
        }
        var resource = new ResourcePatternFilter(type, name, PatternType.MATCH);
        List<AclBinding> matching =
                acls.stream().filter(acl -> resource.matches(acl.pattern())).toList();
        if (matching.isEmpty()) {
            return allowsWithoutAcl;
        }
        AclDecision decision = new AclIndex(matching)
                .decide(
                        new KafkaPrincipal(KafkaPrincipal.USER_TYPE, user),
                        principals.stream().map(Principals::parse).toList(),
                        draft.cluster.logins().host(),
                        operation,
                        type,
                        name);
        return decision != null && decision.allowed();
    }
}
