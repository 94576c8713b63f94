package io.millrace.security.acl;

import io.millrace.protocol.state.HeapSizes;
import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.auth.KafkaPrincipal;

/**
 * Decides which principal may do what. The metadata log's thread hands it changed ACLs and super users; any thread asks it.
 * Until it has the ACLs, it denies everything.
 */
public final class Authorizer {
    private static final int DECISION_BYTES = 250;

    /** Decisions to remember. With more different questions, the memory starts again. */
    private static final int DECISIONS_MAX =
            Math.clamp(Runtime.getRuntime().maxMemory() / 100 / DECISION_BYTES, 1, 50_000);

    private static final String ALL_NAMES = "*";

    private final AccessListener listener;
    private volatile State state = new State(AclIndex.EMPTY, true, Settings.NONE);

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

    private volatile boolean hasAcls;

    private record Question(
            KafkaPrincipal principal, String host, AclOperation operation, ResourceType type, String name) {}

    /**
     * @param enforced whether the cluster has ever had an ACL or a super user. Until then everything is allowed
     * @param decisions earlier decisions with this state
     */
    private record State(AclIndex acls, boolean enforced, Settings settings, Map<Question, AclDecision> decisions) {
        State(AclIndex acls, boolean enforced, Settings settings) {
            this(acls, enforced || !settings.superUsers().isEmpty(), settings, new ConcurrentHashMap<>());
        }

        boolean isUnrestricted(KafkaPrincipal principal) {
            return !enforced || settings.superUsers().contains(principal);
        }

        AclDecision decide(Question question) {
            if (settings.areBrokersAnonymous()
                    && question.operation == AclOperation.CLUSTER_ACTION
                    && question.principal.equals(KafkaPrincipal.ANONYMOUS)) {
                return AclDecision.ANONYMOUS_BROKER;
            }
            AclDecision decision =
                    acls.decide(question.principal, question.host, question.operation, question.type, question.name);
            if (decision != null) {
                return decision;
            }
            return settings.allowIfNoAclFound() && !acls.hasAclFor(question.type, question.name)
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

    /** Uses these ACLs from now on. */
    public synchronized void update(Collection<AclBinding> acls, boolean enforced) {
        isEnforcedByCluster = enforced;
        state = new State(new AclIndex(acls), enforced, configured);
        hasAcls = true;
    }

    /** Uses these settings from now on. */
    public synchronized void configure(Settings settings) {
        configured = settings;
        if (hasAcls && !settings.equals(state.settings)) {
            state = new State(state.acls, isEnforcedByCluster, settings);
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
        return state.isUnrestricted(principal);
    }

    public AclDecision decide(
            KafkaPrincipal principal, String host, AclOperation operation, ResourceType type, String name) {
        State now = state;
        if (now.isUnrestricted(principal)) {
            return now.enforced ? AclDecision.SUPER_USER : AclDecision.NOT_ENFORCED;
        }
        Question question = new Question(principal, host, operation, type, name);
        AclDecision known = now.decisions.get(question);
        if (known != null) {
            return known;
        }
        AclDecision decision = now.decide(question);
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
        return now.isUnrestricted(principal)
                || (now.settings.allowIfNoAclFound() && !now.acls.hasAclFor(type, ALL_NAMES))
                || now.acls.allowsAny(principal, host, operation, type);
    }
}
