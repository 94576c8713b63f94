package io.millrace.cli.command;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.ClientDnsLookup;
import org.apache.kafka.clients.ClientUtils;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.utils.Utils;

/**
 * The addresses of {@code --bootstrap}. Kafka's clients retry addresses without a listener until their timeout; connecting here first
 * reports the error at once.
 *
 * @param addresses HOST:PORT, separated by commas
 */
public record BootstrapServers(String addresses) {
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(3);
    private static final String SEPARATOR = "\\s*,\\s*";

    /** Adds brokers that the cluster has named. */
    public BootstrapServers with(Collection<Node> brokers) {
        return new BootstrapServers(Stream.concat(
                        Stream.of(addresses.split(SEPARATOR)),
                        brokers.stream()
                                .filter(each -> !each.isEmpty())
                                .map(each -> Utils.formatAddress(each.host(), each.port())))
                .distinct()
                .collect(Collectors.joining(",")));
    }

    /** @throws CliException if no address accepts a connection */
    public void requireReachable() {
        connectionError().ifPresent(error -> {
            throw new CliException(
                    ExitCode.UNREACHABLE,
                    "Cannot connect to " + addresses + ": " + error + ". Is the broker running? Start it with"
                            + " 'millrace start', or choose another one with --bootstrap or MILLRACE_BOOTSTRAP.");
        });
    }

    /** The error of the last address; empty if any address accepts a connection. */
    public Optional<String> connectionError() {
        String error = "no address given";
        for (InetSocketAddress address : resolve()) {
            try (var socket = new Socket()) {
                socket.connect(address, Math.toIntExact(CONNECT_TIMEOUT.toMillis()));
                return Optional.empty();
            } catch (IOException e) {
                error = lowerCaseFirst(String.valueOf(e.getMessage()));
            }
        }
        return Optional.of(error);
    }

    List<InetSocketAddress> resolve() {
        try {
            return ClientUtils.parseAndValidateAddresses(
                    List.of(addresses.split(SEPARATOR)), ClientDnsLookup.USE_ALL_DNS_IPS);
        } catch (ConfigException e) {
            throw CliException.usage(
                    "Invalid broker address '" + addresses + "': " + e.getMessage()
                            + ". Use HOST:PORT, or several separated by commas.",
                    e);
        }
    }

    /** "Connection refused" in the middle of a sentence. */
    private static String lowerCaseFirst(String message) {
        return message.isEmpty() ? message : Character.toLowerCase(message.charAt(0)) + message.substring(1);
    }
}
