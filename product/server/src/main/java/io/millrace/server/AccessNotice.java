package io.millrace.server;

import io.millrace.security.acl.AclDecision;
import io.millrace.security.acl.Authorizer;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;

/** Tells the operator at startup where clients have more access than one may expect. */
final class AccessNotice {
    private AccessNotice() {}

    static List<String> of(List<ListenerConfig> listeners, Authorizer authorizer) {
        if (!authorizer.isEnforced()) {
            return listeners.stream().anyMatch(listener -> listener.isSasl() || listener.isTls())
                    ? List.of(
                            "Every client that can log in has full access, because the cluster has no ACLs and no super"
                                    + " users yet. Create the first ACL with 'millrace acl add'")
                    : List.of();
        }
        List<String> notices = new ArrayList<>();
        ListenerConfig first = listeners.getFirst();
        if (authorizer.isUnrestricted(KafkaPrincipal.ANONYMOUS)) {
            listeners.stream()
                    .filter(AccessNotice::isOpen)
                    .map(listener -> "Everybody who can reach the listener " + listener.name()
                            + " has full access without authentication: User:ANONYMOUS is a super user")
                    .forEach(notices::add);
        } else if (isOpen(first) && mayActAsBroker(authorizer)) {
            notices.add("ACLs do not protect the data from everybody who can reach the listener " + first.name()
                    + ": brokers connect there without authentication, so any client can act as a broker. Use SASL_SSL"
                    + " or SSL");
        }
        return notices;
    }

    /** Whether other machines can connect to the listener without authentication. */
    static boolean isOpen(ListenerConfig listener) {
        try {
            return listener.protocol() == SecurityProtocol.PLAINTEXT && !listener.isLoopback();
        } catch (UnknownHostException e) {
            return true;
        }
    }

    private static boolean mayActAsBroker(Authorizer authorizer) {
        AclDecision decision = authorizer.decide(
                KafkaPrincipal.ANONYMOUS, "", AclOperation.CLUSTER_ACTION, ResourceType.CLUSTER, Resource.CLUSTER_NAME);
        return decision.allowed();
    }
}
