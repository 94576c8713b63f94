package io.millrace.cli.backup;

import static io.millrace.cli.command.AdminCommand.await;

import io.millrace.cli.command.ClientOptions;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.command.ResultCommand;
import io.millrace.cli.command.StopSignal;
import io.millrace.cli.transfer.ClusterPolicies;
import io.millrace.cli.transfer.ClusterSnapshot;
import io.millrace.cli.transfer.OmissionOption;
import io.millrace.cli.transfer.PolicyReader;
import io.millrace.cli.transfer.SnapshotReader;
import io.millrace.cli.transfer.TopicDefinition;
import io.millrace.cli.transfer.TopicSelection;
import io.millrace.cli.transfer.TransferReport;
import io.millrace.cli.transfer.TransferWarnings;
import io.millrace.cli.transfer.records.BatchCounts;
import io.millrace.cli.transfer.records.ClusterLogs;
import io.millrace.cli.transfer.records.PartitionWorkers;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CancellationException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code millrace backup}. */
@Command(
        name = "backup",
        header = "Save topics and metadata of a running cluster in a file.",
        description = """
        Saves the records that exist when it starts, topic configurations, offsets of groups, ACLs, quotas, dynamic
        configuration and the names of users. It saves no passwords. Clients can keep working.\
        """,
        footer = OmissionOption.HELP + """

        Examples:
          millrace backup backups/
          millrace backup orders.backup --topic 'orders*'\
        """)
public final class BackupCommand extends ResultCommand {
    @Parameters(
            paramLabel = "PATH",
            description = "A new file, or a directory, in which the file is named by the time.")
    String path = "";

    @Mixin
    TopicSelection selection = new TopicSelection();

    @Mixin
    OmissionOption omissions = new OmissionOption();

    @Mixin
    ClientOptions client = new ClientOptions();

    @Override
    public Integer call() {
        Path file = BackupPaths.toWrite(path);
        var workers = new PartitionWorkers(err());
        var signal = new StopSignal(ClientOptions.STOP_TIMEOUT);
        signal.onSignal(workers::stop);
        int exitCode = ExitCode.FAILED;
        try (var source = new ClusterLogs(client.withUserProperties(client.connect()));
                var writer = new BackupWriter(file)) {
            TransferReport report = save(source, writer, workers);
            report.add("The backup is in " + file, "file", file.toString());
            print(report.text(json));
            exitCode = report.exitCode();
        } catch (CancellationException e) {
            err().println("millrace: Stopped. No backup was written.");
            err().flush();
        } catch (IOException | UncheckedIOException e) {
            throw BackupPaths.failure("write", file, e);
        } finally {
            signal.finished(exitCode);
        }
        return exitCode;
    }

    private TransferReport save(ClusterLogs source, BackupWriter writer, PartitionWorkers workers) throws IOException {
        var warnings = new TransferWarnings(err());
        var reader = new SnapshotReader(source, warnings);
        await(source.admin().describeCluster().nodes()); // reports a wrong security protocol without retries
        List<TopicDefinition> topics = reader.topics(selection);
        ClusterPolicies policies = new PolicyReader(source.admin(), "cluster", selection.isWholeCluster(), warnings)
                .read(ClusterPolicies.NONE);
        ClusterSnapshot snapshot =
                ConsistentSnapshot.take(source.admin(), () -> reader.snapshot(topics, policies), warnings);
        var saved = new BatchCounts();
        workers.run(
                "Saving", snapshot.ranges(), (range, progress) -> writer.save(source, range, saved.andThen(progress)));
        writer.finish(snapshot);
        return new TransferReport("Saved", saved, snapshot, warnings, omissions);
    }
}
