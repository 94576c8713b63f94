package io.millrace.metadata.config;

import java.util.Set;
import org.apache.kafka.common.errors.InvalidConfigurationException;

/** Checks {@code authorizer.class.name}. Millrace applies the rules of Kafka's own authorizers, and loads no plug-in. Pure. */
public final class KafkaAuthorizer {
    public static final String KEY = "authorizer.class.name";

    private static final Set<String> WITH_SAME_RULES = Set.of(
            "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
            "kafka.security.authorizer.AclAuthorizer",
            "kafka.security.auth.SimpleAclAuthorizer");

    private KafkaAuthorizer() {}

    /** @throws InvalidConfigurationException if the class has rules that Millrace cannot apply */
    static void requireSameRules(String className) {
        if (!WITH_SAME_RULES.contains(className)) {
            throw new InvalidConfigurationException(KEY + '=' + className + " cannot be loaded, so its rules would not"
                    + " apply. Remove the key, set super.users, and create the rules with 'millrace acl add'");
        }
    }

    /** Whether the operator expects that clients are authorised. */
    public static boolean isNamedIn(StaticConfig config) {
        return config.withoutEffect().contains(KEY);
    }
}
