package io.millrace.cli.cluster;

import io.millrace.metadata.BrokerRegistration.Endpoint;
import io.millrace.metadata.config.keys.BrokerTlsKeys;
import io.millrace.server.settings.ListenerText;
import io.millrace.system.UntrustedText;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.RaftVoterEndpoint;
import org.apache.kafka.common.security.auth.SecurityProtocol;

/**
 * The listeners that a new broker needs. A client finds a broker only at a listener with the same name as the one that it has asked.
 *
 * @param protocolMap empty if each name is that of a protocol
 */
record NewListeners(List<String> names, String protocolMap) {
    private static final String PROTOCOL_MAP = BrokerTlsKeys.SECURITY_PROTOCOLS;

    /** @param endpoints those of a running broker, in the order of its listeners */
    static NewListeners of(List<RaftVoterEndpoint> endpoints, Config broker) {
        List<String> names = endpoints.stream().map(RaftVoterEndpoint::listener).toList();
        return new NewListeners(
                names,
                Optional.ofNullable(broker.get(PROTOCOL_MAP))
                        .map(ConfigEntry::value)
                        .filter(_ -> !SecurityProtocol.names().containsAll(names))
                        .orElse(""));
    }

    /** Whether the first listener has TLS. Brokers connect to each other at that one. */
    boolean beginsWithTls() {
        return Endpoint.isTls(SecurityProtocol.forName(ListenerText.protocol(names.getFirst(), protocolMap)));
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
}
