package io.millrace.security.acl;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.access.AccessImage;
import io.millrace.metadata.access.UserGroups;
import io.millrace.protocol.TokenPrincipal;
import io.millrace.protocol.state.HeapSizes;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.jspecify.annotations.Nullable;

/**
 * Decides which principal may do what. The metadata log's thread hands it changed ACLs, groups and super users; any thread asks it.
 * Until it has the ACLs, it denies everything. A {@link TokenPrincipal} has the groups of its token besides those that the cluster stores.
 */
public final class Authorizer {
    private static final int DECISION_BYTES = 250;

    /** Decisions to remember. With more different questions, the memory starts again. */
    private static final int DECISIONS_MAX =
            Math.clamp(Runtime.getRuntime().maxMemory() / 100 / DECISION_BYTES, 1, 50_000);

    private static final String ALL_NAMES = "*";

    private final AccessListener listener;
    private volatile State state = new State(AclIndex.EMPTY, null, true, Settings.NONE);

    /**
     * Settings of a broker.
     *
     * @param superUsers principals that may do everything
     * @param allowIfNoAclFound whether everybody may use a resource without ACLs ({@code allow.everyone.if.no.acl.found})
     * @param areBrokersAnonymous whether the brokers of the cluster connect to each other without authentication, because
     *     they have neither TLS nor agreed on a key yet. Then
     *     everybody at a listener without authentication may act as a broker
     */
    public record Settings(Set<KafkaPrincipal> superUsers, boolean allowIfNoAclFound, boolean areBrokersAnonymous) {
        static final Settings NONE = new Settings(Set.of(), false, false);

        public Settings {
            superUsers = Set.copyOf(superUsers);
        }
    }

    /** Guarded by this object. */
    private boolean isEnforcedByCluster;

    /** Guarded by this object. They take effect with the first ACLs. */
    private Settings configured = Settings.NONE;

    /** Guarded by this object. Null if the cluster cannot have groups. */
    private @Nullable UserGroups groups;

    private volatile boolean hasAcls;

    private volatile CompletableFuture<Void> lastUpdate = CompletableFuture.completedFuture(null);

    private record Question(
            KafkaPrincipal principal, String host, AclOperation operation, ResourceType type, String name) {}

    /**
     * @param enforced whether the cluster has ever had an ACL or a super user. Until then everything is allowed
     * @param decisions earlier decisions with this state
     */
    private record State(
            AclIndex acls,
            GroupIndex groups,
            boolean enforced,
            Settings settings,
            Map<Question, AclDecision> decisions) {
        State(AclIndex acls, @Nullable UserGroups groups, boolean enforced, Settings settings) {
            this(
                    acls,
                    new GroupIndex(groups, acls, settings.superUsers()),
                    enforced || !settings.superUsers().isEmpty(),
                    settings,
                    new ConcurrentHashMap<>());
        }

        /** Why the user may do everything; null if ACLs decide. */
        @Nullable
        AclDecision unrestricted(KafkaPrincipal login) {
            if (!enforced) {
                return AclDecision.NOT_ENFORCED;
            }
            if (settings.superUsers().contains(TokenPrincipal.plain(login))) {
                return AclDecision.SUPER_USER;
            }
            String group = groups.superGroup(login);
            return group == null ? null : AclDecision.superGroup(group);
        }

        AclDecision decide(Question question, List<KafkaPrincipal> memberships) {
            if (settings.areBrokersAnonymous()
                    && question.operation == AclOperation.CLUSTER_ACTION
                    && question.principal.equals(KafkaPrincipal.ANONYMOUS)) {
                return AclDecision.ANONYMOUS_BROKER;
            }
            AclDecision decision = acls.decide(
                    question.principal, memberships, question.host, question.operation, question.type, question.name);
            if (decision != null) {
                return decision;
            }
            return settings.allowIfNoAclFound()
                            && AclIndex.requiredPrefix(question.operation, question.type, question.name)
                                    .isEmpty()
                            && !acls.hasAclFor(question.type, question.name)
                    ? AclDecision.NO_ACL_FOR_RESOURCE
                    : AclDecision.NOT_GRANTED;
        }
    }

