package io.millrace.cli.acl;

import io.millrace.cli.output.JsonText;
import io.millrace.cli.output.Table;
import io.millrace.insight.change.AclText;
import java.util.Collection;
import java.util.Map;
import org.apache.kafka.common.acl.AclBinding;
import org.jspecify.annotations.Nullable;

/** Prints ACLs as a table or as JSON. */
final class AclListing {
    private AclListing() {}

    static String table(Collection<AclBinding> acls) {
        var table = new Table("PRINCIPAL", "ACCESS", "OPERATION", "RESOURCE", "FROM");
        for (AclBinding acl : AclText.sorted(acls)) {
            table.row(
                    acl.entry().principal(),
                    AclText.word(acl.entry().permissionType()),
                    AclText.word(acl.entry().operation()),
                    AclText.resource(acl.pattern()),
                    acl.entry().host());
        }
        return table.text();
    }

    static Map<String, @Nullable Object> json(AclBinding acl) {
        return JsonText.object(
                "principal", acl.entry().principal(),
                "access", AclText.word(acl.entry().permissionType()),
                "operation", AclText.word(acl.entry().operation()),
                "resourceType", AclText.type(acl.pattern()),
                "resourceName", AclText.name(acl.pattern()),
                "patternType", AclText.word(acl.pattern().patternType()),
                "host", acl.entry().host());
    }
}
