package io.millrace.cli;

import io.millrace.cli.acl.AclCommand;
import io.millrace.cli.apply.ApplyCommand;
import io.millrace.cli.apply.ExportCommand;
import io.millrace.cli.bench.BenchCommand;
import io.millrace.cli.cluster.ClusterCommand;
import io.millrace.cli.command.CommandGroup;
import io.millrace.cli.completion.CompletionCommand;
import io.millrace.cli.config.ConfigCommand;
import io.millrace.cli.connect.ConnectCommand;
import io.millrace.cli.connector.ConnectorCommand;
import io.millrace.cli.context.ContextCommand;
import io.millrace.cli.context.LoginCommand;
import io.millrace.cli.context.LogoutCommand;
import io.millrace.cli.context.WhoamiCommand;
import io.millrace.cli.doctor.DoctorCommand;
import io.millrace.cli.find.FindCommand;
import io.millrace.cli.group.GroupCommand;
import io.millrace.cli.group.QueueCommand;
import io.millrace.cli.log.LogCommand;
import io.millrace.cli.migration.BackupCommand;
import io.millrace.cli.migration.MigrateCommand;
import io.millrace.cli.migration.RestoreCommand;
import io.millrace.cli.migration.StandbyCommand;
import io.millrace.cli.quota.QuotaCommand;
import io.millrace.cli.record.ConsumeCommand;
import io.millrace.cli.record.ProduceCommand;
import io.millrace.cli.record.ReplayCommand;
import io.millrace.cli.schema.SchemaCommand;
import io.millrace.cli.sql.SqlCommand;
import io.millrace.cli.table.TableCommand;
import io.millrace.cli.topic.TopicCommand;
import io.millrace.cli.transaction.TransactionCommand;
import io.millrace.cli.user.UserCommand;
import io.millrace.server.ProgramVersion;
import picocli.CommandLine.Command;
import picocli.CommandLine.IVersionProvider;
import picocli.CommandLine.Option;

/** The {@code millrace} command itself: its help lists the subcommands. */
@Command(
        name = "millrace",
        header = "Event streaming with the Apache Kafka protocol.",
        versionProvider = MillraceCommand.class,
        subcommands = {
            MillraceCommand.Start.class,
            ProduceCommand.class,
            ConsumeCommand.class,
            FindCommand.class,
            ReplayCommand.class,
            SqlCommand.class,
            TableCommand.class,
            TopicCommand.class,
            GroupCommand.class,
            QueueCommand.class,
            SchemaCommand.class,
            ConfigCommand.class,
            TransactionCommand.class,
            ClusterCommand.class,
            UserCommand.class,
            AclCommand.class,
            QuotaCommand.class,
            ExportCommand.class,
            ApplyCommand.class,
            MigrateCommand.class,
            StandbyCommand.class,
            BackupCommand.class,
            RestoreCommand.class,
            LogCommand.class,
            BenchCommand.class,
            ConnectCommand.class,
            ConnectorCommand.class,
            DoctorCommand.class,
            LoginCommand.class,
            LogoutCommand.class,
            WhoamiCommand.class,
            ContextCommand.class,
            CompletionCommand.class
        },
        footer = """
            'millrace help COMMAND' explains a command, with examples.

            Examples, each in its own terminal:
              millrace start
              echo hello | millrace produce greetings
              millrace consume greetings

            Commands connect to the broker at MILLRACE_BOOTSTRAP, to that of the current context, or to 127.0.0.1:9092.

            Exit codes:
              0  success
              1  the operation failed or was rejected
              2  invalid options or configuration
              3  no broker, schema registry or identity provider responded
              4  no such topic, partition, record, group, transaction, subject, table or connector
              5  'apply --dry-run' has found changes\
            """)
final class MillraceCommand extends CommandGroup implements IVersionProvider {
    @Option(
            names = {"-V", "--version"},
            versionHelp = true,
            description = "Show the version.")
    boolean version;

    @Override
    public String[] getVersion() {
        return new String[] {"Millrace " + ProgramVersion.current().text()};
    }

    /** Only lists {@code start} in the help. {@link Main} runs it without picocli. */
    @Command(name = "start", header = "Run a broker.")
    static final class Start {}
}
