package io.millrace.server;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.MetadataCommand.ChangeConfigs;
import io.millrace.metadata.MetadataCommand.ConfigChange;
import io.millrace.metadata.config.keys.BrokerAclKeys;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;

/**
 * Gives a new cluster its first super user. From then on, other clients can do only what ACLs allow. In a cluster that is in use, clients
 * may depend on the full access that they had before there were ACLs, so it stays as it is.
 */
final class FirstSuperUser {
    private FirstSuperUser() {}

    static void createInNewCluster(ClusterImage image, KafkaPrincipal principal, AdminUserBootstrap.Commands commands)
            throws IOException {
        if (isNew(image)) {
            commands.apply(new ChangeConfigs(List.of(new ConfigChange(
                    new ConfigResource(ConfigResource.Type.BROKER, ""),
                    Map.of(BrokerAclKeys.SUPER_USERS, principal.toString()),
                    List.of()))));
        }
    }

    /**
     * Lets the clients of this machine create the users of a new cluster without authentication.
     *
     * @throws IOException if clients on other machines would get that access, too
     */
    static void createAnonymous(
            ClusterImage image, List<ListenerConfig> listeners, AdminUserBootstrap.Commands commands)
            throws IOException {
        for (ListenerConfig listener : listeners) {
            if (isNew(image) && AccessNotice.isOpen(listener)) {
                throw new IOException(
                        "Everybody who can reach the listener " + listener.name()
                                + " would have full access without a login, also to the users and ACLs. Remove that listener, bind it to"
                                + " 127.0.0.1, or name the super users: --set super.users=User:NAME (User:ANONYMOUS for all its clients)");
            }
        }
        createInNewCluster(image, KafkaPrincipal.ANONYMOUS, commands);
    }

    private static boolean isNew(ClusterImage image) {
        return image.topics().isEmpty()
                && image.users().isEmpty()
                && !image.access().enforced();
    }

    /** Whether users can log in at one listener, and are created by clients that use another one without authentication. */
    static boolean isAnonymous(List<ListenerConfig> listeners) {
        return listeners.stream().anyMatch(ListenerConfig::isSasl)
                && listeners.stream().anyMatch(listener -> listener.protocol() == SecurityProtocol.PLAINTEXT);
    }
}
