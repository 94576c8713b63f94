package io.millrace.security.acl;

import java.util.Optional;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;

/** Reads the names of resources as users write them in commands, in files and in the console. Pure. */
public final class AclPatterns {
    private static final String ANY = ResourcePattern.WILDCARD_RESOURCE;

    private AclPatterns() {}

    /** Reads a name, which stands for a prefix if it ends with an asterisk. An asterisk alone stands for all names. */
    public static ResourcePattern of(ResourceType type, String name) {
        boolean isPrefix = name.endsWith(ANY) && !name.equals(ANY);
        return new ResourcePattern(
                type,
                isPrefix ? name.substring(0, name.length() - 1) : name,
                isPrefix ? PatternType.PREFIXED : PatternType.LITERAL);
    }

    /** Whether a pattern has an asterisk that is compared as a character, as that of the literal name {@code hr.*}. */
    public static boolean hasPlainAsterisk(ResourcePattern pattern) {
        return pattern.name().contains(ANY)
                && !(pattern.name().equals(ANY) && pattern.patternType() == PatternType.LITERAL);
    }

    /** Explains why a pattern matches less than it seems to; empty for an ordinary one. */
    public static Optional<String> warning(ResourcePattern pattern) {
        String name = pattern.name();
        String advice = " Write each name, or a prefix with one asterisk at its end, such as 'hr.*'.";
        if (hasPlainAsterisk(pattern)) {
            return Optional.of("The asterisk in '" + name + "' is no wildcard." + advice);
        }
        boolean isTopic = pattern.resourceType() == ResourceType.TOPIC && !name.startsWith(SubjectAcls.PREFIX);
        return isTopic && !name.matches("[\\w.*-]*")
                ? Optional.of("'" + name + "' matches no topic, because their names have only ASCII letters, digits,"
                        + " '.', '_' and '-'." + advice)
                : Optional.empty();
    }

    /** Returns the reason to refuse a new ACL, which would not match what its author means. */
    public static Optional<String> refusal(AclBinding acl) {
        return InvisibleCharacters.problem(acl).or(() -> emptyDenial(acl));
    }

    /** An ALLOW that matches nothing exposes nothing. */
    private static Optional<String> emptyDenial(AclBinding acl) {
        if (acl.entry().permissionType() != AclPermissionType.DENY) {
            return Optional.empty();
        }
        return warning(acl.pattern())
                .or(() -> Principals.warning(acl.entry().principal()))
                .or(() -> AclHosts.warning(acl.entry().host()))
                .map(reason -> "This denial would protect nothing. " + reason);
    }
}
