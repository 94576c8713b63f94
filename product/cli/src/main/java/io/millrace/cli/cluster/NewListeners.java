package io.millrace.cli.cluster;

import io.millrace.metadata.config.keys.BrokerConfigs;
import io.millrace.system.UntrustedText;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.security.auth.SecurityProtocol;

/**
 * The listeners that a new broker needs. A client finds a broker only at a listener with the same name as the one that it has asked.
 *
 * @param protocolMap empty if each name is that of a protocol
 */
record NewListeners(List<String> names, String protocolMap) {
    private static final String PROTOCOL_MAP = "listener.security.protocol.map";

    static NewListeners of(Config broker) {
        List<String> names = Stream.of(value(broker, BrokerConfigs.LISTENERS).split(",", -1))
                .map(listener -> listener.contains("://")
                        ? listener.replaceFirst("://.*", "").strip()
                        : SecurityProtocol.PLAINTEXT.name())
                .toList();
        return new NewListeners(names, SecurityProtocol.names().containsAll(names) ? "" : value(broker, PROTOCOL_MAP));
    }

    private static String value(Config broker, String key) {
        return Optional.ofNullable(broker.get(key)).map(ConfigEntry::value).orElse("");
    }

    /** For {@code millrace start}, each after a space. */
    String options() {
        return protocolMap.isEmpty() ? "" : " --set " + PROTOCOL_MAP + '=' + UntrustedText.shellWord(protocolMap);
    }

    /** The value of {@code --listen}, with placeholders for the ports. */
    String addresses(String host) {
        if (names.equals(List.of(SecurityProtocol.PLAINTEXT.name()))) {
            return host + ":PORT";
        }
        return IntStream.range(0, names.size())
                .mapToObj(index -> UntrustedText.shellWord(names.get(index)) + "://" + host + ":PORT"
                        + (index == 0 ? "" : index + 1))
                .collect(Collectors.joining(","));
    }

    String notes() {
        return names.size() == 1
                ? ""
                : "Brokers connect to each other at their first listener. If this command has asked another one, run it again with the"
                        + " address of " + UntrustedText.shellWord(names.getFirst()) + " in --bootstrap.\n";
    }
}
