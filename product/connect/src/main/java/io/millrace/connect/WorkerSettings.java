package io.millrace.connect;

import com.google.common.collect.Maps;
import io.millrace.api.connector.SecretText;
import io.millrace.protocol.ConnectTopics;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.provider.DirectoryConfigProvider;
import org.apache.kafka.common.config.provider.EnvVarConfigProvider;
import org.apache.kafka.common.config.provider.FileConfigProvider;
import org.apache.kafka.common.internals.Topic;

/**
 * Completes the configuration of a worker with Millrace's defaults, and refuses an unsafe one.
 *
 * @param given the keys of Kafka Connect and of Kafka's clients that the user has set
 * @param secrets the directory from which configurations may take secrets
 * @param insecure whether the REST API may be open to other machines without TLS and logins
 */
public record WorkerSettings(Map<String, String> given, Path plugins, Optional<Path> secrets, boolean insecure) {
    private static final String GROUP_DEFAULT = "millrace-connect";
    private static final String LISTENERS = "listeners";
    private static final String CONFIG_TOPIC = "config.storage.topic";
    private static final String TRANSACTIONS = "exactly.once.source.support";
    private static final String BOOTSTRAP = "bootstrap.servers";
    private static final String JSON = "org.apache.kafka.connect.json.JsonConverter";
    private static final Pattern LISTENER = Pattern.compile("(?i)(https?)://\\[?([\\w%.:-]*)]?:\\d+");
    private static final Pattern LOOPBACK = Pattern.compile("(?i)localhost|127(\\.\\d{1,3}){3}|::1");
    private static final Pattern CONNECTION_KEY =
            Pattern.compile("security\\..*|ssl\\..*|sasl\\..*|client\\.dns\\.lookup");

    /** The keys with which clients reach the cluster and log in. */
    static <V> Map<String, V> connection(Map<String, V> config) {
        return new HashMap<>(Maps.filterKeys(
                config,
                key -> key.equals(BOOTSTRAP) || CONNECTION_KEY.matcher(key).matches()));
    }

    /**
     * The keys that a plug-in needs for clients of its own. References stay unresolved, as in the file of Kafka's worker.
     *
     * @param complete the result of {@link #complete}
     */
    static Map<String, String> forPlugins(Map<String, String> complete) {
        Map<String, String> offered = connection(complete);
        offered.putAll(Maps.filterKeys(complete, key -> key.startsWith("config.providers")));
        return offered;
    }

    /**
     * @param name identifies this process among the workers that listen on the loopback address
     * @throws ConfigException with the next step
     */
    Map<String, String> complete(String name) {
        requireSafeListeners();
        Map<String, String> config = new HashMap<>(given);
        config.putIfAbsent("group.id", GROUP_DEFAULT);
        addStorage(config);
        addClients(config);
        addSecrets(config);
        for (String converter : List.of("key.converter", "value.converter")) {
            if (config.putIfAbsent(converter, JSON) == null) {
                config.putIfAbsent(converter + ".schemas.enable", "false");
            }
        }
        config.putIfAbsent("scheduled.rebalance.max.delay.ms", "0");
        config.putIfAbsent("offset.flush.interval.ms", "10000");
        if (isOnLoopback()) {
            config.putIfAbsent("rest.advertised.host.name", name);
        }
        return config;
    }

    /**
     * Returns these settings with the values that their references stand for.
     *
     * @param resolved the configuration after its providers have run
     * @throws ConfigException if the address of the cluster is a reference without a value
     */
    WorkerSettings withValues(Map<String, ?> resolved) {
        Map<String, String> values = new HashMap<>(given);
        values.replaceAll((key, value) -> Objects.toString(resolved.get(key), value));
        String address = values.getOrDefault(BOOTSTRAP, "");
        if (SecretText.hasReference(address)) {
            throw new ConfigException(
                    BOOTSTRAP + " is " + address + ", but no provider has a value for that. Set the"
                            + " variable. Its name must start with CONNECT_SECRET_, unless the file has its own config.providers");
        }
        return new WorkerSettings(values, plugins, secrets, insecure);
    }

    /** A group from Apache Kafka may have workers, and ACLs, that are not prepared for transactions. */
    boolean hasDefaultTransactions() {
        return !given.containsKey(CONFIG_TOPIC) && !given.containsKey(TRANSACTIONS);
    }

