package io.millrace.cli.migration;

import io.millrace.cli.command.BootstrapServers;
import io.millrace.cli.command.CliException;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.command.OAuthLocations;
import io.millrace.cli.command.PropertiesFile;
import io.millrace.client.AdminResponses;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.clients.CommonClientConfigs;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.TimeoutException;
import org.jspecify.annotations.Nullable;

/** Reaches the cluster that {@code --from} names. */
final class SourceClient {
    private SourceClient() {}

    /** Takes nothing from the properties for the other cluster: the source must not get that login. */
    static Map<String, Object> properties(String from, @Nullable Path fromConfig, String clientId, int timeoutMs) {
        Map<String, Object> properties = new HashMap<>(Map.of(
                CommonClientConfigs.CLIENT_ID_CONFIG, clientId,
                CommonClientConfigs.REQUEST_TIMEOUT_MS_CONFIG, timeoutMs,
                CommonClientConfigs.DEFAULT_API_TIMEOUT_MS_CONFIG, timeoutMs,
                CommonClientConfigs.METRIC_REPORTER_CLASSES_CONFIG, ""));
        properties.putAll(settings(fromConfig));
        OAuthLocations.allow(properties);
        properties.put(CommonClientConfigs.BOOTSTRAP_SERVERS_CONFIG, from);
        new BootstrapServers(from).connectionError().ifPresent(error -> {
            throw new CliException(
                    ExitCode.UNREACHABLE, "Cannot connect to the source " + from + ": " + error + ". Check --from.");
        });
        return properties;
    }

    static Map<String, String> settings(@Nullable Path fromConfig) {
        return fromConfig == null ? Map.of() : PropertiesFile.read("--from-config", fromConfig);
    }

    static Collection<Node> brokers(Admin source, String from) {
        try {
            return AdminResponses.await(source.describeCluster().nodes());
        } catch (AuthenticationException | TimeoutException e) {
            throw new CliException(
                    e instanceof TimeoutException ? ExitCode.UNREACHABLE : ExitCode.FAILED,
                    "Cannot use the source " + from + " (" + e.getMessage()
                            + "). Put its security.protocol and login into a file for --from-config.",
                    e);
        }
    }
}
