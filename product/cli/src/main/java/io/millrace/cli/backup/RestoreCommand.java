package io.millrace.cli.backup;

import io.millrace.cli.command.ClientOptions;
import io.millrace.cli.command.ResultCommand;
import io.millrace.cli.transfer.ClusterCopy;
import io.millrace.cli.transfer.ClusterPolicies;
import io.millrace.cli.transfer.ClusterSnapshot;
import io.millrace.cli.transfer.OmissionOption;
import io.millrace.cli.transfer.TargetOptions;
import io.millrace.cli.transfer.TopicSelection;
import io.millrace.cli.transfer.TransferReport;
import io.millrace.cli.transfer.TransferWarnings;
import io.millrace.cli.transfer.records.ClusterLogs;
import io.millrace.cli.transfer.records.PartitionWorkers;
import io.millrace.metadata.config.keys.TopicConfigs;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code millrace restore}. */
@Command(
        name = "restore",
        header = "Copy a backup into a running cluster.",
        description = """
        Restores topics, records with their offsets and timestamps, and the offsets of groups. Without --topic it also
        restores ACLs, quotas and dynamic configuration. It rejects topics that have other records, and continues where it
        stopped when you run it again.\
        """,
        footer = OmissionOption.HELP + """

        Examples:
          millrace restore backups/
          millrace restore orders.backup --topic orders --verify\
        """)
public final class RestoreCommand extends ResultCommand {
    @Parameters(paramLabel = "PATH", description = "A backup file, or a directory, whose latest backup is used.")
    Path path = Path.of("");

    @Mixin
    TopicSelection selection = new TopicSelection();

    @Option(
            names = "--config",
            paramLabel = "KEY=VALUE",
            description =
                    "Topic configuration that replaces the saved one. retention.ms=-1 keeps records that have expired since the backup.")
    Map<String, String> config = new LinkedHashMap<>();

    @Mixin
    TargetOptions options = new TargetOptions();

    @Mixin
    OmissionOption omissions = new OmissionOption();

    @Mixin
    ClientOptions client = new ClientOptions();

    @Override
    public Integer call() {
        try {
            Path file = BackupPaths.toRead(path);
            Map<String, Object> properties = client.withUserProperties(client.connect()); // also sets the log level
            config.forEach(TopicConfigs.catalogue()::parse);
            try (FileChannel channel = FileChannel.open(file)) {
                TransferReport report = restore(new BackupReader(file, channel), properties);
                report.add("The backup was " + file, "file", file.toString());
                print(report.text(json));
                return report.exitCode();
            }
        } catch (IOException | UncheckedIOException e) {
            throw BackupPaths.failure("read", path, e);
        }
    }

    private TransferReport restore(BackupReader backup, Map<String, Object> properties) {
        ClusterSnapshot all = backup.snapshot().withTopicConfig(config);
        ClusterSnapshot chosen = all.only(selection.select(all.topicNames()))
                .with(selection.isWholeCluster() ? all.policies() : ClusterPolicies.NONE);
        try (var target = new ClusterLogs(properties)) {
            var warnings = new TransferWarnings(err());
            var copy = new ClusterCopy(backup, target, options, new PartitionWorkers(err()), warnings);
            copy.copy(chosen);
            copy.warnOfExpiredRecords(chosen, System.currentTimeMillis());
            var report = new TransferReport("Restored", copy.copied(), chosen, warnings, omissions);
            report.addVerification(copy.verify(chosen), options.verifiesAll());
            return report;
        }
    }
}
