package io.millrace.cli.cluster;

import io.millrace.cli.command.CliException;
import io.millrace.cli.command.Confirmation;
import io.millrace.cli.command.DataDirectoryCommand;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.output.JsonText;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.config.AgreedStore;
import io.millrace.quorum.ratis.QuorumRecovery;
import io.millrace.quorum.ratis.UpgradableMetadataLog;
import io.millrace.quorum.witness.HeldRetention;
import io.millrace.quorum.witness.StandaloneRecovery;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code millrace cluster recover}. */
@Command(
        name = "recover",
        header = "Recover a cluster that has lost most of its brokers, or its metadata.",
        description = """
            A cluster needs a majority of its voters. Without it there is no controller, so no
            partition gets a new leader. This command lets one of the remaining brokers continue
            alone, with the replicas it has.

            Records and topics that only the lost brokers had are lost. Do not use this if
            the other brokers can come back: there would be two clusters with the same id.

            Steps:
              1. Stop all brokers.
              2. Run this command for each broker with --dry-run, and choose the broker
                 with the highest metadata version.
              3. Run the command for that broker without it, and start the broker.
              4. Start the others with --join HOST:PORT. They keep their ids and data.

            A single broker whose metadata is damaged, missing or an older copy continues
            with what is intact. It keeps all logs; see 'millrace topic adopt'. If changes
            are lost, it turns retention off, and prints the commands that turn it on again.

            A cluster with users or ACLs needs --allow-lost-revocations.\
            """,
        footer = """
            Examples:
              millrace cluster recover --data /srv/millrace --dry-run
              millrace cluster recover --data /srv/millrace --yes\
            """)
final class ClusterRecoverCommand extends DataDirectoryCommand {
    private static final String ALLOW_LOST_REVOCATIONS = "--allow-lost-revocations";

    @Option(
            names = ALLOW_LOST_REVOCATIONS,
            description =
                    "Accept that removed ACLs, users and passwords may become valid again, and that denials may be lost.")
    boolean allowsLostRevocations;

    @Mixin
    Confirmation.WithExecute confirmation = new Confirmation.WithExecute();

    @Override
    public Integer call() {
        boolean execute = !confirmation.isDryRun();
        try {
            UpgradableMetadataLog.repairIdentityFiles(metaDirectory());
            if (StandaloneRecovery.appliesTo(metaDirectory())) {
                StandaloneRecovery preview = StandaloneRecovery.run(metaDirectory(), false);
                if (execute) {
                    requireConsent(revocations(preview));
                }
                confirmation.ask(() -> findings(preview));
                show(execute ? StandaloneRecovery.run(metaDirectory(), true) : preview, execute);
                return ExitCode.DONE;
            }
            QuorumRecovery recovery = QuorumRecovery.plan(metaDirectory());
            RecoveryPlan plan = RecoveryPlan.of(recovery.identity().brokerId(), recovery.after());
            if (execute) {
                requireConsent(revocations(recovery.before()));
                confirmation.ask(() -> findings(recovery, plan, false) + "The other brokers must be lost for good.");
                recovery.recover();
            }
            String nextStep = execute
                    ? "Start the broker as usual. The old metadata is kept in " + metaDirectory() + ".\n"
                    : "Nothing was changed. If the other brokers are lost for good, run this again with "
                            + executeOptions(revocations(recovery.before())) + ".\n";
            printTextOrJson(findings(recovery, plan, execute) + nextStep, toJson(recovery, plan));
            return ExitCode.DONE;
        } catch (IOException e) {
            throw CliException.failed(
                    "Cannot recover this broker: " + e.getMessage()
                            + ". --data must be the data directory of a stopped broker.",
                    e);
        }
    }

    /** A single broker knows whether it has lost changes. The rest of a cluster does not. */
    private static String revocations(StandaloneRecovery recovery) {
        return recovery.lostChanges() > 0 || recovery.wasMember() ? revocations(recovery.image()) : "";
    }

    /** Describes the access that an older image may give back; empty for a cluster that restricts nobody. */
    private static String revocations(ClusterImage image) {
        return image.users().isEmpty() && !image.access().enforced()
                ? ""
                : "This metadata may lack the latest changes of access: removed ACLs, users and passwords would be valid again,"
                        + " and new denials would be missing. Block the clients' access to the broker until you have repeated"
                        + " those changes. The brokers list them in audit-changes.log.\n";
    }

    private void requireConsent(String revocations) {
        if (!revocations.isEmpty() && !allowsLostRevocations) {
            throw CliException.usage(
                    revocations + "Nothing was changed. To go on, run this again with " + ALLOW_LOST_REVOCATIONS + '.');
        }
    }

    private String executeOptions(String revocations) {
        return confirmation.executeOption()
                + (revocations.isEmpty() || allowsLostRevocations ? "" : ", and with " + ALLOW_LOST_REVOCATIONS);
    }

