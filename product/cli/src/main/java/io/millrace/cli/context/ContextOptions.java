package io.millrace.cli.context;

import io.millrace.cli.command.CliException;
import io.millrace.cli.command.Contexts;
import io.millrace.cli.command.PropertiesFile;
import io.millrace.cli.registry.RegistryOptions;
import io.millrace.formats.registry.HttpRegistryTransport;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.CommonClientConfigs;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that change the settings of a context. */
final class ContextOptions {
    static final String BOOTSTRAP = CommonClientConfigs.BOOTSTRAP_SERVERS_CONFIG;

    @Option(
            names = {"-b", "--bootstrap"},
            paramLabel = "HOST:PORT",
            description = "Address of a broker, or several separated by commas.")
    @Nullable
    String bootstrap;

    @Option(names = "--bootstrap-server", paramLabel = "LIST", description = "The same as --bootstrap.")
    void bootstrapServer(String addresses) {
        bootstrap = addresses;
    }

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

    /** Returns the settings that a context has with these options. Does not save them. */
    Map<String, String> applyTo(Contexts contexts, String name) {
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
        return settings;
    }
}
