package io.millrace.cli.registry;

import io.millrace.cli.command.CliException;
import io.millrace.cli.command.ClientOptions;
import io.millrace.formats.registry.HttpRegistryTransport;
import io.millrace.migration.records.ClusterLogs;
import io.millrace.migration.records.ClusterRegistry;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The option that chooses between the cluster's own schema registry and an external one. */
public final class RegistryOptions {
    @Option(
            names = "--registry",
            paramLabel = "URL",
            order = 0,
            description = {
                "External schema registry. Default: schema.registry.url in the --client-config file or the context, or",
                "the registry of the cluster."
            })
    @Nullable
    String url;

    /** Connects at the first request, so that saved settings of a registry matter only to a command that needs it. */
    public RegistryConnection open(ClientOptions client) {
        String address = url == null || url.isBlank() ? null : withoutLogin(url);
        return new RegistryConnection(() -> connect(client, address));
    }

    private RegistryConnection.Opened connect(ClientOptions client, @Nullable String address) {
        Map<String, String> settings = new HashMap<>();
        client.withUserProperties(new HashMap<>()).forEach((name, value) -> settings.put(name, value.toString()));
        String saved = settings.getOrDefault(HttpRegistryTransport.URL, "");
        String chosen = url == null ? saved : url;
        Duration timeout = Duration.ofMillis(client.timeoutMs());
        if (chosen.isBlank()) {
            var cluster = new ClusterLogs(client.withUserProperties(client.connect()));
            return new RegistryConnection.Opened(new ClusterRegistry(cluster, timeout), cluster::close);
        }
        // A saved login belongs to the URL that is saved with it.
        boolean isOther =
                address != null && !saved.isBlank() && !withoutLogin(saved).equals(address);
        try {
            var http = new HttpRegistryTransport(chosen, isOther ? client.properties() : settings, timeout);
            return new RegistryConnection.Opened(http, http::close);
        } catch (IllegalArgumentException e) {
            throw invalid(e);
        }
    }

    /** @throws CliException if the URL is invalid */
    public static String withoutLogin(String urls) {
        try {
            return HttpRegistryTransport.withoutLogin(urls);
        } catch (IllegalArgumentException e) {
            throw invalid(e);
        }
    }

    private static CliException invalid(IllegalArgumentException cause) {
        return CliException.usage(cause.getMessage() + '.', cause);
    }
}
