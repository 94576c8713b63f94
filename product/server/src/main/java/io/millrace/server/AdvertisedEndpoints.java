package io.millrace.server;

import io.millrace.metadata.BrokerRegistration.Endpoint;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Determines the addresses that this broker advertises to clients and other brokers. */
final class AdvertisedEndpoints {
    private AdvertisedEndpoints() {}

    /**
     * @param bound addresses of the open listeners, by name. Needed for listeners on port 0
     * @throws IOException if a listener on all addresses has no address to advertise
     */
    static List<Endpoint> of(BrokerConfig config, Map<String, InetSocketAddress> bound) throws IOException {
        List<Endpoint> endpoints = new ArrayList<>();
        for (ListenerConfig listener : config.listeners()) {
            ListenerConfig advertised = config.advertised().getOrDefault(listener.name(), listener);
            endpoints.add(new Endpoint(
                    listener.name(),
                    host(advertised),
                    port(advertised, listener, bound.get(listener.name())),
                    listener.protocol()));
        }
        return endpoints;
    }

    static String host(ListenerConfig advertised) throws IOException {
        return advertised.isWildcard() ? LocalAddress.advertised(advertised.name()) : advertised.host();
    }

    /** As in Kafka, port 0 stands for that of the listener, which may not be open yet. */
    private static int port(ListenerConfig advertised, ListenerConfig listener, @Nullable InetSocketAddress bound) {
        if (advertised.port() != 0) {
            return advertised.port();
        }
        return bound == null ? listener.port() : bound.getPort();
    }
}
