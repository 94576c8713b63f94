package io.millrace.cli.migration;

import static io.millrace.cli.command.AdminCommand.await;

import io.millrace.cli.command.CliException;
import io.millrace.cli.command.ClientOptions;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.command.StopSignal;
import io.millrace.formats.registry.HttpRegistryTransport;
import io.millrace.migration.cluster.ClusterIdentity;
import io.millrace.migration.live.MigrationRun;
import io.millrace.migration.records.ClusterLogs;
import io.millrace.migration.schemas.ClusterSchemas;
import io.millrace.migration.schemas.ExternalSchemas;
import io.millrace.migration.schemas.SchemaOrigin;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.apache.kafka.common.Node;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code millrace migrate}. */
@Command(
        name = "migrate",
        header = "Copy a running Kafka cluster, with the same offsets.",
        description = """
        Copies topics with their configuration, records with their offsets and timestamps, and the offsets of groups.
        Without --topic it also copies ACLs, quotas, dynamic configuration, and the users in --passwords. It follows the
        source until Ctrl-C, and continues where it stopped when you run it again. It changes nothing in the source.

        To switch over, stop the clients and this command, and run it with --once. When it reports "Ready to switch",
        start the clients with the new address.
        Schemas keep their ids and versions. They come from --from-registry, or from the source if that is Millrace.\
        """,
        footer = OmissionOption.HELP + """

        Examples:
          millrace migrate --from old:9092 --bootstrap new:9092
          millrace migrate --from old:9092 --bootstrap new:9092 --once --verify
          millrace migrate --from old:9092 --from-registry http://old:8081
          millrace migrate --from old:9093 --from-config old.properties --topic 'a*'\
        """)
public final class MigrateCommand extends TransferCommand {
    @Option(
            names = "--from",
            paramLabel = "HOST:PORT",
            required = true,
            description = "Address of a broker of the source. --bootstrap is the target.")
    String from = "";

    @Option(
            names = "--from-config",
            paramLabel = "FILE",
            description =
                    "Properties file for Kafka's Java clients, with the login for the source. For --from-registry it can have"
                            + " basic.auth.user.info, bearer.auth.token and schema.registry.ssl.*.")
    @Nullable
    Path fromConfig;

    @Option(
            names = "--from-registry",
            paramLabel = "URL",
            description =
                    "Schema registry of the source, with Confluent's REST API. Its schemas are copied before the records.")
    @Nullable
    String fromRegistry;

    @Option(names = "--once", description = "Copy what the source has now, verify it, and exit.")
    boolean once;

    @Mixin
    TopicOptions topics = new TopicOptions();

    @Mixin
    TargetOptions options = new TargetOptions();

    @Mixin
    OmissionOption omissions = new OmissionOption();

    @Mixin
    ClientOptions client = new ClientOptions();

    @Override
    public Integer call() {
        if (options.verifyAll && !once) {
            throw CliException.usage("--verify compares the records when the copy ends: add --once.");
        }
        if (fromRegistry == null) {
            return migrate(
                    source -> options.schemas.excluded ? Optional.empty() : Optional.of(new ClusterSchemas(source)));
        }
        if (options.schemas.excluded) {
            throw CliException.usage("--from-registry copies schemas: omit it, or --no-schemas.");
        }
        try (var transport = registryTransport(fromRegistry);
                var schemas = new ExternalSchemas(transport, HttpRegistryTransport.withoutLogin(fromRegistry))) {
            return migrate(_ -> Optional.of(schemas));
        }
    }

    private HttpRegistryTransport registryTransport(String url) {
        if (url.contains("@")) {
            throw CliException.usage(
                    "--from-registry must have no login, which other users of this machine could see. Put "
                            + HttpRegistryTransport.USER_INFO + "=USER:PASSWORD into the file of --from-config.");
        }
        try {
            return new HttpRegistryTransport(
                    url, SourceClient.settings(fromConfig), Duration.ofMillis(client.timeoutMs()));
        } catch (IllegalArgumentException e) {
            throw CliException.usage(e.getMessage() + '.', e);
        }
    }

    private int migrate(Function<ClusterLogs, Optional<SchemaOrigin>> schemas) {
        var signal = new StopSignal(ClientOptions.STOP_TIMEOUT);
        int exitCode = ExitCode.FAILED;
        try (var target = connect(client);
                var source = new ClusterLogs(
                        SourceClient.properties(from, fromConfig, "millrace-migrate", client.timeoutMs()))) {
            requireTwoClusters(source, target);
            var migration = new MigrationRun(
                    source,
                    schemas.apply(source),
                    target,
                    topics.selection(),
                    options.settings(),
                    omissions.allowed,
                    this);
            signal.onSignal(migration::stop);
            int reported = printReport(once ? migration.once() : migration.follow());
            exitCode = once && migration.isStopped() ? ExitCode.FAILED : reported;
        } finally {
            signal.finished(exitCode);
        }
        return exitCode;
    }

    private void requireTwoClusters(ClusterLogs source, ClusterLogs target) {
        Set<Node> sourceBrokers = Set.copyOf(SourceClient.brokers(source.admin(), from));
        if (await(target.admin().describeCluster().nodes()).stream().anyMatch(sourceBrokers::contains)
                || ClusterIdentity.read(source.admin()).isSameCluster(ClusterIdentity.read(target.admin()))) {
            throw CliException.usage("--from " + from + " and --bootstrap " + client.bootstrap()
                    + " are the same cluster. Give the address of the new cluster with --bootstrap.");
        }
    }
}
