package io.millrace.network.peer;

import io.millrace.security.BrokerKey;
import java.io.EOFException;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.util.function.Supplier;

/**
 * Creates blocking sockets without TLS to other brokers. They prove that they belong to a broker if this one has the key.
 * Safe for any thread.
 */
public final class PlainPeerSockets implements Supplier<Socket> {
    private final BrokerKey key;

    public PlainPeerSockets(BrokerKey key) {
        this.key = key;
    }

    @Override
    public Socket get() {
        return new AuthenticatingSocket();
    }

    /** Whether a broker at this address accepts other brokers without TLS. Sends no proof. Blocks. */
    public static boolean isAcceptedAt(SocketAddress address, int timeoutMs) {
        try (Socket socket = new Socket()) {
            socket.connect(address, timeoutMs);
            socket.setSoTimeout(timeoutMs);
            return requestChallenge(socket).length == BrokerKey.CHALLENGE_BYTES;
        } catch (IOException noAnswer) {
            return false;
        }
    }

    /** The result is incomplete if the other end closes the connection. */
    private static byte[] requestChallenge(Socket socket) throws IOException {
        socket.getOutputStream()
                .write(ByteBuffer.allocate(Long.BYTES).putLong(BrokerKey.MAGIC).array());
        return socket.getInputStream().readNBytes(BrokerKey.CHALLENGE_BYTES);
    }

    private final class AuthenticatingSocket extends Socket {

        @Override
        public void connect(SocketAddress address, int timeoutMs) throws IOException {
            super.connect(address, timeoutMs);
            if (key.isKnown()) {
                setSoTimeout(timeoutMs);
                authenticate();
                setSoTimeout(0);
            }
        }

        private void authenticate() throws IOException {
            byte[] challenge = requestChallenge(this);
            if (challenge.length < BrokerKey.CHALLENGE_BYTES) {
                throw new EOFException("it closed the connection when this broker wanted to authenticate");
            }
            getOutputStream().write(key.proof(challenge));
        }
    }
}
