package io.millrace.network.peer;

import io.millrace.security.ClusterKey;
import io.millrace.security.ClusterKey.End;
import io.millrace.security.tls.BrokerTls;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.SocketException;
import java.util.Optional;
import java.util.function.Supplier;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates blocking TLS sockets to other brokers. A socket is connected when both ends have proved to each other that
 * they know the cluster key. Safe for any thread.
 */
public final class TlsPeerSockets implements Supplier<Socket> {
    private static final Logger LOG = LoggerFactory.getLogger(TlsPeerSockets.class);

    private final BrokerTls tls;
    private final boolean toMembers;

    /** @param toMembers whether the other brokers are members of this one's cluster, and have to be told so if they have another key */
    public TlsPeerSockets(BrokerTls tls, boolean toMembers) {
        this.tls = tls;
        this.toMembers = toMembers;
    }

    /** The other broker accepts TLS, but does not prove the same cluster key. */
    public static final class OtherKeyException extends IOException {
        private static final long serialVersionUID = 1;

        OtherKeyException() {
            super(BrokerTls.OTHER_KEY);
        }
    }

    /** The other end accepts the connection, but not the TLS handshake. */
    public static final class NoTlsException extends IOException {
        private static final long serialVersionUID = 1;

        NoTlsException(IOException cause) {
            super(BrokerTls.NO_TLS, cause);
        }
    }

    /** Creates an unconnected socket. */
    @Override
    public Socket get() {
        return new AuthenticatedSocket();
    }

    /** The socket below TLS, which is closed when a rotation retires the key of its login. */
    private final class KeyedSocket extends Socket {
        private volatile Runnable ended = () -> {};

        void closeWith(ClusterKey key) {
            ended = tls.loggedIn(key, this::closeForRotation);
            if (isClosed()) {
                ended.run();
            }
        }

        private void closeForRotation() {
            try {
                close();
            } catch (IOException e) {
                LOG.warn("Cannot close the connection to {}, whose key is retired", getRemoteSocketAddress(), e);
            }
        }

        @Override
        public void close() throws IOException {
            try {
                super.close();
            } finally {
                ended.run();
            }
        }
    }

    private final class AuthenticatedSocket extends DelegatingSocket {
        private final KeyedSocket plain = new KeyedSocket();
        private volatile @Nullable SSLSocket encrypted;

        @Override
        public void connect(SocketAddress address, int timeoutMs) throws IOException {
            SSLSocket socket = open(address, timeoutMs);
            socket.getOutputStream().write(tls.greeting(socket.getSession()));
            byte[] proof = socket.getInputStream().readNBytes(BrokerTls.GREETING_BYTES);
            Optional<ClusterKey> key = tls.provenKey(proof, End.SERVER, socket.getSession());
            if (key.isEmpty()) {
                IOException otherKey = new OtherKeyException();
                if (toMembers) {
                    call(address, timeoutMs, otherKey);
                }
                throw otherKey;
            }
            plain.setSoTimeout(0);
            plain.closeWith(key.get());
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
                throw new NoTlsException(e);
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

        /**
         * Closing it sends no TLS close message, which would wait for a thread that is writing. The protocols used here recognise an
         * incomplete message by themselves.
         */
        @Override
        Socket delegate() {
            return plain;
        }
    }
}
