package io.millrace.cli.context;

import io.millrace.cli.command.CliException;
import io.millrace.cli.command.Contexts;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.command.PropertiesFile;
import io.millrace.cli.command.ResultCommand;
import io.millrace.cli.registry.RegistryOptions;
import io.millrace.formats.registry.HttpRegistryTransport;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.CommonClientConfigs;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code millrace context set}. */
@Command(
        name = "set",
        header = "Create or change a context.",
        description = "Saves address and login in a file that only you can read. Settings that you do not name stay.",
        footer = """
        Examples:
          millrace context set local --bootstrap 127.0.0.1:9092
          millrace context set prod --client-config admin.properties\
        """)
final class ContextSetCommand extends ResultCommand {
    static final String BOOTSTRAP = CommonClientConfigs.BOOTSTRAP_SERVERS_CONFIG;

    @Parameters(paramLabel = "NAME", description = "Name of the context.")
    String name = "";

    @Option(
            names = {"-b", "--bootstrap"},
            paramLabel = "HOST:PORT",
            description = "Address of a broker, or several separated by commas.")
    @Nullable
    String bootstrap;

    @Option(
            names = "--client-config",
            paramLabel = "FILE",
            description = "Copy the settings of this properties file for Kafka's Java clients.")
    @Nullable
    Path clientConfig;

    @Option(
            names = {"-X", "--property"},
            paramLabel = "KEY=VALUE",
            description = "Property for Kafka's Java clients.")
    Map<String, String> properties = new LinkedHashMap<>();

    @Option(
            names = "--registry",
            paramLabel = "URL",
            description = "External schema registry. An empty URL selects the registry of the cluster.")
    @Nullable
    String registry;

    @Override
    public Integer call() {
        Contexts contexts = Contexts.ofUser();
        Map<String, String> settings = new HashMap<>(contexts.names().contains(name) ? contexts.read(name) : Map.of());
        if (clientConfig != null) {
            settings.putAll(PropertiesFile.read("--client-config", clientConfig));
        }
        settings.putAll(properties);
        if (bootstrap != null) {
            settings.put(BOOTSTRAP, bootstrap);
        }
        if (registry != null && registry.isBlank()) {
            settings.remove(HttpRegistryTransport.URL);
        } else if (registry != null) {
            var _ = RegistryOptions.withoutLogin(registry); // rejects an invalid URL
            settings.put(HttpRegistryTransport.URL, registry);
        }
        String address = settings.getOrDefault(BOOTSTRAP, "");
        if (!Stream.of(address.split(",", -1)).allMatch(each -> each.strip().matches("\\S+:\\d{1,5}"))) {
            throw CliException.usage("A context needs the address of a broker, but it has '" + address
                    + "'. Add --bootstrap HOST:PORT.");
        }
        // The context is used from other working directories.
        settings.replaceAll((key, value) -> key.endsWith("store.location") && !value.isBlank()
                ? Path.of(value).toAbsolutePath().toString()
                : value);
        contexts.save(name, settings);
        printResult(
                "Saved context " + name + " for " + address + ". Use it with --context " + name
                        + " or 'millrace context use " + name + "'.",
                "context",
                name,
                "bootstrap",
                address,
                "file",
                contexts.file(name).toString());
        return ExitCode.DONE;
    }
}
