package io.millrace.security.acl;

import io.millrace.metadata.InternalTopics;
import io.millrace.protocol.ConnectTopics;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.jspecify.annotations.Nullable;

/**
 * The ACLs of the cluster, arranged so that a decision costs a few hash look-ups however many there are. Immutable; safe for any thread.
 *
 * <p>A DENY rule wins over ALLOW rules. READ, WRITE, DELETE and ALTER imply DESCRIBE, and ALTER_CONFIGS implies DESCRIBE_CONFIGS, for
 * ALLOW rules only.
 */
public final class AclIndex {
    public static final AclIndex EMPTY = new AclIndex(List.of());

    private static final String ANY_NAME = "*";
    private static final KafkaPrincipal ANY_USER = new KafkaPrincipal(KafkaPrincipal.USER_TYPE, ANY_NAME);

    private final Map<KafkaPrincipal, Map<ResourceType, Patterns>> rules = new HashMap<>();
    private final Map<ResourceType, Patterns> resources = new EnumMap<>(ResourceType.class);

    public AclIndex(Collection<AclBinding> acls) {
        for (AclBinding acl : acls) {
            KafkaPrincipal principal = Principals.parse(acl.entry().principal());
            Rule rule = new Rule(
                    acl, AclDecision.by(acl), AclHosts.matcher(acl.entry().host()));
            ResourceType type = acl.pattern().resourceType();
            rules.computeIfAbsent(principal, key -> new EnumMap<>(ResourceType.class))
                    .computeIfAbsent(type, key -> new Patterns())
                    .add(acl.pattern(), rule);
            resources.computeIfAbsent(type, key -> new Patterns()).add(acl.pattern(), rule);
        }
    }

    /** Decides by the ACLs of this principal, of everybody and of these groups. Returns null if none says anything about the operation. */
    public @Nullable AclDecision decide(
            KafkaPrincipal principal,
            List<KafkaPrincipal> groups,
            String host,
            AclOperation operation,
            ResourceType type,
            String name) {
        Decider decider = new Decider(host, operation, requiredPrefix(operation, type, name));
        patterns(principal, type).forEachMatching(name, decider);
        if (decider.denied == null) {
            patterns(everybody(principal), type).forEachMatching(name, decider);
        }
        for (KafkaPrincipal group : groups) {
            patterns(group, type).forEachMatching(name, decider);
        }
        Rule rule = decider.denied == null ? decider.allowed : decider.denied;
        return rule == null ? null : rule.decision;
    }

    /**
     * The text with which the name in an ACL must begin to allow this; empty if any matching ACL does. The topics of Kafka Connect hold
     * passwords, and the records of the registry's topic hold the schemas of all subjects, so wider ACLs do not cover them.
     */
    static String requiredPrefix(AclOperation operation, ResourceType type, String name) {
        if (type != ResourceType.TOPIC) {
            return "";
        }
        if (name.startsWith(ConnectTopics.PREFIX)) {
            return ConnectTopics.PREFIX;
        }
        return operation == AclOperation.READ && name.equals(InternalTopics.SCHEMAS) ? name : "";
    }

    Set<KafkaPrincipal> principals() {
        return rules.keySet();
    }

    /** Whether any ACL, of whatever principal, matches the resource. */
    boolean hasAclFor(ResourceType type, String name) {
        return resources.getOrDefault(type, Patterns.NONE).matches(name);
    }

    /** Whether a user with these groups may do the operation on at least one resource of the type that could exist. */
    boolean allowsAny(
            KafkaPrincipal principal,
            List<KafkaPrincipal> groups,
            String host,
            AclOperation operation,
            ResourceType type) {
        List<AclBinding> matching = Stream.concat(Stream.of(principal, everybody(principal)), groups.stream())
                .flatMap(each -> patterns(each, type).all())
                .filter(rule -> rule.isFor(host, operation))
                .map(Rule::acl)
                .toList();
        Set<String> deniedNames = new HashSet<>();
        Set<String> deniedPrefixes = new HashSet<>();
        for (AclBinding acl : matching) {
            if (acl.entry().permissionType() == AclPermissionType.DENY) {
                (isPrefix(acl.pattern()) ? deniedPrefixes : deniedNames)
                        .add(acl.pattern().name());
            }
        }
        return !deniedNames.contains(ANY_NAME)
                && matching.stream()
                        .filter(acl -> acl.entry().permissionType() == AclPermissionType.ALLOW)
                        .map(AclBinding::pattern)
                        .anyMatch(pattern -> isLeftBy(deniedNames, deniedPrefixes, pattern));
    }

