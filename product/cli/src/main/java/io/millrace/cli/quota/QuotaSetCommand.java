package io.millrace.cli.quota;

import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.CliException;
import io.millrace.insight.change.InvalidChangeException;
import io.millrace.insight.change.NewNames;
import io.millrace.insight.change.QuotaValues;
import io.millrace.metadata.access.QuotaKey;
import io.millrace.metadata.team.TeamLimits;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaAlteration.Op;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code millrace quota set}. */
@Command(
        name = "set",
        header = "Limit clients, or what a team may create and store.",
        description = {
            "",
            "Each broker measures what it serves itself. A client may use ten seconds of its quota at once; then it",
            "has to wait. If several quotas match a client, the one for its user and client id comes first, then that",
            "for its user, then that for its client id. Open connections follow within a second.",
            "",
            "With --prefix, the limits hold for the whole cluster, and for every user. They refuse further growth, and",
            "delete nothing.",
            ""
        },
        footer = {
            "",
            "Examples:",
            "  millrace quota set --user ann --produce 10M --consume 20M",
            "  millrace quota set --default-client-id --request-percent 50",
            "  millrace quota set --ip 10.0.0.7 --connections 5",
            "  millrace quota set --prefix payments. partitions=200 max.retention.ms=30d"
        })
final class QuotaSetCommand extends AdminCommand {
    @Mixin
    QuotaTarget target = new QuotaTarget();

    @Option(
            names = "--produce",
            paramLabel = "BYTES",
            description = "Bytes that they may produce in a second, such as 500K or 10M.")
    @Nullable
    String produce;

    @Option(names = "--consume", paramLabel = "BYTES", description = "Bytes that they may fetch in a second.")
    @Nullable
    String consume;

    @Option(
            names = "--request-percent",
            paramLabel = "PERCENT",
            description = "Time of the broker's network threads for their requests; 100 is one thread.")
    @Nullable
    String requestPercent;

    @Option(
            names = "--partition-changes",
            paramLabel = "N",
            description = "Partitions that they may create and delete in a second.")
    @Nullable
    String partitionChanges;

    @Option(
            names = "--connections",
            paramLabel = "N",
            description = "New connections in a second; only for --ip and --default-ip.")
    @Nullable
    String connections;

    @Parameters(
            arity = "0..*",
            paramLabel = "LIMIT=VALUE",
            description =
                    "With --prefix: partitions, stored.bytes, groups, transactional.ids, subjects, memory.percent, and"
                            + " min.NAME and max.NAME for replication.factor and the settings of topics.")
    List<String> limits = List.of();

    @Override
    protected void run(Admin admin) {
        ClientQuotaEntity entity = target.entity();
        List<Op> changes = new ArrayList<>();
        add(changes, QuotaKey.PRODUCER_BYTE_RATE, produce);
        add(changes, QuotaKey.CONSUMER_BYTE_RATE, consume);
        add(changes, QuotaKey.REQUEST_PERCENTAGE, requestPercent);
        add(changes, QuotaKey.CONTROLLER_MUTATION_RATE, partitionChanges);
        add(changes, QuotaKey.CONNECTION_CREATION_RATE, connections);
        if (TeamLimits.isPrefix(entity)) {
            if (limits.isEmpty() || !changes.isEmpty()) {
                throw CliException.usage("A prefix needs limits like partitions=200, and has no rates.");
            }
            limits.forEach(limit -> changes.add(LimitText.parse(limit)));
        } else if (!limits.isEmpty()) {
            throw CliException.usage(
                    "'" + limits.getFirst() + "' needs --prefix. Quotas of clients are options, such as --produce.");
        }
        if (changes.isEmpty()) {
            throw CliException.usage(
                    "Which limit? Give --produce, --consume, --request-percent, --partition-changes or --connections.");
        }
        InvalidChangeException.requireNone(NewNames.quotaRefusal(entity.entries())
                .filter(_ -> !await(admin.describeClientQuotas(ClientQuotaFilter.all())
                                .entities())
                        .containsKey(entity)));
        alter(admin, entity, changes);
        printResult(
                "Set the quotas of " + QuotaTarget.describe(entity) + ".",
                "entity",
                QuotaListCommand.names(entity),
                "set",
                true);
    }

    /** Apache Kafka refuses a prefix with a message that does not name the cause. */
    private static void alter(Admin admin, ClientQuotaEntity entity, List<Op> changes) {
        try {
            await(admin.alterClientQuotas(List.of(new ClientQuotaAlteration(entity, changes)))
                    .all());
        } catch (InvalidRequestException e) {
            if (TeamLimits.isPrefix(entity)
                    && String.valueOf(e.getMessage()).startsWith("Unhandled client quota entity type")) {
                throw CliException.failed(
                        "The cluster has no limits for prefixes. It is Apache Kafka, or an older Millrace.", e);
            }
            throw e;
        }
    }

    private static void add(List<Op> changes, QuotaKey key, @Nullable String value) {
        if (value != null) {
            changes.add(new Op(key.key(), QuotaValues.parse(key, value)));
        }
    }
}
