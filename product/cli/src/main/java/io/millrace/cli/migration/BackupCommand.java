package io.millrace.cli.migration;

import io.millrace.cli.command.ClientOptions;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.command.StopSignal;
import io.millrace.migration.backup.BackupRun;
import java.util.concurrent.CancellationException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code millrace backup}. */
@Command(
        name = "backup",
        header = "Save topics and metadata of a running cluster in a file.",
        description = """
        Saves the records that exist when it starts, topic configurations, offsets of groups, schemas, ACLs, quotas,
        dynamic configuration and the names of users. It saves no passwords of users, and those of connectors only with
        --with-passwords. Clients can keep working.\
        """,
        footer = OmissionOption.HELP + """

        Examples:
          millrace backup backups/
          millrace backup orders.backup --topic 'orders*'\
        """)
public final class BackupCommand extends TransferCommand {
    @Parameters(
            paramLabel = "PATH",
            description = "A new file, or a directory, in which the file is named by the time.")
    String path = "";

    @Mixin
    TopicOptions topics = new TopicOptions();

    @Mixin
    SchemasOption schemas = new SchemasOption();

    @Option(
            names = "--with-passwords",
            description =
                    "Save all settings of connectors, also passwords and others that are not known to be harmless.")
    boolean withPasswords;

    @Mixin
    OmissionOption omissions = new OmissionOption();

    @Mixin
    ClientOptions client = new ClientOptions();

    @Override
    public Integer call() {
        var backup = new BackupRun(path, this);
        var signal = new StopSignal(ClientOptions.STOP_TIMEOUT);
        signal.onSignal(backup::stop);
        int exitCode = ExitCode.FAILED;
        try (var source = connect(client)) {
            exitCode = printReport(backup.save(
                    source,
                    new BrokerCut(source),
                    topics.selection(),
                    !schemas.excluded,
                    withPasswords,
                    omissions.allowed));
        } catch (CancellationException e) {
            warning("Stopped. No backup was written.");
        } finally {
            signal.finished(exitCode);
        }
        return exitCode;
    }
}
