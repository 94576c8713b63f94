package io.millrace.cli.quota;

import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.CliException;
import io.millrace.cli.command.ExitCode;
import io.millrace.client.ResourceWriter;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.apache.kafka.common.quota.ClientQuotaFilterComponent;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code millrace quota remove}. */
@Command(
        name = "remove",
        header = "Remove quotas.",
        footer = {
            "",
            "Examples:",
            "  millrace quota remove --user ann",
            "  millrace quota remove --user ann consumer_byte_rate",
            "  millrace quota remove --prefix payments. stored.bytes"
        })
final class QuotaRemoveCommand extends AdminCommand {
    @Mixin
    QuotaTarget target = new QuotaTarget();

    @Parameters(
            arity = "0..*",
            paramLabel = "QUOTA",
            description = "Names as 'millrace quota list' shows them. Default: all quotas of these clients.")
    List<String> keys = List.of();

    @Override
    protected void run(Admin admin) {
        ClientQuotaEntity entity = target.entity();
        Collection<String> present = await(
                        admin.describeClientQuotas(exactly(entity)).entities())
                .getOrDefault(entity, Map.of())
                .keySet();
        Collection<String> removed = keys.isEmpty() ? present : keys;
        if (removed.isEmpty() || !present.containsAll(removed)) {
            throw new CliException(
                    ExitCode.NOT_FOUND,
                    "There is no such quota for " + QuotaTarget.describe(entity)
                            + ": 'millrace quota list' shows what there is.");
        }
        await(new ResourceWriter(admin)
                .alterQuotas(List.of(ResourceWriter.quotaEdits(entity, Map.of(), removed)))
                .get(entity));
        printResult(
                "Removed " + String.join(", ", removed) + " of " + QuotaTarget.describe(entity) + ".",
                "entity",
                QuotaListCommand.names(entity),
                "removed",
                true);
    }

    private static ClientQuotaFilter exactly(ClientQuotaEntity entity) {
        return ClientQuotaFilter.containsOnly(entity.entries().entrySet().stream()
                .map(part -> part.getValue() == null
                        ? ClientQuotaFilterComponent.ofDefaultEntity(part.getKey())
                        : ClientQuotaFilterComponent.ofEntity(part.getKey(), part.getValue()))
                .toList());
    }
}
