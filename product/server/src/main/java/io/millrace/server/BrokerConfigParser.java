package io.millrace.server;

import static io.millrace.metadata.config.InvalidSettingsException.invalid;

import io.millrace.http.ProxySettings;
import io.millrace.metadata.config.EffectiveConfig;
import io.millrace.metadata.config.InvalidSettingsException;
import io.millrace.metadata.config.ListenerKeys;
import io.millrace.metadata.config.StaticConfig;
import io.millrace.metadata.config.TextInput;
import io.millrace.metadata.config.keys.BrokerConfigs;
import io.millrace.metadata.config.keys.BrokerTlsKeys;
import io.millrace.metadata.config.keys.ConfigKey;
import io.millrace.metadata.config.keys.ConfigValues;
import io.millrace.monitoring.metrics.export.OtlpSettings;
import io.millrace.rest.RestSettings;
import io.millrace.security.ClusterSecrets;
import io.millrace.security.oidc.OidcSettings;
import io.millrace.server.settings.ConsoleRegistrySettings;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.types.Password;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.jspecify.annotations.Nullable;

/**
 * Parses the configuration file, environment variables and options of {@code millrace start}. Besides the keys of
 * {@link BrokerConfigs} there are:
 *
 * <pre>
 * data.dir                 the same as log.dirs
 * listen                   the same as listeners. HOST:PORT stands for PLAINTEXT://HOST:PORT
 * join                     HOST:PORT,... of brokers whose cluster this one joins
 * join.key, join.key.file  the key of that cluster, or a file that contains it
 * cluster.id               the id of a new cluster. An existing cluster keeps its id
 * admin.password           the password of the first user
 * admin.password.file      a file with the password of admin, which follows its changes
 * insecure                 true allows listeners without TLS and authentication that other machines can reach
 * metrics.insecure         true allows that for the metrics alone
 * </pre>
 */
final class BrokerConfigParser {
    static final String DATA_DIR = "data.dir";
    static final String LISTEN = "listen";
    private static final String CLUSTER_ID = "cluster.id";
    private static final String JOIN = "join";
    private static final String JOIN_KEY = "join.key";
    private static final String JOIN_KEY_FILE = "join.key.file";
    private static final String ADMIN_PASSWORD = "admin.password";
    static final String ADMIN_PASSWORD_FILE = "admin.password.file";
    private static final String INSECURE = "insecure";
    private static final String METRICS_INSECURE = "metrics.insecure";
    private static final String OFF = "off";
    private static final List<String> START_KEYS = List.of(
            DATA_DIR,
            LISTEN,
            CLUSTER_ID,
            JOIN,
            JOIN_KEY,
            JOIN_KEY_FILE,
            ADMIN_PASSWORD,
            ADMIN_PASSWORD_FILE,
            INSECURE,
            METRICS_INSECURE);

    private BrokerConfigParser() {}

    /** As {@link BrokerConfig#of}. */
    static BrokerConfig parse(Map<String, String> file, Map<String, String> environment, Map<String, String> options) {
        options.keySet().forEach(BrokerConfigParser::requireNotSecret);
        Map<String, String> merged = new HashMap<>(withoutAliases(file));
        merged.putAll(withoutAliases(fromEnvironment(environment)));
        merged.putAll(withoutAliases(options));
        return parse(merged);
    }

    private static void requireNotSecret(String key) {
        if (key.equals(JOIN_KEY) || key.equals(ADMIN_PASSWORD) || StaticConfig.isSecret(key)) {
            throw new InvalidConfigurationException(key + " is a secret, but all users of this machine can see command"
                    + " line options. Set it in the file given by --config, or in the environment variable "
                    + StaticConfig.environmentVariable(key));
        }
    }

    private static Map<String, String> fromEnvironment(Map<String, String> environment) {
        Map<String, String> found = new HashMap<>(StaticConfig.fromEnvironment(environment));
        for (String key : START_KEYS) {
            @Nullable String value = environment.get(StaticConfig.environmentVariable(key));
            if (value != null) {
                found.put(key, value);
            }
        }
        return found;
    }

    static List<String> environmentVariables() {
        return Stream.concat(
                        START_KEYS.stream(),
                        BrokerConfigs.catalogue().keys().stream().map(ConfigKey::name))
                .map(StaticConfig::environmentVariable)
                .toList();
    }

    /**
     * Replaces {@code data.dir} and {@code listen} by Kafka's keys, so that a source overrides another one whichever
     * name each of them uses.
     */
    private static Map<String, String> withoutAliases(Map<String, String> source) {
        Map<String, String> properties = new HashMap<>(source);
        @Nullable String dataDir = properties.remove(DATA_DIR);
        if (dataDir != null) {
            putForAlias(properties, BrokerConfigs.LOG_DIRS, dataDir, DATA_DIR);
        }
        @Nullable String listen = properties.remove(LISTEN);
        if (listen != null) {
            String listeners = Arrays.stream(listen.split(","))
                    .map(address -> address.contains("://") ? address : "PLAINTEXT://" + address.trim())
                    .collect(Collectors.joining(","));
            putForAlias(properties, BrokerConfigs.LISTENERS, listeners, LISTEN);
        }
        return properties;
    }

    private static void putForAlias(Map<String, String> properties, String key, String value, String alias) {
        @Nullable String other = properties.put(key, value);
        if (other != null && !other.trim().equals(value.trim())) {
            throw new InvalidSettingsException(
                    key + "=" + other + " contradicts " + alias + "=" + value
                            + ": both are names of the same setting. Set only one of them",
                    key,
                    alias);
        }
    }