    private static boolean isLeftBy(Set<String> deniedNames, Set<String> deniedPrefixes, ResourcePattern allowed) {
        if (!isPrefix(allowed) && allowed.name().equals(ANY_NAME)) {
            return true;
        }
        return (isPrefix(allowed) || !deniedNames.contains(allowed.name()))
                && !isCovered(allowed.name(), deniedPrefixes);
    }

    /** The principal that stands for all of the same type, such as {@code User:*}. */
    private static KafkaPrincipal everybody(KafkaPrincipal principal) {
        return principal.getPrincipalType().equals(KafkaPrincipal.USER_TYPE)
                ? ANY_USER
                : new KafkaPrincipal(principal.getPrincipalType(), ANY_NAME);
    }

    private static boolean isCovered(String name, Set<String> prefixes) {
        for (int length = 0; length <= name.length(); length++) {
            if (prefixes.contains(name.substring(0, length))) {
                return true;
            }
        }
        return false;
    }

    private static boolean isPrefix(ResourcePattern pattern) {
        return pattern.patternType() == PatternType.PREFIXED;
    }

    private Patterns patterns(KafkaPrincipal principal, ResourceType type) {
        Map<ResourceType, Patterns> byType = rules.get(principal);
        return byType == null ? Patterns.NONE : byType.getOrDefault(type, Patterns.NONE);
    }

    static boolean implies(AclOperation granted, AclOperation asked) {
        return switch (asked) {
            case DESCRIBE ->
                granted == AclOperation.READ
                        || granted == AclOperation.WRITE
                        || granted == AclOperation.DELETE
                        || granted == AclOperation.ALTER;
            case DESCRIBE_CONFIGS -> granted == AclOperation.ALTER_CONFIGS;
            default -> false;
        };
    }

    private record Rule(AclBinding acl, AclDecision decision, Predicate<String> hosts) {
        boolean isFor(String host, AclOperation asked) {
            AclOperation operation = acl.entry().operation();
            return (operation == asked || operation == AclOperation.ALL) && isForHost(host);
        }

        boolean isForHost(String host) {
            return hosts.test(host);
        }
    }

    /** Looks at the rules that match a resource, and keeps the first that denies and the first that allows. */
    private static final class Decider {
        private final String host;
        private final AclOperation operation;
        private final String requiredPrefix;
        private @Nullable Rule denied;
        private @Nullable Rule allowed;

        /** @param requiredPrefix see {@link AclIndex#requiredPrefix} */
        Decider(String host, AclOperation operation, String requiredPrefix) {
            this.requiredPrefix = requiredPrefix;
            this.host = host;
            this.operation = operation;
        }

        void look(Rule rule) {
            if (rule.decision.allowed()) {
                if (allowed == null
                        && rule.acl.pattern().name().startsWith(requiredPrefix)
                        && (rule.isFor(host, operation)
                                || (implies(rule.acl.entry().operation(), operation) && rule.isForHost(host)))) {
                    allowed = rule;
                }
            } else if (denied == null && rule.isFor(host, operation)) {
                denied = rule;
            }
        }
    }

    /** Rules by the pattern of their resource. Changed only while the index is built. */
    private static final class Patterns {
        static final Patterns NONE = new Patterns();

        private final Map<String, List<Rule>> byName = new HashMap<>();
        private final Map<String, List<Rule>> byPrefix = new HashMap<>();
        /** Lengths of the prefixes, each once: a name is looked up with its first characters of each length. */
        private int[] prefixLengths = {};

        void add(ResourcePattern pattern, Rule rule) {
            (isPrefix(pattern) ? byPrefix : byName)
                    .computeIfAbsent(pattern.name(), name -> new ArrayList<>())
                    .add(rule);
            if (isPrefix(pattern)) {
                prefixLengths = IntStream.concat(
                                IntStream.of(prefixLengths),
                                IntStream.of(pattern.name().length()))
                        .distinct()
                        .toArray();
            }
        }

        void forEachMatching(String name, Decider decider) {
            look(byName.get(name), decider);
            look(byName.get(ANY_NAME), decider);
            for (int length : prefixLengths) {
                if (length <= name.length()) {
                    look(byPrefix.get(name.substring(0, length)), decider);
                }
            }
        }

        private static void look(@Nullable List<Rule> found, Decider decider) {
            if (found != null) {
                for (Rule rule : found) {
                    decider.look(rule);
                }
            }
        }

        boolean matches(String name) {
            return byName.containsKey(name) || byName.containsKey(ANY_NAME) || isCovered(name, byPrefix.keySet());
        }

        Stream<Rule> all() {
            return Stream.concat(byName.values().stream(), byPrefix.values().stream())
                    .flatMap(List::stream);
        }
    }
}
