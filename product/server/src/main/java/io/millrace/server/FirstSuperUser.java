package io.millrace.server;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.FeatureLevel;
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
        if (image.topics().isEmpty()
                && image.users().isEmpty()
                && !image.access().enforced()
                && image.featureLevel() >= FeatureLevel.ACCESS) {
            commands.apply(new ChangeConfigs(List.of(new ConfigChange(
                    new ConfigResource(ConfigResource.Type.BROKER, ""),
                    Map.of(BrokerAclKeys.SUPER_USERS, principal.toString()),
                    List.of()))));
        }
    }

    /** Whether users can log in at one listener, and are created by clients that use another one without authentication. */
    static boolean isAnonymous(List<ListenerConfig> listeners) {
        return listeners.stream().anyMatch(ListenerConfig::isSasl)
                && listeners.stream().anyMatch(listener -> listener.protocol() == SecurityProtocol.PLAINTEXT);
    }
}
