package io.millrace.http;

import java.net.InetSocketAddress;

/**
 * The limits of one HTTP port.
 *
 * @param connections further ones wait to be accepted. Above half of them, each response closes its connection. Parked ones do not count
 * @param largeBodyBytes the heap for bodies above {@link #PIECE_BYTES} while they are received or sent. A single body always fits
 * @param clientWaitMs how long the port waits for the headers of a request, and for each {@link #PROGRESS_BYTES} of bodies in either direction
 */
public record HttpLimits(int connections, long largeBodyBytes, long clientWaitMs) {
    static final int LINE_BYTES = 32 << 10;
    static final int HEADER_BYTES = 32 << 10;
    static final int HEADERS = 200;
    static final int PROGRESS_BYTES = 256 << 10;

    /** The most bytes of one read from a socket or write to it. */
    static final int PIECE_BYTES = 32 << 10;

    /** The limits for this heap. Only a port that other machines can reach gets fewer connections with a small heap. */
    public static HttpLimits of(InetSocketAddress address) {
        long heap = Runtime.getRuntime().maxMemory();
        boolean isLocal = !address.isUnresolved() && address.getAddress().isLoopbackAddress();
        return new HttpLimits(isLocal ? 2048 : Math.clamp(heap >> 20, 256, 2048), heap / 16, 30_000);
    }

    /** These limits with at most so many connections. */
    public HttpLimits atMost(int connectionsMax) {
        return new HttpLimits(Math.min(connections, connectionsMax), largeBodyBytes, clientWaitMs);
    }

    /** The requests that one service may have in progress. Connections remain for the others of its port. */
    public int requestsOfService() {
        return connections / 8 * 3;
    }
}
