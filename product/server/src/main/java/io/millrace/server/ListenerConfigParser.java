package io.millrace.server;

import static io.millrace.metadata.config.InvalidSettingsException.invalid;

import io.millrace.metadata.config.InvalidSettingsException;
import io.millrace.metadata.config.ListenerKeys;
import io.millrace.metadata.config.keys.BrokerConfigs;
import io.millrace.metadata.config.keys.BrokerSaslKeys;
import io.millrace.metadata.config.keys.BrokerTlsKeys;
import io.millrace.security.sasl.ConfiguredUsers;
import io.millrace.security.sasl.SaslExchange;
import io.millrace.server.settings.InsecureListenerException;
import io.millrace.server.settings.ListenerText;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.jspecify.annotations.Nullable;

/**
 * Parses and validates listeners. Listeners for Kafka's controllers are ignored, because Millrace has no separate
 * controllers. A listener that other machines can reach must have TLS and authentication, unless the operator allows
 * insecure ones.
 */
final class ListenerConfigParser {
    private static final String JOIN = "join";
    private static final String LOOPBACK = "127.0.0.1:";
    private static final String CONTROLLER_NAMES = "controller.listener.names";

    private final Map<String, String> properties;
    private final Set<String> controllerNames;

    /** @param properties as the operator has set them, including Kafka's keys without effect */
    ListenerConfigParser(Map<String, String> properties) {
        this.properties = properties;
        this.controllerNames = new HashSet<>(ListenerText.items(properties.getOrDefault(CONTROLLER_NAMES, "")));
    }

    /**
     * Parses {@code listeners}.
     *
     * @throws InvalidConfigurationException if a listener is invalid or not protected
     */
    List<ListenerConfig> listeners(List<String> texts, boolean insecure) {
        List<ListenerConfig> listeners = parse(BrokerConfigs.LISTENERS, texts).stream()
                .map(listener -> listener.withProtocol(protocol(listener)))
                .toList();
        if (listeners.isEmpty()) {
            throw new InvalidSettingsException(
                    "Invalid value " + String.join(",", texts) + " for configuration " + BrokerConfigs.LISTENERS + ": "
                            + whyEmpty(),
                    BrokerConfigs.LISTENERS,
                    CONTROLLER_NAMES);
        }
        for (ListenerConfig listener : listeners) {
            validate(listener, insecure);
        }
        return listeners;
    }

    private String whyEmpty() {
        return controllerNames.isEmpty()
                ? "must have at least one address"
                : CONTROLLER_NAMES + "=" + String.join(",", controllerNames)
                        + " leaves no listener for clients. Millrace has no separate controllers: its brokers elect one"
                        + " among them. Start only the nodes whose process.roles include broker";
    }

    private void validate(ListenerConfig listener, boolean insecure) {
        if (listener.isTls()) {
            requireTrustStore(listener);
        }
        if (listener.isSasl()) {
            requireKnownMechanisms(listener);
            var _ = configuredUsers(listener.name(), properties);
        }
        if (!insecure && !isProtected(listener)) {
            requireLoopback(
                    BrokerConfigs.LISTENERS,
                    listener,
                    "Use SASL_SSL://HOST:PORT, use SSL with ssl.client.auth=required, listen on 127.0.0.1,");
        }
    }

    /**
     * Rejects a first listener at which other brokers cannot authenticate. They have no user: they prove over TLS that
     * they know the cluster key.
     */
    static void requireUsableByBrokers(ListenerConfig first) {
        if (first.protocol() == SecurityProtocol.SASL_PLAINTEXT) {
            throw invalid(
                    BrokerConfigs.LISTENERS,
                    first,
                    "the brokers of a cluster connect to the first listener, where SASL_PLAINTEXT does not let them"
                            + " authenticate. Use SASL_SSL");
        }
    }

    /** Parses {@code advertised.listeners}. The result has the advertised addresses by listener name. */
    Map<String, ListenerConfig> advertised(List<String> texts, List<ListenerConfig> listeners) {
        Map<String, ListenerConfig> advertised = new HashMap<>();
        for (ListenerConfig address : parse(BrokerConfigs.ADVERTISED_LISTENERS, texts)) {
            if (listeners.stream().noneMatch(listener -> listener.name().equals(address.name()))) {
                throw invalid(
                        BrokerConfigs.ADVERTISED_LISTENERS,
                        address,
                        "there is no listener " + address.name() + " in " + BrokerConfigs.LISTENERS);
            }
            if (address.isWildcard() && !address.host().isEmpty()) {
                throw invalid(
                        BrokerConfigs.ADVERTISED_LISTENERS,
                        address,
                        "must have a host that clients can connect to. Leave the host out to advertise this machine's name");
            }
            advertised.put(address.name(), address);
        }
        return advertised;
    }

    /**
     * @param text PORT, which listens on the loopback address, or HOST:PORT
     * @param advice what to do instead of --insecure if the address is refused
     */
    static ListenerConfig http(String key, String text, boolean insecure, String advice) {
        String address = text.trim();
        String withHost = address.matches("\\d+") ? LOOPBACK + address : address;
        ListenerConfig listener = ListenerConfig.parse(key, "HTTP://" + withHost);
        if (!insecure) {
            requireLoopback(key, listener, advice);
        }
        return listener;
    }

    /** @param text HOST:PORT,... or null */
    static List<ListenerConfig> join(@Nullable String text) {
        return ListenerText.items(text == null ? "" : text).stream()
                .map(ListenerConfigParser::joinAddress)
                .toList();
    }

