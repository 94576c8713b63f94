package io.millrace.cli.apply.plan;

import io.millrace.api.connector.SubmittedTable;
import io.millrace.api.table.TableNames;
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

    /** A connector with settings that the section of tables lacks counts as a connector, even if it writes a table. */
    public static ResourceId ofConnector(String name, Resources.ConnectorSpec connector) {
        return SubmittedTable.plainTable(name, connector.config())
                .map(table -> new ResourceId(Section.TABLES, table))
                .orElse(new ResourceId(Section.CONNECTORS, name));
    }

    /** The name of a connector, or of that of a table. */
    public String connector() {
        return section == Section.TABLES ? TableNames.connector(name) : name;
    }

    @Override
    public String toString() {
        return section.noun() + ' ' + name;
    }
}
