package io.millrace.client;

import static io.millrace.client.AdminResponses.await;

import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the names with which a reader finds out whether a listing is complete. Listings leave out what the user may not see without
 * a sign, but a request for one such name is refused, whether or not it exists.
 */
public final class VisibilityProbes {
    /** A name that nothing has. */
    public static final String UNUSED = "0-millrace-probe";

    private VisibilityProbes() {}

    /**
     * Returns a name for each prefix, and for each ACL within the prefixes that could make an exception. The values are the patterns that
     * they stand for.
     *
     * @param nameOf returns the name in an ACL of the type topic, or nothing if the ACL does not count
     */
    public static SortedMap<String, String> of(
            Set<String> prefixes, Set<AclBinding> acls, Function<ResourcePattern, Optional<String>> nameOf) {
        SortedMap<String, String> probes = new TreeMap<>();
        prefixes.forEach(prefix -> probes.put(prefix + UNUSED, prefix + '*'));
        for (AclBinding acl : acls) {
            ResourcePattern pattern = acl.pattern();
            String name = nameOf.apply(pattern).orElse(null);
            if (pattern.resourceType() == ResourceType.TOPIC
                    && name != null
                    && prefixes.stream().anyMatch(name::startsWith)) {
                boolean isPrefix = pattern.patternType() == PatternType.PREFIXED;
                probes.put(isPrefix ? name + UNUSED : name, isPrefix ? name + '*' : name);
            }
        }
        return probes;
    }

    public static boolean isRefused(@Nullable KafkaFuture<?> answer) {
        try {
            await(answer);
            return false;
        } catch (UnknownTopicOrPartitionException | GroupIdNotFoundException visibleIfItExisted) {
            return false;
        } catch (AuthorizationException e) {
            return true;
        }
    }
}
