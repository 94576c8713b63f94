package io.millrace.system;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Looks up the names of other brokers, and keeps the last address of each. While the name server fails or is slow, that address is used. Safe for
 * any thread.
 */
public final class HostAddresses {
    public static final HostAddresses OF_PROCESS = new HostAddresses(InetAddress::getByName, Duration.ofMillis(200));

    private static final Logger LOG = LoggerFactory.getLogger(HostAddresses.class);
    private static final int HOSTS_MAX = 1_000;

    private final NameServer names;
    private final Duration patience;
    private final Executor threads = new BlockingPool("name-lookup", BlockingPool.MANY_TASKS);

    /** The least recently used first. Guarded by this object. */
    private final SequencedMap<String, Host> hosts = new LinkedHashMap<>(16, 0.75f, true);

    interface NameServer {
        InetAddress lookUp(String host) throws UnknownHostException;
    }

    private static final class Host {
        private volatile @Nullable InetAddress last;
        private volatile boolean isFailing;

        /** Completes when the latest lookup has ended. Guarded by the outer object, as is the next field. */
        private CompletableFuture<Void> ended = CompletableFuture.completedFuture(null);

        /** Completes then too, or when it has taken too long. */
        private CompletableFuture<Void> endedOrLate = ended;
    }

    /** @param patience how long a lookup may take before the last address is used */
    HostAddresses(NameServer names, Duration patience) {
        this.names = names;
        this.patience = patience;
    }

    /**
     * As {@link #resolve(String, int)}, for HOST:PORT.
     *
     * @throws IllegalArgumentException if the address has another form
     */
    public InetSocketAddress resolve(String address) {
        int colon = address.lastIndexOf(':');
        String host = address.substring(0, Math.max(0, colon)).replaceAll("^\\[|\\]$", "");
        return resolve(host, Integer.parseInt(address.substring(colon + 1)));
    }

    /** Waits without a limit only for a name that has never had an address. If it has none now, the result is unresolved. */
    public InetSocketAddress resolve(String host, int port) {
        return lookUp(host)
                .join()
                .map(address -> new InetSocketAddress(address, port))
                .orElseGet(() -> InetSocketAddress.createUnresolved(host, port));
    }

    /** Starts a lookup, so that the address is known before it is needed. Does not block. */
    public void learn(String host) {
        var _ = lookUp(host);
    }

    private synchronized CompletableFuture<Optional<InetAddress>> lookUp(String name) {
        Host host = hosts.computeIfAbsent(name, _ -> new Host());
        if (hosts.size() > HOSTS_MAX) {
            hosts.pollFirstEntry();
        }
        if (host.ended.isDone()) {
            host.ended = CompletableFuture.runAsync(() -> ask(name, host), threads);
            host.endedOrLate = host.ended.copy().completeOnTimeout(null, patience.toNanos(), TimeUnit.NANOSECONDS);
        }
        return (host.last == null ? host.ended : host.endedOrLate).thenApply(_ -> Optional.ofNullable(host.last));
    }

    private void ask(String name, Host host) {
        try {
            host.last = names.lookUp(name);
            host.isFailing = false;
        } catch (UnknownHostException e) {
            InetAddress last = host.last;
            if (last != null && !host.isFailing) {
                LOG.warn(
                        "Cannot look up {}. Using its last address, {}: {}",
                        name,
                        last.getHostAddress(),
                        e.getMessage());
            }
            host.isFailing = true;
        }
    }
}
