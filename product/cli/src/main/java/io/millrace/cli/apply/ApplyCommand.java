package io.millrace.cli.apply;

import io.millrace.cli.apply.cluster.ChangeSender;
import io.millrace.cli.apply.cluster.ClusterStateReader;
import io.millrace.cli.apply.file.DesiredFiles;
import io.millrace.cli.apply.plan.ChangeRequest;
import io.millrace.cli.apply.plan.DesiredState;
import io.millrace.cli.apply.plan.Plan;
import io.millrace.cli.apply.plan.Prefixes;
import io.millrace.cli.command.ClientOptions;
import io.millrace.cli.command.Confirmation;
import io.millrace.cli.command.ResultCommand;
import io.millrace.cli.command.StopSignal;
import io.millrace.cli.connector.ConnectorClient;
import io.millrace.cli.registry.RegistryConnection;
import io.millrace.cli.registry.RegistryOptions;
import io.millrace.metadata.standby.StandbyLink;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.config.SaslConfigs;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code millrace apply}. */
@Command(
        name = "apply",
        header = "Make topics, access, schemas and connectors match files.",
        description = """
        Checks everything before the first change, and can be repeated after a failure.
        'millrace export' prints the format. Strimzi's KafkaTopic files work, too. With --dry-run, the exit code is 5 if something
        would change.\
        """,
        footer = """
        Examples:
          millrace apply cluster.yaml --dry-run
          millrace apply teams/
          millrace apply teams/ --prune --allow-removal=acls,userGroups\
        """)
public final class ApplyCommand extends ResultCommand {
    @Parameters(
            arity = "1..*",
            paramLabel = "FILE_OR_DIRECTORY",
            description = "YAML files, directories with them, or - for stdin.")
    List<Path> paths = List.of();

    @Mixin
    Confirmation confirmation = new Confirmation();

    @Option(names = "--prune", description = "Also delete what the files lack, within the prefixes that they name.")
    boolean prune;

    @Option(
            names = "--allow-removal",
            arity = "0..1",
            paramLabel = "KINDS",
            preprocessor = AllowedRemovals.AttachedValue.class,
            description = {
                "Allow changes that remove data or access. After an equals sign, only those of some kinds: topics,",
                "topicConfigs (such as a shorter retention), partitions (more of them move keys),",
                "queues, acls, users, userGroups, quotas, limits, schemas, connectors, tables."
            })
    List<String> allowRemoval = new ArrayList<>();

    @Mixin
    RegistryOptions registry = new RegistryOptions();

    @Mixin
    ClientOptions client = new ClientOptions();

    @Override
    public Integer call() {
        client.configureLogging();
        AllowedRemovals allowed = AllowedRemovals.parse(allowRemoval);
        DesiredState desired = DesiredFiles.read(paths);
        try (Admin admin = client.admin();
                RegistryConnection schemas = registry.open(client);
                var signal = new StopSignal(ClientOptions.STOP_TIMEOUT)) {
            Prefixes pruned = prune ? desired.prefixes() : Prefixes.NONE;
            Optional<String> login = login();
            var report = new ApplyReport(this::printTextOrJson, this::warn);
            var run = new ApplyRun(
                    () -> Plan.of(
                            desired,
                            ClusterStateReader.read(admin, schemas.client(), login, desired.resources(), pruned),
                            prune),
                    new ChangeSender(admin, schemas.client(), this::putConnector, report::warn),
                    desired.places(),
                    report);
            signal.onSignal(() -> signal.finished(run.stop()));
            int exitCode = confirmation.isDryRun() ? run.dryRun(allowed) : run.apply(allowed, confirmation::ask);
            signal.finished(exitCode);
            return exitCode;
        }
    }

    private Optional<String> login() {
        String key = SaslConfigs.SASL_JAAS_CONFIG;
        return StandbyLink.user(Map.of(
                key,
                client.withUserProperties(new HashMap<>()).getOrDefault(key, "").toString()));
    }

    private void putConnector(String name, ChangeRequest.PutConnector put) {
        Map<String, String> config = new TreeMap<>(put.config());
        config.put("name", name);
        try (var connectors = new ConnectorClient(client, put.workers())) {
            var _ = connectors.put(name, config, true);
        }
    }
}
