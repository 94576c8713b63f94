package io.millrace.cli.command;

import io.millrace.client.ClusterAdmin;
import io.millrace.metadata.config.keys.BrokerBearerTokenKeys;
import io.millrace.server.logging.ConsoleLogging;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.CommonClientConfigs;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.config.SaslConfigs;
import org.apache.kafka.common.network.Selectable;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Options of all commands that connect to a broker, and the client configuration that follows from them. */
public final class ClientOptions {
    /** Time limit for closing a client after Ctrl-C. */
    public static final Duration STOP_TIMEOUT = Duration.ofSeconds(10);

    private static final String BOOTSTRAP = CommonClientConfigs.BOOTSTRAP_SERVERS_CONFIG;
    private static final String DEFAULT_BOOTSTRAP = "127.0.0.1:9092";
    private static final int MAX_TIMEOUT_SECONDS = 86_400;

    private String clientId = "millrace-cli";

    @Option(
            names = {"-b", "--bootstrap"},
            paramLabel = "HOST:PORT",
            description = {
                "Address of a broker, or several separated by commas. Default: MILLRACE_BOOTSTRAP, bootstrap.servers"
                        + " in the",
                "--client-config file or the context, or 127.0.0.1:9092."
            })
    @Nullable
    String bootstrap;

    @Option(names = "--bootstrap-server", paramLabel = "LIST", description = "The same as --bootstrap.")
    void bootstrapServer(String addresses) {
        bootstrap = addresses;
    }

    @Option(
            names = "--client-config",
            paramLabel = "FILE",
            description = "Properties file for Kafka's Java clients, which can contain a login. Default:"
                    + " MILLRACE_CLIENT_CONFIG.")
    @Nullable
    Path clientConfig;

    @Option(
            names = "--context",
            paramLabel = "CONTEXT",
            description = "Saved address and login, see 'millrace context'. Default: MILLRACE_CONTEXT.")
    @Nullable
    String context;

    /** Read once, so that a running command stays with its cluster when the current context changes. */
    private @Nullable Map<String, String> settings;

    @Option(
            names = {"-X", "--property"},
            paramLabel = "KEY=VALUE",
            description = {
                "Property for Kafka's Java clients, such as security.protocol=SSL. Other users of this machine can see"
                        + " it:",
                "put passwords into --client-config."
            })
    Map<String, String> properties = new LinkedHashMap<>();

    @Option(
            names = "--timeout",
            paramLabel = "SECONDS",
            defaultValue = "10",
            description = "Time limit for each response. Default: ${DEFAULT-VALUE}.")
    int timeoutSeconds;

    @Option(names = "--verbose", description = "Show warnings of Kafka's client, and stack traces.")
    boolean verbose;

    /** Set with the settings, if they come from a context that {@code millrace login} has made, and nothing replaces its login. */
    private @Nullable SavedLogin login;

    /** The options for trying settings and a token of the identity provider before they are saved. */
    public static ClientOptions ofToken(Map<String, String> settings, String token, int timeoutSeconds) {
        Map<String, String> all = new HashMap<>(settings);
        all.putAll(SavedLoginCallbacks.settingsOfToken(token));
        return of(all, timeoutSeconds);
    }

    /** The options for these settings alone, whatever the environment and the current context say. */
    public static ClientOptions of(Map<String, String> settings, int timeoutSeconds) {
        var options = new ClientOptions();
        options.settings = settings;
        options.timeoutSeconds = timeoutSeconds;
        return options;
    }

    /** Shows or hides the warnings of Kafka's client. It has an effect only before the first class of Kafka creates a logger. */
    public static void configureLogging(boolean verbose) {
        System.setProperty(ConsoleLogging.LEVEL_PROPERTY, verbose ? "WARN" : "OFF");
    }

    /** For a command that uses classes of Kafka before it connects. */
    public void configureLogging() {
        configureLogging(verbose);
    }

    public BootstrapServers bootstrapServers() {
        return new BootstrapServers(bootstrap());
    }

    /** HOST:PORT, separated by commas. */
    public String bootstrap() {
        return readClientConfig().getOrDefault(BOOTSTRAP, DEFAULT_BOOTSTRAP);
    }

    private Map<String, String> readClientConfig() {
        if (settings == null) {
            settings = resolveSettings();
        }
        return settings;
    }

