package io.millrace.broker.cluster.join;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.SocketException;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;

/**
 * A server socket without a port. It accepts connections that another listener has accepted and handed off. Safe for
 * any thread.
 */
final class HandoffServerSocket extends ServerSocket {
    private static final int QUEUED_MAX = 128;

    private final BlockingQueue<Socket> queue = new LinkedBlockingQueue<>(QUEUED_MAX);
    /** Wakes up the accepting thread after {@link #close}. */
    private final Socket endMarker = new Socket();

    private volatile boolean closed;

    HandoffServerSocket() throws IOException {}

    /** Returns false if the socket is closed or too many connections wait. The caller then closes the connection. */
    boolean handOff(Socket connection) {
        return !closed && queue.offer(connection);
    }

    @Override
    public Socket accept() throws IOException {
        try {
            Socket next = queue.take();
            if (closed || next.equals(endMarker)) {
                throw new SocketException("The server socket is closed");
            }
            return next;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("Interrupted while waiting for connections", e);
        }
    }

    /** Has no effect: there is no port. */
    @Override
    public void bind(SocketAddress address) {}

    /** Has no effect: there is no port. */
    @Override
    public void setReuseAddress(boolean on) {}

    @Override
    public InetAddress getInetAddress() {
        return InetAddress.getLoopbackAddress();
    }

    @Override
    public int getLocalPort() {
        return 0;
    }

    @Override
    public boolean isClosed() {
        return closed;
    }

    @Override
    public void close() {
        closed = true;
        Socket next = queue.poll();
        while (next != null) {
            PeerConnectionRouter.close(next);
            next = queue.poll();
        }
        var _ = queue.offer(endMarker);
    }
}