    private static BrokerConfig parse(Map<String, String> merged) {
        boolean insecure = removeSwitch(merged, INSECURE);
        boolean opensMetrics = removeSwitch(merged, METRICS_INSECURE) || insecure;
        Optional<Uuid> newClusterId =
                Optional.ofNullable(merged.remove(CLUSTER_ID)).map(BrokerConfigParser::clusterId);
        List<ListenerConfig> join = ListenerConfigParser.join(merged.remove(JOIN));
        Optional<ClusterSecrets> joinKey = joinKey(merged.remove(JOIN_KEY), merged.remove(JOIN_KEY_FILE));
        Optional<Path> adminPasswordFile =
                Optional.ofNullable(merged.remove(ADMIN_PASSWORD_FILE)).map(text -> Path.of(text.trim()));
        Optional<Password> given =
                Optional.ofNullable(merged.remove(ADMIN_PASSWORD)).map(Password::new);
        Optional<Password> adminPassword =
                adminPasswordFile.map(BrokerConfigParser::adminPassword).or(() -> given);
        StaticConfig properties = StaticConfig.parse(merged);
        ConfigValues values = EffectiveConfig.staticValues(properties);
        ListenerConfigParser parser = new ListenerConfigParser(merged);
        List<ListenerConfig> listeners = parser.listeners(values.list(BrokerConfigs.LISTENERS), insecure);
        if (!join.isEmpty()) {
            ListenerConfigParser.requireUsableByBrokers(listeners.getFirst());
        }
        var _ = OtlpSettings.of(values); // rejects invalid values before anything is opened
        ConsoleRegistrySettings.check(values);
        OidcSettings.of(values).ifPresent(oidc -> SaslSetup.checkSingleSignOn(oidc, properties, listeners));
        if (listeners.stream().anyMatch(ListenerConfig::isSasl)) {
            SaslSetup.checkTokens(properties, listeners);
        }
        boolean isExposable = insecure || hasTlsAndLogin(listeners.getFirst(), properties);
        return new BrokerConfig(
                directories(values),
                listeners,
                parser.advertised(listOrEmpty(values, BrokerConfigs.ADVERTISED_LISTENERS), listeners),
                newClusterId,
                join,
                joinKey,
                adminPassword,
                adminPasswordFile,
                values.find(BrokerConfigs.METRICS_LISTEN)
                        .map(String.class::cast)
                        .map(text -> ListenerConfigParser.http(
                                BrokerConfigs.METRICS_LISTEN,
                                text,
                                opensMetrics,
                                "Listen on 127.0.0.1, open only this port with " + METRICS_INSECURE + "=true,")),
                httpPort(BrokerConfigs.CONSOLE_LISTEN, values, isExposable),
                httpPort(BrokerConfigs.SCHEMA_REGISTRY_LISTEN, values, isExposable),
                httpPort(BrokerConfigs.HTTP_LISTEN, values, isExposable),
                RestSettings.of(values),
                ProxySettings.of(
                        values.string(BrokerConfigs.CONSOLE_PUBLIC_URL),
                        listeners.getFirst().isSasl(),
                        insecure),
                properties);
    }

    /** @param isExposable whether other machines may reach the port */
    private static Optional<ListenerConfig> httpPort(String key, ConfigValues values, boolean isExposable) {
        return values.find(key)
                .map(text -> text.toString().trim())
                .filter(text -> !text.equals(OFF))
                .map(text -> ListenerConfigParser.http(key, text, isExposable, "Listen on 127.0.0.1,"));
    }

    /** The console and the schema registry have the security of the first listener. */
    private static boolean hasTlsAndLogin(ListenerConfig first, StaticConfig properties) {
        return first.isTls()
                && (first.isSasl()
                        || ListenerKeys.values(properties, first.name())
                                .string(BrokerTlsKeys.CLIENT_AUTH)
                                .equals("required"));
    }

    private static Optional<ClusterSecrets> joinKey(@Nullable String text, @Nullable String file) {
        try {
            String key = file == null ? text : TextInput.read(Path.of(file.trim()));
            return key == null ? Optional.empty() : Optional.of(ClusterSecrets.parse(key));
        } catch (IOException e) {
            throw invalid(JOIN_KEY_FILE, String.valueOf(file), "the file cannot be read");
        } catch (IllegalArgumentException e) {
            String source = file == null ? JOIN_KEY : JOIN_KEY_FILE;
            throw new InvalidSettingsException(
                    "Invalid value for configuration " + source + ": " + e.getMessage(), source);
        }
    }

    private static Password adminPassword(Path file) {
        try {
            return AdminPasswordWatch.read(file);
        } catch (IOException e) {
            throw invalid(ADMIN_PASSWORD_FILE, file.toString(), AdminPasswordWatch.UNUSABLE);
        }
    }

    private static Uuid clusterId(String text) {
        if (!text.trim().matches("[\\w-]{22}") || Uuid.RESERVED.contains(Uuid.fromString(text.trim()))) {
            throw invalid(
                    CLUSTER_ID, text, "must be a random UUID in 22 characters of Base64. Remove it to get a random id");
        }
        return Uuid.fromString(text.trim());
    }

    private static boolean removeSwitch(Map<String, String> settings, String key) {
        String text = settings.remove(key);
        if (text == null || text.trim().equals("false")) {
            return false;
        }
        if (!text.trim().equals("true")) {
            throw invalid(key, text, "must be true or false");
        }
        return true;
    }

    private static List<Path> directories(ConfigValues values) {
        List<String> logDirs = listOrEmpty(values, BrokerConfigs.LOG_DIRS);
        return (logDirs.isEmpty() ? values.list(BrokerConfigs.LOG_DIR) : logDirs)
                .stream().map(Path::of).toList();
    }

    private static List<String> listOrEmpty(ConfigValues values, String key) {
        return values.find(key).isPresent() ? values.list(key) : List.of();
    }
}