    /** Only {@code --context} combines a context with another address, so that no login goes to the wrong cluster. */
    private Map<String, String> resolveSettings() {
        Optional<String> address = Optional.ofNullable(bootstrap);
        Optional<Path> file = Optional.ofNullable(clientConfig);
        Optional<String> name = Optional.ofNullable(context);
        if (name.isEmpty()) {
            address = address.or(() -> Contexts.variable("MILLRACE_BOOTSTRAP"));
            file = file.or(() -> Contexts.variable("MILLRACE_CLIENT_CONFIG").map(Path::of));
            if (address.isEmpty() && file.isEmpty()) {
                name = Contexts.ofUser().selected();
            }
        }
        Map<String, String> all = new HashMap<>();
        name.ifPresent(each -> all.putAll(Contexts.ofUser().read(each)));
        file.ifPresent(each -> all.putAll(PropertiesFile.read("--client-config", each)));
        address.ifPresent(each -> all.put(BOOTSTRAP, each));
        if (name.isPresent()
                && all.containsKey(BrokerBearerTokenKeys.OIDC_ISSUER)
                && !all.containsKey(SaslConfigs.SASL_JAAS_CONFIG)
                && !properties.containsKey(SaslConfigs.SASL_JAAS_CONFIG)) {
            login = new SavedLogin(Contexts.ofUser(), name.get());
            all.putAll(SavedLoginCallbacks.settings(login));
        }
        return all;
    }

    /** Replaces the default client id. One that the user has set takes precedence. */
    public void useClientId(String id) {
        clientId = id;
    }

    /** @throws CliException if {@code --timeout} is out of range */
    public int timeoutMs() {
        if (timeoutSeconds < 1 || timeoutSeconds > MAX_TIMEOUT_SECONDS) {
            throw CliException.usage(
                    "--timeout must be from 1 to " + MAX_TIMEOUT_SECONDS + " seconds, not " + timeoutSeconds + '.');
        }
        return timeoutSeconds * 1000;
    }

    /** The properties on the command line, without those of a file or context. */
    public Map<String, String> properties() {
        return Map.copyOf(properties);
    }

    /**
     * Checks the connection, and returns the properties that clients of all kinds have in common.
     *
     * @throws CliException if no broker accepts a connection
     */
    public Map<String, Object> connect() {
        int timeoutMs = timeoutMs();
        configureLogging(verbose);
        bootstrapServers().requireReachable();
        if (login != null) {
            var _ = login.token(); // fails at once, and renews before the time limit of a request begins
        }
        Map<String, Object> config = new HashMap<>();
        config.put(BOOTSTRAP, bootstrap());
        config.put(CommonClientConfigs.CLIENT_ID_CONFIG, clientId);
        config.put(CommonClientConfigs.REQUEST_TIMEOUT_MS_CONFIG, timeoutMs);
        config.put(CommonClientConfigs.DEFAULT_API_TIMEOUT_MS_CONFIG, timeoutMs);
        // The operating system then grows the buffers. Those of Kafka's clients hold a small part of a fetch.
        config.put(CommonClientConfigs.RECEIVE_BUFFER_CONFIG, Selectable.USE_DEFAULT_BUFFER_SIZE);
        config.put(CommonClientConfigs.SEND_BUFFER_CONFIG, Selectable.USE_DEFAULT_BUFFER_SIZE);
        config.put(CommonClientConfigs.ENABLE_METRICS_PUSH_CONFIG, false);
        config.put(CommonClientConfigs.METRIC_REPORTER_CLASSES_CONFIG, "");
        rack().ifPresent(rack -> config.put(CommonClientConfigs.CLIENT_RACK_CONFIG, rack));
        return config;
    }

    /** The rack of this machine. In the container of a broker, that is the broker's. */
    public static Optional<String> rack() {
        return Contexts.variable("MILLRACE_CLIENT_RACK").or(() -> Contexts.variable("MILLRACE_BROKER_RACK"));
    }

    /** Adds the user's properties to those of a command. The user's take precedence. */
    public Map<String, Object> withUserProperties(Map<String, Object> config) {
        readClientConfig().forEach((key, value) -> {
            if (!key.equals(BOOTSTRAP)) {
                config.put(key, value);
            }
        });
        config.putAll(properties);
        OAuthLocations.allow(config);
        return config;
    }

    /** Empty unless the clients use the tokens of {@code millrace login}. */
    public Optional<SavedLogin> savedLogin() {
        var _ = readClientConfig();
        return Optional.ofNullable(login);
    }

    public SecurityProtocol securityProtocol() {
        Object protocol = withUserProperties(new HashMap<>()).get(CommonClientConfigs.SECURITY_PROTOCOL_CONFIG);
        return protocol == null
                ? SecurityProtocol.PLAINTEXT
                : SecurityProtocol.forName(protocol.toString().toUpperCase(Locale.ROOT));
    }

    public Admin admin() {
        return new ClusterAdmin(withUserProperties(connect()));
    }
}
