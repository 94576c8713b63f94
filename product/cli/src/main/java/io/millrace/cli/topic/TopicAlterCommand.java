package io.millrace.cli.topic;

import io.millrace.cli.cluster.ReplicationFactorChange;
import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.CliException;
import io.millrace.cli.command.Confirmation;
import io.millrace.cli.quota.PrefixLimits;
import io.millrace.cli.report.AdminChangeFacts;
import io.millrace.insight.change.SettingChange;
import io.millrace.insight.change.TopicHarm;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.CreatePartitionsOptions;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.common.config.ConfigResource;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code millrace topic alter}. */
@Command(name = "alter", header = "Change the partitions, replicas or configuration of a topic.", footer = """
    Examples:
      millrace topic alter orders --partitions 12
      millrace topic alter orders --replication-factor 3 --throttle 50
      millrace topic alter orders --config retention.ms=12h
      millrace topic alter orders --reset retention.ms\
    """)
final class TopicAlterCommand extends AdminCommand {
    @Parameters(paramLabel = "TOPIC", description = "Name of the topic.")
    String topic = "";

    @Option(
            names = {"-p", "--partitions"},
            paramLabel = "N",
            description = "New number of partitions. It can only grow.")
    @Nullable
    Integer partitions;

    @Option(
            names = "--replication-factor",
            paramLabel = "N",
            description = "New number of replicas of each partition. The command waits until they are in sync.")
    @Nullable
    Integer replicationFactor;

    @Option(
            names = "--throttle",
            paramLabel = "MIB",
            description =
                    "With --replication-factor: limit for copying in MiB per second for each broker. Default: none.")
    @Nullable
    Integer throttleMib;

    @Option(
            names = {"-c", "--config"},
            paramLabel = "KEY=VALUE",
            description = "Configuration to set. May be repeated.")
    Map<String, String> configs = new LinkedHashMap<>();

    @Option(
            names = "--reset",
            paramLabel = "KEY",
            description = "Configuration to reset to the broker's default. May be repeated.")
    List<String> resets = List.of();

    @Mixin
    Confirmation confirmation = new Confirmation();

    @Override
    protected void run(Admin admin) {
        SettingChange changes =
                SettingChange.parse(new ConfigResource(ConfigResource.Type.TOPIC, topic), configs, resets);
        if (replicationFactor != null) {
            if (partitions != null || !changes.isEmpty()) {
                throw CliException.usage(
                        "--replication-factor cannot be combined with other changes. Run the command twice.");
            }
            changeReplicas(admin, replicationFactor);
            return;
        }
        if (throttleMib != null) {
            throw CliException.usage("--throttle needs --replication-factor.");
        }
        if (partitions == null && changes.isEmpty()) {
            throw CliException.usage(
                    "Nothing to change. Use --partitions N, --replication-factor N, --config KEY=VALUE or --reset KEY.");
        }
        Supplier<String> change = () -> {
            send(admin, changes, true);
            return change(admin, changes);
        };
        if (!isConfirmed(confirmation, change)) {
            return;
        }
        send(admin, changes, false);
        changes.warnings(new AdminChangeFacts(admin)).forEach(this::warn);
        printResult("Altered topic " + topic + ".", "topic", topic, "altered", true);
    }

    private void send(Admin admin, SettingChange changes, boolean onlyValidates) {
        if (partitions != null) {
            var increase = Map.of(topic, NewPartitions.increaseTo(partitions));
            awaitTopic(
                    topic,
                    admin.createPartitions(increase, new CreatePartitionsOptions().validateOnly(onlyValidates))
                            .all());
        }
        if (!changes.isEmpty()) {
            ConfigEdits.send(admin, changes, onlyValidates);
        }
    }

    private void changeReplicas(Admin admin, int factor) {
        if (factor < 1 || (throttleMib != null && throttleMib < 1)) {
            throw CliException.usage((factor < 1 ? "--replication-factor" : "--throttle") + " must be at least 1.");
        }
        int present = describeTopic(admin, topic).partitions().stream()
                .mapToInt(each -> each.replicas().size())
                .max()
                .orElse(0);
        PrefixLimits.replicationFactorRefusal(admin, topic, factor)
                .filter(_ -> factor != present)
                .ifPresent(reason -> {
                    throw CliException.failed(reason);
                });
        var change = ReplicationFactorChange.plan(admin, topic, factor);
        if (isConfirmed(
                confirmation,
                () -> "This changes the replication factor of topic " + topic + " from " + present + " to " + factor
                        + (factor == 1 && present > 1
                                ? ". The loss of one disk then loses records, whatever min.insync.replicas is"
                                : "")
                        + ".\n" + change.text())) {
            change.execute(client, throttleMib, this::printStatus);
            printResult(
                    "Topic " + topic + " has the replication factor " + factor + '.',
                    "topic",
                    topic,
                    "altered",
                    true,
                    "replicationFactor",
                    factor);
        }
    }

    private String change(Admin admin, SettingChange changes) {
        var facts = new AdminChangeFacts(admin);
        return partitions == null
                ? changes.describe(facts)
                : changes.describe(
                        facts,
                        TopicHarm.morePartitions(
                                describeTopic(admin, topic).partitions().size(), partitions));
    }
}
