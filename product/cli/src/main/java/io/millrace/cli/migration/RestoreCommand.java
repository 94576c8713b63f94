package io.millrace.cli.migration;

import io.millrace.cli.command.ClientOptions;
import io.millrace.migration.backup.RestoreRun;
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
public final class RestoreCommand extends TransferCommand {
    @Parameters(paramLabel = "PATH", description = "A backup file, or a directory, whose latest backup is used.")
    Path path = Path.of("");

    @Mixin
    TopicOptions topics = new TopicOptions();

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
        var restore = new RestoreRun(path, this);
        try (var target = connect(client)) {
            return printReport(
                    restore.restore(target, topics.selection(), config, options.settings(), omissions.allowed));
        }
    }
}
