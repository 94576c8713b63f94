package io.millrace.migration.live;

import io.millrace.client.RequestRetries;
import io.millrace.client.ResourceReader;
import io.millrace.metadata.access.UserGroups;
import io.millrace.migration.cluster.ClusterPolicies;
import io.millrace.migration.cluster.TransferWarnings;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.SecurityDisabledException;

/**
 * Finds the access that the target grants and the source does not. A run cannot tell the target's own ACLs from those that an earlier run has
 * copied and the source has revoked since, so it removes neither, and the user decides.
 */
final class RevokedAccess {
    private static final int NAMED_MAX = 10;

    private RevokedAccess() {}

    /** Adds an omission. A source without an authorizer has revoked nothing. */
    static void report(Admin source, ClusterPolicies ofSource, ClusterPolicies ofTarget, TransferWarnings warnings) {
        List<String> extra = Stream.concat(acls(ofSource, ofTarget), members(ofSource, ofTarget))
                .sorted()
                .toList();
        if (!extra.isEmpty() && (!ofSource.acls().isEmpty() || showsAcls(source))) {
            warnings.addOmission(
                    "The target grants access that the source does not, and may have revoked since an earlier run: "
                            + String.join("; ", extra.subList(0, Math.min(extra.size(), NAMED_MAX)))
                            + (extra.size() > NAMED_MAX ? "; ..." : "")
                            + ". Remove it with 'millrace acl remove' or 'millrace user groups', or keep it with --allow-incomplete.");
        }
    }

    private static Stream<String> acls(ClusterPolicies source, ClusterPolicies target) {
        return target.acls().stream()
                .filter(acl -> acl.entry().permissionType() == AclPermissionType.ALLOW
                        && !source.acls().contains(acl))
                .map(AclBinding::toString);
    }

    /** Only for the groups that are in effect in the source. */
    private static Stream<String> members(ClusterPolicies source, ClusterPolicies target) {
        Set<String> named = UserGroups.namedIn(source.acls());
        return target.userGroups().byUser().entrySet().stream()
                .flatMap(user -> user.getValue().stream()
                        .filter(group -> named.contains(group)
                                && !source.userGroups().inactive().contains(group)
                                && !source.userGroups().ofUser(user.getKey()).contains(group))
                        .map(group -> user.getKey() + " in group " + group));
    }

    private static boolean showsAcls(Admin source) {
        try {
            RequestRetries.call(() -> new ResourceReader(source).acls());
            return true;
        } catch (SecurityDisabledException | AuthorizationException noneOrReportedAlready) {
            return false;
        }
    }
}