    private static String findings(StandaloneRecovery recovery) {
        ClusterImage image = recovery.image();
        return "The metadata of this single broker has " + image.topics().size() + " topic(s) and "
                + image.users().size() + " user(s). ACLs are "
                + (image.access().enforced() ? "" : "not ") + "enforced. It lacks "
                + recovery.lostChanges() + " known version(s).\n"
                + "Lost changes of users, ACLs and configuration are undone.\n"
                + revocations(recovery)
                + heldRetention(recovery.heldRetention())
                + laterPoints(image)
                + (recovery.wasMember()
                        ? "This broker has belonged to a cluster. If that still exists, start the broker with --join instead.\n"
                        : "");
    }

    private static String heldRetention(List<HeldRetention.Setting> settings) {
        return settings.isEmpty()
                ? ""
                : "Retention is turned off, because a lost change may have made it longer. Check these values, and put them back"
                        + " before the disks are full:\n"
                        + settings.stream()
                                .map(setting -> "  " + command(setting) + '\n')
                                .collect(Collectors.joining());
    }

    private static String command(HeldRetention.Setting setting) {
        ConfigResource resource = setting.resource();
        String option = resource.type() == ConfigResource.Type.TOPIC ? " --topic " : " --broker ";
        return "millrace config "
                + setting.value()
                        .map(value -> "set " + setting.key() + '=' + value)
                        .orElse("reset " + setting.key())
                + (resource.name().isEmpty() ? "" : option + resource.name());
    }

    private void show(StandaloneRecovery recovery, boolean execute) {
        ClusterImage image = recovery.image();
        printResult(
                findings(recovery)
                        + (execute
                                ? "Start the broker, check these settings, and run 'millrace topic unknown'. The old metadata is kept in "
                                        + metaDirectory() + '.'
                                : "Nothing was changed. To continue with this metadata, run this again with "
                                        + executeOptions(revocations(recovery)) + "."),
                "clusterId",
                image.clusterId().toString(),
                "broker",
                recovery.identity().brokerId(),
                "version",
                image.version(),
                "executed",
                execute,
                "topics",
                image.topics().size(),
                "lostVersions",
                recovery.lostChanges(),
                "restoreRetention",
                recovery.heldRetention().stream()
                        .map(ClusterRecoverCommand::command)
                        .toList());
    }

    private static String findings(QuorumRecovery recovery, RecoveryPlan plan, boolean isDone) {
        int id = recovery.identity().brokerId();
        String others = recovery.before().members().values().stream()
                .filter(broker -> broker.id() != id)
                .map(broker -> "broker " + broker.id() + " (" + broker.address() + ')')
                .collect(Collectors.joining(", "));
        return "Broker " + id + " of cluster " + recovery.identity().clusterId() + ", metadata version "
                + recovery.before().version() + ", " + (isDone ? "is now alone in its cluster" : "would be alone")
                + (others.isEmpty() ? "" : ", without " + others) + ".\n\n"
                + "With all committed records: "
                + PartitionNames.count(plan.complete().size()) + ".\n"
                + problem(
                        "May lack the newest records",
                        plan.incomplete(),
                        "They get a leader only with unclean.leader.election.enable=true on the topic.")
                + problem(
                        "Without a replica here",
                        plan.missing(),
                        "Their records are lost, unless another broker with a replica joins.")
                + "Partitions with fewer in-sync replicas than min.insync.replicas commit nothing until brokers join. To use"
                + " this broker alone, start it and run 'millrace config set min.insync.replicas=1'.\n"
                + revocations(recovery.before())
                + laterPoints(recovery.after()) + '\n';
    }

    /** The recovered metadata can be older than the first use of the store. */
    private static String laterPoints(ClusterImage image) {
        return AgreedStore.marker(image)
                        .map(marker -> "The object store may have later restore points, which stay. 'millrace restore "
                                + marker.url())
                        .orElse("If the cluster has an object store, its restore points stay. 'millrace restore URL")
                + " --list' shows them.\n";
    }

    private static String problem(String problem, List<TopicPartition> partitions, String consequence) {
        return partitions.isEmpty()
                ? ""
                : problem + ": " + PartitionNames.summary(partitions) + ". " + consequence + '\n';
    }

    private Map<String, @Nullable Object> toJson(QuorumRecovery recovery, RecoveryPlan plan) {
        return JsonText.object(
                "clusterId",
                recovery.identity().clusterId().toString(),
                "broker",
                recovery.identity().brokerId(),
                "version",
                recovery.before().version(),
                "executed",
                !confirmation.isDryRun(),
                "led",
                names(plan.complete()),
                "behind",
                names(plan.incomplete()),
                "elsewhere",
                names(plan.missing()));
    }

    private static List<String> names(List<TopicPartition> partitions) {
        return partitions.stream().map(TopicPartition::toString).toList();
    }
}
