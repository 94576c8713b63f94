package io.millrace.server.tls;

import io.millrace.broker.cluster.join.StartCheck;
import io.millrace.metadata.BrokerRegistration;
import io.millrace.metadata.ClusterImage;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Refuses to start a broker that could not exchange records with a running one, because only one of the two requires TLS. The metadata
 * says which brokers to ask, and only their answers count: all brokers may have been stopped to change them together.
 *
 * @param requiresTls whether the first listener of this broker has TLS
 * @param hasTls whether any of its listeners has
 */
public record TlsChangeCheck(boolean requiresTls, boolean hasTls, Probe probe) implements StartCheck {
    private static final String MANUAL = ". See 'Change a running cluster to TLS' in docs/security.md";

    public enum TlsAnswer {
        NONE,
        NO_TLS,
        OTHER_KEY,
        SAME_KEY
    }

    /** Connects to the HOST:PORT of another broker. */
    public interface Probe {
        TlsAnswer withTls(String address);

        boolean acceptsPlaintext(String address);
    }

    @Override
    public void run(int brokerId, ClusterImage image) throws IOException {
        List<BrokerRegistration> different = image.brokers().values().stream()
                .filter(other -> other.id() != brokerId && !other.fenced())
                .filter(other -> !other.endpoints().isEmpty() && other.requiresTls() != requiresTls)
                .sorted(Comparator.comparingInt(BrokerRegistration::id))
                .toList();
        for (BrokerRegistration other : different) {
            String address = other.endpoints().getFirst().address();
            Optional<String> obstacle = obstacle(address);
            if (obstacle.isPresent()) {
                throw new IOException("Broker " + other.id() + " at " + address + ' ' + obstacle.get() + MANUAL);
            }
        }
    }

    private Optional<String> obstacle(String address) {
        TlsAnswer answer = probe.withTls(address);
        if (answer == TlsAnswer.NONE || answer == TlsAnswer.SAME_KEY) {
            return Optional.empty();
        }
        boolean acceptsPlaintext = probe.acceptsPlaintext(address);
        if (requiresTls && acceptsPlaintext) {
            String withPlaintext = " Start this broker with its PLAINTEXT listener first. Then restart ";
            return Optional.of(
                    answer == TlsAnswer.NO_TLS
                            ? "does not accept TLS from brokers yet." + withPlaintext
                                    + "that one with this version, a second listener for TLS and the cluster key"
                            : "has another cluster key." + withPlaintext
                                    + "the broker that has the wrong meta/cluster.key with --join-key-file and a copy of the right one");
        }
        if (!requiresTls && !acceptsPlaintext && answer == TlsAnswer.OTHER_KEY) {
            return Optional.of(
                    hasTls
                            ? "requires TLS, and has another cluster key. Start this broker with --join-key-file and a copy of"
                                    + " that one's meta/cluster.key"
                            : "requires TLS. Add a listener for TLS to this broker, and start it with --join-key-file and a copy"
                                    + " of that one's meta/cluster.key");
        }
        return Optional.empty();
    }
}
