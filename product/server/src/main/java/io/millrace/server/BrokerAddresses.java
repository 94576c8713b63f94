package io.millrace.server;

import io.millrace.metadata.BrokerRegistration;
import io.millrace.metadata.BrokerRegistration.Endpoint;
import io.millrace.metadata.ClusterImage;
import io.millrace.system.HostAddresses;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.function.Supplier;

/**
 * Finds the address at which a broker accepts connections of other brokers. For this broker that is its listener: the
 * advertised address may work only from outside.
 *
 * @param ownListener empty before it is open
 */
record BrokerAddresses(int brokerId, Supplier<ClusterImage> image, Supplier<Optional<InetSocketAddress>> ownListener)
        implements IntFunction<Optional<InetSocketAddress>> {
    @Override
    public Optional<InetSocketAddress> apply(int broker) {
        return broker == brokerId ? ownListener.get().map(BrokerAddresses::connectable) : registered(broker);
    }

    /** Whether another broker accepts only connections with TLS. */
    boolean requiresTls(int broker) {
        BrokerRegistration registration = image.get().brokers().get(broker);
        return broker != brokerId && registration != null && registration.requiresTls();
    }

    private static InetSocketAddress connectable(InetSocketAddress listener) {
        return listener.getAddress().isAnyLocalAddress()
                ? new InetSocketAddress(InetAddress.getLoopbackAddress(), listener.getPort())
                : listener;
    }

    private Optional<InetSocketAddress> registered(int broker) {
        return Optional.ofNullable(image.get().brokers().get(broker))
                .map(BrokerRegistration::endpoints)
                .filter(endpoints -> !endpoints.isEmpty())
                .map(endpoints -> address(endpoints.getFirst()));
    }

    private static InetSocketAddress address(Endpoint endpoint) {
        return HostAddresses.OF_PROCESS.resolve(endpoint.host(), endpoint.port());
    }
}
