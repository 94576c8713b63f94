package io.millrace.insight.change;

import io.millrace.security.acl.AclPatterns;
import io.millrace.security.acl.SubjectAcls;
import io.millrace.system.UntrustedText;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;

/** ACLs as users read them. */
public final class AclText {
    private AclText() {}

    public static List<AclBinding> sorted(Collection<AclBinding> acls) {
        return acls.stream()
                .sorted(Comparator.comparing((AclBinding acl) -> acl.entry().principal())
                        .thenComparing(acl -> resource(acl.pattern()))
                        .thenComparing(acl -> acl.entry().operation())
                        .thenComparing(acl -> acl.entry().permissionType())
                        .thenComparing(acl -> acl.entry().host()))
                .toList();
    }

    /** One ACL in a sentence: {@code User:ann: allow write on topic orders*}. */
    public static String line(AclBinding acl) {
        String host =
                acl.entry().host().equals("*") ? "" : " from " + acl.entry().host();
        return UntrustedText.oneLine(
                acl.entry().principal() + ": " + word(acl.entry().permissionType()) + " "
                        + word(acl.entry().operation()) + " on " + resource(acl.pattern()) + host);
    }

    public static String word(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    public static String resource(ResourcePattern pattern) {
        return pattern.resourceType() == ResourceType.CLUSTER
                ? "cluster"
                : type(pattern) + " " + name(pattern) + (pattern.patternType() == PatternType.PREFIXED ? "*" : "")
                        + (AclPatterns.hasPlainAsterisk(pattern) ? " (no wildcard)" : "");
    }

    public static Optional<String> subject(ResourcePattern pattern) {
        return SubjectAcls.subject(pattern.resourceType(), pattern.name());
    }

    public static String type(ResourcePattern pattern) {
        return subject(pattern).isPresent() ? "subject" : word(pattern.resourceType());
    }

    public static String name(ResourcePattern pattern) {
        return subject(pattern).orElse(pattern.name());
    }
}
