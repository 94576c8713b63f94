package io.millrace.cli.quota;

import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.output.JsonText;
import io.millrace.cli.output.Table;
import java.math.BigDecimal;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;

/** {@code millrace quota list}. */
@Command(
        name = "list",
        header = "List the quotas of users, client ids and IP addresses.",
        footer = {"", "Examples:", "  millrace quota list", "  millrace quota list --json"})
final class QuotaListCommand extends AdminCommand {
    @Override
    protected void run(Admin admin) {
        Map<ClientQuotaEntity, Map<String, Double>> quotas = new TreeMap<>(Comparator.comparing(QuotaTarget::describe));
        quotas.putAll(await(admin.describeClientQuotas(ClientQuotaFilter.all()).entities()));
        if (json) {
            quotas.forEach((entity, values) ->
                    printJson(JsonText.object("entity", names(entity), "quotas", new TreeMap<>(values))));
        } else {
            print(table(quotas));
        }
    }

    /** The names by type, for JSON. As in Kafka's protocol, null is the default. */
    static Map<String, @Nullable Object> names(ClientQuotaEntity entity) {
        Map<String, @Nullable Object> names = new LinkedHashMap<>();
        QuotaTarget.types(entity)
                .forEach(type -> names.put(type, entity.entries().get(type)));
        return names;
    }

    static String table(Map<ClientQuotaEntity, Map<String, Double>> quotas) {
        if (quotas.isEmpty()) {
            return "No quotas: nobody is limited. 'millrace quota set' limits clients.\n";
        }
        Table table = new Table("CLIENTS", "QUOTA", "PER SECOND");
        quotas.forEach((entity, values) -> new TreeMap<>(values)
                .forEach((key, value) -> table.row(
                        QuotaTarget.describe(entity),
                        key,
                        BigDecimal.valueOf(value).stripTrailingZeros().toPlainString())));
        return table.text();
    }
}
