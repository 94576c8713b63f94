package io.millrace.cli.apply.plan;

import io.millrace.cli.quota.QuotaTarget;
import io.millrace.insight.change.AclText;
import io.millrace.metadata.access.UserGroups;
import io.millrace.metadata.config.keys.BrokerAclKeys;
import io.millrace.metadata.team.TeamLimits;
import io.millrace.security.acl.Principals;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;

/** Plans ACLs, the members of groups of users, quotas and limits. */
record AccessPlanner(PlanDraft draft) {
    void plan() {
        planAcls();
        draft.wanted.userGroups().forEach(this::planMembers);
        draft.surplus(Section.USER_GROUPS, Resources::userGroups).forEach(group -> planMembers(group, Set.of()));
        planQuotas();
    }

    static boolean denies(AclBinding acl) {
        return acl.entry().permissionType() == AclPermissionType.DENY;
    }

    private void planAcls() {
        Set<ResourcePattern> guarded =
                draft.present.acls().stream().map(AclBinding::pattern).collect(Collectors.toSet());
        Set<String> principals = new HashSet<>();
        // Under allow.everyone.if.no.acl.found, the ACL of another user could end the access that the command needs for
        // its own.
        Optional<String> own = draft.cluster.logins().own().map(user -> "User:" + user);
        Comparator<AclBinding> ownFirst =
                Comparator.comparing(acl -> !own.equals(Optional.of(acl.entry().principal())));
        for (AclBinding acl :
                AclText.sorted(draft.wanted.acls()).stream().sorted(ownFirst).toList()) {
            if (!draft.present.acls().contains(acl)) {
                draft.add(
                        Change.Action.CREATE,
                        ResourceId.of(acl),
                        "",
                        removalByAdding(acl, guarded),
                        new ChangeRequest.AddAcl(acl));
            }
            if (principals.add(acl.entry().principal())) {
                Principals.warning(acl.entry().principal(), this::whyInactive)
                        .ifPresent(text -> draft.warn(ResourceId.of(acl), text));
            }
        }
        for (AclBinding acl : AclText.sorted(draft.present.acls())) {
            if (isSurplus(acl)
                    || (!draft.wanted.acls().contains(acl)
                            && ownerAcl(acl).filter(this::isSurplus).isPresent())) {
                draft.add(
                        Change.Action.DELETE,
                        ResourceId.of(acl),
                        "",
                        denies(acl) ? "this denial" : "this access",
                        new ChangeRequest.RemoveAcl(acl));
            }
        }
    }

    private boolean isSurplus(AclBinding acl) {
        return draft.present.acls().contains(acl)
                && !draft.wanted.acls().contains(acl)
                && draft.prunes(Section.ACLS, scope(acl.pattern()));
    }

    /** For an ACL that the role of an owner has for dead letters, returns that for its topics. Both are removed together. */
    private static Optional<AclBinding> ownerAcl(AclBinding acl) {
        ResourcePattern pattern = acl.pattern();
        String name = scope(pattern);
        if (pattern.resourceType() != ResourceType.TOPIC
                || pattern.patternType() != PatternType.PREFIXED
                || acl.entry().operation() != AclOperation.ALL
                || denies(acl)
                || !name.startsWith(TeamLimits.DEAD_LETTERS)) {
            return Optional.empty();
        }
        String prefix = name.substring(TeamLimits.DEAD_LETTERS.length());
        return Optional.of(
                new AclBinding(new ResourcePattern(ResourceType.TOPIC, prefix, PatternType.PREFIXED), acl.entry()));
    }

    private String removalByAdding(AclBinding acl, Set<ResourcePattern> guarded) {
        if (draft.cluster.isOpen()) {
            return "the full access that all users have until the first ACL";
        }
        if (Boolean.parseBoolean(draft.cluster.brokerConfig().get(BrokerAclKeys.ALLOW_IF_NO_ACL_FOUND))
                && !guarded.contains(acl.pattern())) {
            return "the access that allow.everyone.if.no.acl.found gives to all users";
        }
        if (denies(acl)) {
            return "this access";
        }
        return draft.cluster.brokerConfig().isEmpty() && !guarded.contains(acl.pattern())
                ? "the access of all users if the brokers have allow.everyone.if.no.acl.found, which you may not read"
                : "";
    }

