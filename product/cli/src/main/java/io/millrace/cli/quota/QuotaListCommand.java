package io.millrace.cli.quota;

import io.millrace.api.teams.TeamsReport;
import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.output.JsonText;
import io.millrace.cli.output.Table;
import io.millrace.client.ResourceReader;
import io.millrace.metadata.team.TeamLimits;
import java.math.BigDecimal;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code millrace quota list}. */
@Command(
        name = "list",
        header = "List the quotas of clients, and the limits of prefixes with their use.",
        footer = {
            "",
            "Examples:",
            "  millrace quota list",
            "  millrace quota list --prefix payments.",
            "  millrace quota list --json"
        })
final class QuotaListCommand extends AdminCommand {
    @Option(
            names = "--prefix",
            paramLabel = "PREFIX",
            description =
                    "Only the limits that hold for names with it. Needs only the permission to describe its topics.")
    @Nullable
    String prefix;

    @Override
    protected void run(Admin admin) {
        Map<ClientQuotaEntity, Map<String, Double>> quotas = new TreeMap<>(Comparator.comparing(QuotaTarget::describe));
        if (prefix == null) {
            quotas.putAll(new ResourceReader(admin).quotas());
        }
        TeamsReport report = TeamsReport.of(operations(admin), Objects.requireNonNullElse(prefix, ""));
        List<TeamsReport.Team> teams = report.teams();
        if (!teams.isEmpty() && !report.missingBrokers().isEmpty()) {
            warn("The use can be higher, because these brokers did not answer: " + report.missingBrokers());
        }
        if (json) {
            quotas.forEach((entity, values) ->
                    printJson(JsonText.object("entity", names(entity), "quotas", new TreeMap<>(values))));
            teams.forEach(team -> printJson(JsonText.object(
                    "entity", names(TeamLimits.entity(team.prefix())),
                    "quotas", new TreeMap<>(team.limits()),
                    "use", new TreeMap<>(team.use()))));
        } else if (teams.isEmpty()) {
            print(prefix == null ? table(quotas) : "No limits that you may see hold for '" + prefix + "'.\n");
        } else {
            print((quotas.isEmpty() ? "" : table(quotas) + '\n') + LimitText.table(teams));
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
