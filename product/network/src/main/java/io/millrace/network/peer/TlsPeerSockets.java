package io.millrace.network.peer;

import io.millrace.security.ClusterKey.End;
import io.millrace.security.tls.BrokerTls;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.SocketException;
import java.util.Objects;
import java.util.function.Supplier;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;

/**
 * Creates blocking TLS sockets to other brokers. A socket is connected when both ends have proved to each other that
 * they know the cluster key. Safe for any thread.
 */
public final class TlsPeerSockets implements Supplier<Socket> {
    private final BrokerTls tls;
    private final boolean toMembers;

    /** @param toMembers whether the other brokers are members of this one's cluster, and have to be told so if they have another key */
    public TlsPeerSockets(BrokerTls tls, boolean toMembers) {
        this.tls = tls;
        this.toMembers = toMembers;
    }

    /** Creates an unconnected socket. */
    @Override
    public Socket get() {
        return new AuthenticatedSocket();
    }

    private final class AuthenticatedSocket extends Socket {
        private final Socket plain = new Socket();
        private volatile @Nullable SSLSocket encrypted;

        @Override
        public void connect(SocketAddress address, int timeoutMs) throws IOException {
            SSLSocket socket = open(address, timeoutMs);
            socket.getOutputStream().write(tls.greeting(End.CLIENT, socket.getSession()));
            byte[] proof = socket.getInputStream().readNBytes(BrokerTls.GREETING_BYTES);
            if (!tls.isGreeting(proof, End.SERVER, socket.getSession())) {
                IOException otherKey = new IOException(BrokerTls.OTHER_KEY);
                if (toMembers) {
                    call(address, timeoutMs, otherKey);
                }
                throw otherKey;
            }
            plain.setSoTimeout(0);
            encrypted = socket;
        }

        private void call(SocketAddress address, int timeoutMs, IOException failure) {
            try (AuthenticatedSocket second = new AuthenticatedSocket()) {
                SSLSocket socket = second.open(address, timeoutMs);
                socket.getOutputStream().write(BrokerTls.callOfMember());
                var _ = socket.getInputStream().read(); // an earlier close could discard the call
            } catch (IOException e) {
                failure.addSuppressed(e);
            }
        }

        private SSLSocket open(SocketAddress address, int timeoutMs) throws IOException {
            plain.connect(address, timeoutMs);
            plain.setSoTimeout(timeoutMs);
            try {
                SSLSocket socket = (SSLSocket) tls.sockets().createSocket(plain, null, plain.getPort(), true);
                socket.setSSLParameters(BrokerTls.parameters(socket.getSSLParameters()));
                socket.startHandshake();
                return socket;
            } catch (SSLException | EOFException | SocketException e) {
                throw new IOException(BrokerTls.NO_TLS, e);
            }
        }

        private SSLSocket encrypted() throws IOException {
            SSLSocket socket = encrypted;
            if (socket == null) {
                throw new SocketException("The socket is not connected");
            }
            return socket;
        }

        @Override
        public InputStream getInputStream() throws IOException {
            return encrypted().getInputStream();
        }

        @Override
        public OutputStream getOutputStream() throws IOException {
            return encrypted().getOutputStream();
        }

        @Override
        public void setSoTimeout(int timeoutMs) throws SocketException {
            plain.setSoTimeout(timeoutMs);
        }

        @Override
        public void setTcpNoDelay(boolean on) throws SocketException {
            plain.setTcpNoDelay(on);
        }

        @Override
        public void setKeepAlive(boolean on) throws SocketException {
            plain.setKeepAlive(on);
        }

        @Override
        public SocketAddress getRemoteSocketAddress() {
            return Objects.requireNonNullElse(plain.getRemoteSocketAddress(), new InetSocketAddress(0));
        }

        @Override
        public boolean isClosed() {
            return plain.isClosed();
        }

        /**
         * Closes the connection without a TLS close message, which would wait for a thread that is writing. The
         * protocols used here recognise an incomplete message by themselves.
         */
        @Override
        public void close() throws IOException {
            plain.close();
        }

        @Override
        public String toString() {
            return plain.toString();
        }
    }
}