    private static ListenerConfig joinAddress(String text) {
        try {
            ListenerConfig address = ListenerConfig.parse(JOIN, "JOIN://" + text);
            if (!address.isWildcard() && address.port() > 0) {
                return address;
            }
        } catch (InvalidConfigurationException e) {
            // Its message would ask for the name of a listener, which does not belong here.
        }
        throw invalid(JOIN, text, "must be HOST:PORT");
    }

    private List<ListenerConfig> parse(String key, List<String> texts) {
        List<ListenerConfig> parsed = new ArrayList<>();
        Set<String> names = new HashSet<>();
        for (String text : texts) {
            ListenerConfig listener = ListenerConfig.parse(key, text);
            if (!names.add(listener.name())) {
                throw invalid(
                        key,
                        listener,
                        "listener names must be unique. Rename it, for example to SECOND://" + listener.hostAndPort()
                                + ", and set listener.security.protocol.map=SECOND:" + listener.name());
            }
            if (!controllerNames.contains(listener.name())) {
                parsed.add(listener);
            }
        }
        return parsed;
    }

    private SecurityProtocol protocol(ListenerConfig listener) {
        String protocol =
                ListenerText.protocol(listener.name(), properties.getOrDefault(BrokerTlsKeys.SECURITY_PROTOCOLS, ""));
        return switch (protocol) {
            case "PLAINTEXT" -> SecurityProtocol.PLAINTEXT;
            case "SSL" -> SecurityProtocol.SSL;
            case "SASL_PLAINTEXT" -> SecurityProtocol.SASL_PLAINTEXT;
            case "SASL_SSL" -> SecurityProtocol.SASL_SSL;
            default ->
                throw invalid(
                        BrokerConfigs.LISTENERS,
                        listener,
                        "its protocol must be PLAINTEXT, SSL, SASL_PLAINTEXT or SASL_SSL");
        };
    }

    /** Whether the listener has both TLS and authentication. */
    private boolean isProtected(ListenerConfig listener) {
        boolean requiresCertificate = setting(listener, BrokerTlsKeys.CLIENT_AUTH)
                .filter("required"::equals)
                .isPresent();
        return listener.protocol() == SecurityProtocol.SASL_SSL
                || (listener.protocol() == SecurityProtocol.SSL && requiresCertificate);
    }

    private void requireKnownMechanisms(ListenerConfig listener) {
        Optional<String> mechanisms = setting(listener, BrokerSaslKeys.MECHANISMS);
        if (mechanisms.isPresent()
                && (ListenerText.items(mechanisms.get()).isEmpty()
                        || !SaslExchange.MECHANISMS.containsAll(ListenerText.items(mechanisms.get())))) {
            throw new InvalidSettingsException(
                    "Invalid value " + mechanisms.get() + " for configuration " + BrokerSaslKeys.MECHANISMS
                            + ": supported are " + String.join(", ", SaslExchange.MECHANISMS),
                    ListenerKeys.name(listener.name(), BrokerSaslKeys.MECHANISMS),
                    BrokerSaslKeys.MECHANISMS);
        }
    }

    /**
     * The users of a listener that the configuration names, besides those of the cluster.
     *
     * @throws InvalidConfigurationException if they are malformed
     */
    static ConfiguredUsers configuredUsers(String listener, Map<String, String> properties) {
        String key = ListenerKeys.name(listener, BrokerSaslKeys.PLAIN_USERS.name());
        String users = properties.get(key);
        try {
            return users == null ? ConfiguredUsers.NONE : ConfiguredUsers.parse(listener, users);
        } catch (IllegalArgumentException e) {
            throw new InvalidSettingsException("Invalid value of configuration " + key + ": " + e.getMessage(), key);
        }
    }

    /**
     * Requires a trust store when clients are asked for certificates. Without one Kafka uses the JDK's: it would accept
     * anybody with a certificate of any public authority.
     */
    private void requireTrustStore(ListenerConfig listener) {
        Optional<String> clientAuth = listener.protocol() == SecurityProtocol.SSL
                ? setting(listener, BrokerTlsKeys.CLIENT_AUTH)
                : Optional.ofNullable(properties.get(ListenerKeys.name(listener.name(), BrokerTlsKeys.CLIENT_AUTH)));
        if (clientAuth.filter(value -> !value.trim().equals("none")).isPresent()
                && setting(listener, BrokerTlsKeys.TRUSTSTORE).isEmpty()
                && setting(listener, BrokerTlsKeys.TRUSTED).isEmpty()) {
            throw invalid(
                    BrokerConfigs.LISTENERS,
                    listener,
                    "ssl.client.auth=" + clientAuth.get().trim()
                            + " needs a trust store. Set " + BrokerTlsKeys.TRUSTSTORE
                            + " to a file with the certificates of the authorities that sign client certificates");
        }
    }

    /** The value for this listener, or else the one for all listeners. */
    private Optional<String> setting(ListenerConfig listener, String key) {
        return Optional.ofNullable(properties.get(ListenerKeys.name(listener.name(), key)))
                .or(() -> Optional.ofNullable(properties.get(key)))
                .map(String::trim);
    }

    private static void requireLoopback(String key, ListenerConfig listener, String advice) {
        try {
            if (!listener.isLoopback()) {
                throw new InsecureListenerException(
                        key,
                        listener.toString(),
                        "other machines could connect without TLS and authentication. " + advice
                                + " or allow this with --insecure (insecure=true)");
            }
        } catch (UnknownHostException e) {
            throw invalid(key, listener, "the host name does not resolve");
        }
    }
}
