package io.millrace.server.service;

import io.millrace.metadata.config.InvalidSettingsException;
import io.millrace.metadata.config.keys.BrokerConfigs;
import io.millrace.metadata.config.keys.BrokerTlsKeys;
import io.millrace.server.settings.ListenerText;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Completes the listeners of a container as the start scripts of Kafka's images do. */
final class KafkaImageListeners {
    private static final String DEFAULT_PORT = "9092";

    private KafkaImageListeners() {}

    /**
     * @param settings those of Kafka's variables, which this method changes
     * @param hasOtherListeners whether another source sets the listeners
     */
    static void complete(Map<String, String> settings, boolean hasOtherListeners) {
        String advertised = settings.get(BrokerConfigs.ADVERTISED_LISTENERS);
        if (advertised != null && !hasOtherListeners) {
            settings.computeIfAbsent(BrokerConfigs.LISTENERS, _ -> onAdvertisedPorts(advertised));
        }
        if (advertised == null && !hasOtherListeners && !settings.containsKey(BrokerConfigs.LISTENERS)) {
            translateHostName(settings);
        }
        moveBrokerListenerFirst(settings);
    }

    private static String onAdvertisedPorts(String advertised) {
        if (!items(advertised).allMatch(listener -> listener.matches(".+://.*:\\d+"))
                || items(advertised).map(KafkaImageListeners::port).distinct().count()
                        < items(advertised).count()) {
            throw new InvalidSettingsException(
                    "Cannot listen on the ports of the advertised listeners " + advertised
                            + ". Write each as NAME://HOST:PORT with a port of its own, or set KAFKA_LISTENERS",
                    BrokerConfigs.ADVERTISED_LISTENERS);
        }
        return items(advertised)
                .map(listener -> ListenerText.name(listener) + "://:" + port(listener))
                .collect(Collectors.joining(","));
    }

    /** The keys from before Kafka 3.0 describe one listener without TLS. */
    private static void translateHostName(Map<String, String> settings) {
        String host = settings.remove("advertised.host.name");
        if (host != null) {
            // Kubernetes sets KAFKA_PORT to a URL if there is a service named kafka.
            String port = Optional.ofNullable(settings.remove("port"))
                    .filter(text -> text.matches("\\d+"))
                    .orElse(DEFAULT_PORT);
            String advertisedPort =
                    Optional.ofNullable(settings.remove("advertised.port")).orElse(port);
            settings.put(BrokerConfigs.LISTENERS, "PLAINTEXT://:" + port);
            settings.put(BrokerConfigs.ADVERTISED_LISTENERS, "PLAINTEXT://" + host.strip() + ':' + advertisedPort);
        }
    }

    /** Millrace's brokers connect to the first listener. */
    private static void moveBrokerListenerFirst(Map<String, String> settings) {
        String name = settings.remove("inter.broker.listener.name");
        String first =
                (name == null ? settings.getOrDefault("security.inter.broker.protocol", "PLAINTEXT") : name).strip();
        settings.computeIfPresent(
                BrokerConfigs.LISTENERS,
                (_, listeners) -> items(listeners)
                        .sorted(Comparator.comparing(
                                listener -> !ListenerText.name(listener).equals(first)))
                        .collect(Collectors.joining(",")));
    }

    /** The port at which other brokers connect to this one. */
    static String brokerPort(Map<String, String> settings) {
        return opened(settings).findFirst().map(KafkaImageListeners::port).orElse(DEFAULT_PORT);
    }

    /** The names of the listeners at which clients log in with SASL. */
    static List<String> withSasl(Map<String, String> settings) {
        return opened(settings)
                .map(ListenerText::name)
                .filter(name -> ListenerText.protocol(name, settings.getOrDefault(BrokerTlsKeys.SECURITY_PROTOCOLS, ""))
                        .startsWith("SASL_"))
                .toList();
    }

    private static Stream<String> opened(Map<String, String> settings) {
        List<String> controllers = ListenerText.items(settings.getOrDefault("controller.listener.names", ""));
        return items(settings.getOrDefault(BrokerConfigs.LISTENERS, ""))
                .filter(listener -> !controllers.contains(ListenerText.name(listener)));
    }

    private static String port(String listener) {
        return listener.substring(listener.lastIndexOf(':') + 1);
    }

    private static Stream<String> items(String list) {
        return ListenerText.items(list).stream();
    }
}
