package io.millrace.metadata.standby;

import com.google.common.hash.Hashing;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.resource.ResourcePattern;

/** Names the users, ACLs, quotas and settings that a standby copies. {@link CopyProgress} stores the digests of the names, so both must stay as they are. */
public final class CopiedEntries {
    private static final Pattern LOCAL_KEYS =
            Pattern.compile("super\\.users|(listener|ssl|sasl)\\..*|.*\\.throttled\\.rate");
    private static final Pattern DELETING_KEYS = Pattern.compile("log\\.(retention\\..*|cleanup\\.policy)");
    private static final Pattern ACCESS = Pattern.compile("(acl|member|user) .*", Pattern.DOTALL);

    private CopiedEntries() {}

    public static String acl(AclBinding acl) {
        ResourcePattern pattern = acl.pattern();
        AccessControlEntry entry = acl.entry();
        return "acl "
                + List.of(
                        pattern.resourceType(),
                        pattern.patternType(),
                        pattern.name(),
                        entry.principal(),
                        entry.host(),
                        entry.operation(),
                        entry.permissionType());
    }

    public static String password(String user, ScramMechanism mechanism) {
        return "user " + user + ' ' + mechanism;
    }

    public static String member(String user, String group) {
        return "member " + user + ' ' + group;
    }

    public static String inactiveGroup(String group) {
        return "inactive " + group;
    }

    public static String quota(ClientQuotaEntity entity, String key) {
        return "quota " + new TreeMap<>(entity.entries()) + ' ' + key;
    }

    public static String setting(ConfigResource resource, String key) {
        return "config " + resource.type() + ' ' + resource.name() + ' ' + key;
    }

    public static long digest(String name) {
        return Hashing.sha256().hashString(name, StandardCharsets.UTF_8).asLong();
    }

    /** Whether this is the name of an entry that gives access. */
    public static boolean givesAccess(String name) {
        return ACCESS.matcher(name).matches();
    }

    /** Whether a broker key concerns the listeners, administrators or reassignments of one cluster. No copy gets it. */
    public static boolean isLocalKey(String key) {
        return LOCAL_KEYS.matcher(key).matches();
    }

    /** Whether a broker key decides when records are deleted. A standby with topics of its own keeps its values. */
    public static boolean isDeletingKey(String key) {
        return DELETING_KEYS.matcher(key).matches();
    }
}