    public Authorizer() {
        this(AccessListener.NONE);
    }

    public Authorizer(AccessListener listener) {
        this.listener = listener;
    }

    /** Returns the authorizer of a cluster that has never had an ACL. */
    public static Authorizer notEnforced() {
        var authorizer = new Authorizer();
        authorizer.update(Set.of(), false);
        return authorizer;
    }

    AccessListener listener() {
        return listener;
    }

    /** Runs an update on another thread, since many ACLs take long to index. */
    public void updateLater(Runnable update, Executor executor) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        executor.execute(() -> {
            try {
                update.run();
            } finally {
                done.complete(null);
            }
        });
        lastUpdate = done;
    }

    /** Holds back the response to a change until the change is in force here, so that the client's next request sees it. */
    public <T> CompletableFuture<T> afterUpdates(T response) {
        return lastUpdate.thenApply(_ -> response);
    }

    /** Uses the ACLs and the groups of this image from now on. */
    public void update(ClusterImage image) {
        AccessImage access = image.access();
        update(access.acls(), access.groups(), access.enforced());
    }

    /** Uses these ACLs from now on. Those for groups match nobody. */
    public void update(Collection<AclBinding> acls, boolean enforced) {
        update(acls, null, enforced);
    }

    /** @param stored null if the cluster cannot have groups */
    public synchronized void update(Collection<AclBinding> acls, @Nullable UserGroups stored, boolean enforced) {
        isEnforcedByCluster = enforced;
        groups = stored;
        state = new State(new AclIndex(acls), stored, enforced, configured);
        hasAcls = true;
    }

    /** Uses these settings from now on. */
    public synchronized void configure(Settings settings) {
        configured = settings;
        if (hasAcls && !settings.equals(state.settings)) {
            state = new State(state.acls, groups, isEnforcedByCluster, settings);
        }
    }

    /** False until the first {@link #update}. */
    public boolean hasAcls() {
        return hasAcls;
    }

    /** Whether ACLs restrict clients. */
    public boolean isEnforced() {
        return state.enforced;
    }

    /** Whether the principal may do everything, whatever the ACLs. */
    public boolean isUnrestricted(KafkaPrincipal principal) {
        return state.unrestricted(principal) != null;
    }

    public AclDecision decide(
            KafkaPrincipal principal, String host, AclOperation operation, ResourceType type, String name) {
        State now = state;
        AclDecision unrestricted = now.unrestricted(principal);
        if (unrestricted != null) {
            return unrestricted;
        }
        Question question = new Question(TokenPrincipal.plain(principal), host, operation, type, name);
        List<KafkaPrincipal> memberships = now.groups.inAcls(principal);
        if (!memberships.isEmpty()) {
            return now.decide(
                    question, memberships); // not remembered: the next token of the user can have other groups
        }
        AclDecision known = now.decisions.get(question);
        if (known != null) {
            return known;
        }
        AclDecision decision = now.decide(question, memberships);
        if (name.length() > HeapSizes.KEPT_NAME_CHARS_MAX) {
            return decision;
        }
        if (now.decisions.size() >= DECISIONS_MAX) {
            now.decisions.clear();
        }
        now.decisions.put(question, decision);
        return decision;
    }

    /** Whether the principal may do the operation on some resource of the type, whichever that is. */
    public boolean allowsAny(KafkaPrincipal principal, String host, AclOperation operation, ResourceType type) {
        State now = state;
        return now.unrestricted(principal) != null
                || (now.settings.allowIfNoAclFound() && !now.acls.hasAclFor(type, ALL_NAMES))
                || now.acls.allowsAny(
                        TokenPrincipal.plain(principal), now.groups.inAcls(principal), host, operation, type);
    }
}