    private Optional<String> whyInactive(String group) {
        return Optional.ofNullable(draft.cluster.unsupported().get(Section.USER_GROUPS))
                .or(() -> Optional.of("The group is inactive. Review that with 'millrace acl activate'.")
                        .filter(_ -> draft.cluster.inactiveGroups().contains(group)))
                .map(reason -> "It matches no client. " + reason);
    }

    /** The name that a prefix has to cover. Only the empty prefix covers the cluster, users and tokens. */
    private static String scope(ResourcePattern pattern) {
        return switch (pattern.resourceType()) {
            case TOPIC, GROUP, TRANSACTIONAL_ID -> AclText.subject(pattern).orElse(pattern.name());
            default -> "";
        };
    }

    private void planMembers(String group, Set<String> wanted) {
        var id = new ResourceId(Section.USER_GROUPS, group);
        Set<String> present = draft.present.userGroups().getOrDefault(group, Set.of());
        List<String> joining =
                wanted.stream().filter(user -> !present.contains(user)).sorted().toList();
        boolean isDenied = !joining.isEmpty()
                && Stream.concat(draft.present.acls().stream(), draft.wanted.acls().stream())
                        .anyMatch(acl -> denies(acl)
                                && UserGroups.name(acl.entry().principal()).equals(Optional.of(group)));
        for (String user : joining) {
            draft.add(
                    Change.Action.ALTER,
                    id,
                    "add " + user,
                    isDenied ? "the access that ACLs deny to the group" : "",
                    new ChangeRequest.AddMember(user));
        }
        for (String user : new TreeSet<>(present)) {
            if (!wanted.contains(user)) {
                draft.add(
                        Change.Action.ALTER,
                        id,
                        "remove " + user,
                        "the access of the group from this user",
                        new ChangeRequest.RemoveMember(user));
            }
        }
    }

    private void planQuotas() {
        List<ClientQuotaEntity> entities = Stream.concat(
                        draft.wanted.quotas().keySet().stream(),
                        draft.present.quotas().keySet().stream()
                                .filter(entity ->
                                        draft.prunes(ResourceId.of(entity).section(), scope(entity))))
                .distinct()
                .sorted(Comparator.comparing(QuotaTarget::describe))
                .toList();
        for (ClientQuotaEntity entity : entities) {
            Map<String, Double> present = draft.present.quotas().getOrDefault(entity, Map.of());
            Map<String, Double> wanted = draft.wanted.quotas().getOrDefault(entity, Map.of());
            SettingDiff<Double> diff = SettingDiff.of(present, wanted);
            var request = new ChangeRequest.ConfigureQuota(entity, diff);
            if (!draft.wanted.quotas().containsKey(entity)) {
                draft.add(Change.Action.DELETE, ResourceId.of(entity), diff.text(present), "these limits", request);
            } else if (!diff.isEmpty()) {
                draft.add(
                        present.isEmpty() ? Change.Action.CREATE : Change.Action.ALTER,
                        ResourceId.of(entity),
                        diff.text(present),
                        "",
                        request);
            }
        }
    }

    /** The prefix or the user, or else the client id. Only the empty prefix covers defaults and addresses. */
    private static String scope(ClientQuotaEntity entity) {
        Map<String, String> names = entity.entries();
        String type = Stream.of(TeamLimits.ENTITY_TYPE, ClientQuotaEntity.USER)
                .filter(names::containsKey)
                .findFirst()
                .orElse(ClientQuotaEntity.CLIENT_ID);
        return Objects.requireNonNullElse(names.get(type), "");
    }
}
