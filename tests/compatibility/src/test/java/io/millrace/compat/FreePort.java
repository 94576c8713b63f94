package io.millrace.compat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Finds unused TCP ports of the loopback address, each one once. They lie below the ephemeral ports, because any other socket could get one of
 * those while a broker starts or is down. Safe for any thread.
 */
public final class FreePort {
    private static final int FIRST = 10_000;
    private static final int COUNT = 20_000;

    /** Starts at random, so that two test runs on one machine use different ports. */
    private static final AtomicInteger NEXT =
            new AtomicInteger(ThreadLocalRandom.current().nextInt(COUNT));

    private FreePort() {}

    public static int next() {
        for (int attempt = 1; ; attempt++) {
            int port = FIRST + NEXT.getAndIncrement() % COUNT;
            try (var socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
                return socket.getLocalPort();
            } catch (IOException inUse) {
                if (attempt == COUNT) {
                    throw new UncheckedIOException(inUse);
                }
            }
        }
    }
}