    private void addStorage(Map<String, String> config) {
        if (hasDefaultTransactions()) {
            config.put(TRANSACTIONS, "enabled");
        }
        String group = given.getOrDefault("group.id", GROUP_DEFAULT);
        String suffix = group.equals(GROUP_DEFAULT) ? "" : '_' + group;
        Map.of("config", "configs", "offset", "offsets", "status", "status").forEach((store, topic) -> {
            String name = ConnectTopics.PREFIX + topic + suffix;
            if (config.putIfAbsent(store + ".storage.topic", name) == null && !Topic.isValid(name)) {
                throw new ConfigException("The group '" + group
                        + "' cannot be a part of the name of a topic. Use letters, digits, '.', '_' and '-'");
            }
            config.putIfAbsent(store + ".storage.replication.factor", "-1");
        });
        config.putIfAbsent("offset.storage.partitions", "3");
        config.putIfAbsent("status.storage.partitions", "1");
    }

    /** In Kafka Connect, the clients of connectors do not get the worker's login. */
    private void addClients(Map<String, String> config) {
        for (String client : List.of("producer.", "consumer.", "admin.")) {
            if (!given.containsKey(client + "security.protocol")) {
                connection(given).forEach((key, value) -> config.putIfAbsent(client + key, value));
            }
        }
        Optional.ofNullable(given.get("client.rack")).ifPresent(rack -> {
            config.putIfAbsent("consumer.client.rack", rack);
            config.putIfAbsent("producer.client.rack", rack);
        });
        config.putIfAbsent("consumer.isolation.level", "read_committed");
        if (config.getOrDefault("consumer.group.protocol", "").equalsIgnoreCase("consumer")) {
            config.remove("consumer.session.timeout.ms"); // that protocol refuses the key
        }
    }

    private void addSecrets(Map<String, String> config) {
        if (given.containsKey("config.providers")) {
            if (secrets.isPresent()) {
                throw new ConfigException(
                        "--secrets cannot be combined with config.providers. Set allowed.paths of your own providers");
            }
            return;
        }
        config.put("config.providers", secrets.isPresent() ? "env,file,dir" : "env");
        config.put("config.providers.env.class", EnvVarConfigProvider.class.getName());
        config.putIfAbsent("config.providers.env.param.allowlist.pattern", "CONNECT_SECRET_.*");
        secrets.ifPresent(directory -> Map.of("file", FileConfigProvider.class, "dir", DirectoryConfigProvider.class)
                .forEach((provider, type) -> {
                    config.put("config.providers." + provider + ".class", type.getName());
                    config.put(
                            "config.providers." + provider + ".param.allowed.paths",
                            directory.toAbsolutePath().normalize().toString());
                }));
    }

    boolean hasLogins() {
        return given.getOrDefault("security.protocol", "")
                .toUpperCase(Locale.ROOT)
                .startsWith("SASL_");
    }

    /** Whether the REST API is closed to other machines. Requests between such workers travel through the cluster. */
    boolean isOnLoopback() {
        return listeners(LISTENERS)
                .allMatch(listener -> LOOPBACK.matcher(listener.group(2)).matches());
    }

    boolean hasOnlyTls() {
        return allListeners().allMatch(WorkerSettings::isTls);
    }

    /** Whether Kafka Connect checks the signature of a request from another worker. */
    boolean signsInternalRequests() {
        return given.getOrDefault("connect.protocol", "sessioned").equalsIgnoreCase("sessioned");
    }

    private void requireSafeListeners() {
        if (!given.getOrDefault("access.control.allow.origin", "").isBlank()) {
            throw new ConfigException(
                    "Remove access.control.allow.origin: the REST API refuses the pages of other origins");
        }
        allListeners()
                .filter(listener -> !LOOPBACK.matcher(listener.group(2)).matches())
                .forEach(open -> {
                    if (!insecure && !(isTls(open) && hasLogins())) {
                        throw new ConfigException(
                                "Everybody who reaches " + open.group()
                                        + " could run code on this worker. Use an https listener and a"
                                        + " cluster with SASL logins, or add --insecure. Workers on several machines need no listener: remove it");
                    }
                    if (hasLogins() && !signsInternalRequests()) {
                        throw new ConfigException("Remove connect.protocol: other workers can use " + open.group()
                                + " only with signed requests");
                    }
                });
    }

    private static boolean isTls(Matcher listener) {
        return listener.group(1).equalsIgnoreCase("https");
    }

    private Stream<Matcher> allListeners() {
        return Stream.concat(listeners(LISTENERS), listeners("admin.listeners"));
    }

    private Stream<Matcher> listeners(String key) {
        return Stream.of(given.getOrDefault(key, "").split(",", -1))
                .map(String::strip)
                .filter(text -> !text.isEmpty())
                .map(text -> {
                    Matcher listener = LISTENER.matcher(text);
                    if (!listener.matches()) {
                        throw new ConfigException(
                                "A listener must look like https://HOST:PORT, but " + key + " has '" + text + "'");
                    }
                    return listener;
                });
    }
}
