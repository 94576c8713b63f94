package io.millrace.server.settings;

import io.millrace.metadata.config.keys.BrokerAclKeys;
import io.millrace.metadata.config.keys.ConfigValues;
import io.millrace.security.acl.Principals;
import java.util.Set;
import org.apache.kafka.common.security.auth.KafkaPrincipal;

/**
 * Settings of the authorizer.
 *
 * @param superUsers {@code super.users}
 * @param allowIfNoAclFound {@code allow.everyone.if.no.acl.found}
 */
public record AclSettings(Set<KafkaPrincipal> superUsers, boolean allowIfNoAclFound) {
    public static AclSettings of(ConfigValues values) {
        return new AclSettings(
                Principals.parseList(values.string(BrokerAclKeys.SUPER_USERS)),
                values.bool(BrokerAclKeys.ALLOW_IF_NO_ACL_FOUND));
    }
}
