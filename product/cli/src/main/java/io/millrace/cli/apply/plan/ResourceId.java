package io.millrace.cli.apply.plan;

import io.millrace.cli.quota.QuotaTarget;
import io.millrace.insight.change.AclText;
import io.millrace.metadata.team.TeamLimits;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.quota.ClientQuotaEntity;

/** Names one resource, as messages show it. */
public record ResourceId(Section section, String name) {
    public static ResourceId of(AclBinding acl) {
        return new ResourceId(Section.ACLS, AclText.line(acl));
    }

    public static ResourceId of(ClientQuotaEntity entity) {
        String prefix = entity.entries().get(TeamLimits.ENTITY_TYPE);
        return prefix == null
                ? new ResourceId(Section.QUOTAS, QuotaTarget.describe(entity))
                : new ResourceId(Section.LIMITS, prefix);
    }

    @Override
    public String toString() {
        return section.noun() + ' ' + name;
    }
}
