package io.millrace.network.peer;

import io.millrace.network.peer.TlsPeerSockets.NoTlsException;
import io.millrace.network.peer.TlsPeerSockets.OtherKeyException;
import java.io.EOFException;
import java.io.IOException;
import java.net.ConnectException;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.SocketException;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Creates the blocking sockets of a broker whose first listener is PLAINTEXT, and which also has one with TLS. They use TLS to the brokers
 * that require it. They find that out by trying, because the metadata is outdated until these sockets have fetched it. Safe for any thread.
 */
public final class MixedPeerSockets implements Supplier<Socket> {
    private final PlainPeerSockets plain;
    private final TlsPeerSockets tls;
    private final BooleanSupplier triesTlsFirst;

    /** Addresses whose last connection had TLS. */
    private final Set<SocketAddress> withTls = ConcurrentHashMap.newKeySet();

    /** @param triesTlsFirst for a broker without a broker key, whose plain sockets exchange nothing that a TLS listener could refuse */
    public MixedPeerSockets(PlainPeerSockets plain, TlsPeerSockets tls, BooleanSupplier triesTlsFirst) {
        this.plain = plain;
        this.tls = tls;
        this.triesTlsFirst = triesTlsFirst;
    }

    @Override
    public Socket get() {
        return new MixedSocket();
    }

    private final class MixedSocket extends DelegatingSocket {
        private volatile Socket attempt = new Socket();

        /** Guarded by this object. */
        private boolean closed;

        @Override
        public void connect(SocketAddress address, int timeoutMs) throws IOException {
            if (withTls.contains(address) || triesTlsFirst.getAsBoolean()) {
                connectWithTlsFirst(address, timeoutMs);
            } else {
                connectWithoutTlsFirst(address, timeoutMs);
            }
        }

        private void connectWithTlsFirst(SocketAddress address, int timeoutMs) throws IOException {
            try {
                nextAttempt(tls).connect(address, timeoutMs);
            } catch (NoTlsException | OtherKeyException refused) {
                withTls.remove(address);
                nextAttempt(plain).connect(address, timeoutMs);
            }
        }

        private void connectWithoutTlsFirst(SocketAddress address, int timeoutMs) throws IOException {
            try {
                nextAttempt(plain).connect(address, timeoutMs);
            } catch (ConnectException notRunning) {
                throw notRunning;
            } catch (EOFException | SocketException refused) {
                try {
                    nextAttempt(tls).connect(address, timeoutMs);
                } catch (NoTlsException alsoRefused) {
                    refused.addSuppressed(alsoRefused);
                    throw refused;
                }
                withTls.add(address);
            }
        }

        private synchronized Socket nextAttempt(Supplier<Socket> sockets) throws IOException {
            if (closed) {
                throw new SocketException("The socket is closed");
            }
            attempt.close();
            attempt = sockets.get();
            return attempt;
        }

        @Override
        Socket delegate() {
            return attempt;
        }

        @Override
        public synchronized void close() throws IOException {
            closed = true;
            attempt.close();
        }
    }
}
