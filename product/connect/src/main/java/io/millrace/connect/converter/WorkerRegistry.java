package io.millrace.connect.converter;

import io.millrace.formats.registry.RegistryRequest;
import io.millrace.formats.registry.RegistryResponse;
import io.millrace.formats.registry.RegistryTransport;
import java.io.IOException;
import java.util.Deque;
import java.util.concurrent.ConcurrentLinkedDeque;
import org.apache.kafka.connect.errors.ConnectException;

/** Gives converters the registry of the worker's cluster. Kafka Connect creates them by reflection, and gives them nothing of the worker. */
public final class WorkerRegistry {
    private static final Deque<RegistryTransport> INSTALLED = new ConcurrentLinkedDeque<>();

    private WorkerRegistry() {}

    /** Converters without a URL use this registry until the result is closed. */
    public static AutoCloseable install(RegistryTransport registry) {
        INSTALLED.push(registry);
        return () -> INSTALLED.remove(registry);
    }

    static RegistryResponse send(RegistryRequest request) throws IOException {
        RegistryTransport registry = INSTALLED.peek();
        if (registry == null) {
            throw new ConnectException("Set schema.registry.url: only the workers of 'millrace connect' need none");
        }
        return registry.send(request);
    }
}
