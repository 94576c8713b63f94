package io.millrace.cli.command;

import io.millrace.metadata.BrokerRegistration.Endpoint;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.security.NoSuchAlgorithmException;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import org.apache.kafka.common.errors.DisconnectException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.common.utils.Utils;

/** Explains the failure of a command without TLS at a listener with TLS, which Kafka's clients report only as a timeout. */
public final class TlsDetection {
    private static final int TIMEOUT_MS = 3_000;
    private static final int HANDSHAKE_RECORD = 22;

    private TlsDetection() {}

    /** Returns the same failure unless a broker answers the start of a TLS handshake. */
    public static CliException explain(CliException failure, ClientOptions client) {
        if (!(failure.getCause() instanceof TimeoutException || failure.getCause() instanceof DisconnectException)) {
            return failure;
        }
        SecurityProtocol protocol = client.securityProtocol();
        if (Endpoint.isTls(protocol)) {
            return failure;
        }
        for (InetSocketAddress address : client.bootstrapServers().resolve()) {
            try {
                return usesTls(address) ? needsTls(address, protocol, failure) : failure;
            } catch (IOException | NoSuchAlgorithmException e) {
                failure.addSuppressed(e);
            }
        }
        return failure;
    }

    private static CliException needsTls(InetSocketAddress address, SecurityProtocol protocol, CliException failure) {
        return new CliException(
                failure.exitCode(),
                Utils.formatAddress(address.getHostString(), address.getPort())
                        + " requires TLS, but this command uses " + protocol
                        + ". Name a client file with --client-config or MILLRACE_CLIENT_CONFIG, such as client.properties"
                        + " in the data directory of the broker that created the user admin.",
                failure);
    }

    private static boolean usesTls(InetSocketAddress address) throws IOException, NoSuchAlgorithmException {
        try (var socket = new Socket()) {
            socket.connect(address, TIMEOUT_MS);
            socket.setSoTimeout(TIMEOUT_MS);
            SSLEngine engine = SSLContext.getDefault().createSSLEngine(address.getHostString(), address.getPort());
            engine.setUseClientMode(true);
            ByteBuffer hello = ByteBuffer.allocate(engine.getSession().getPacketBufferSize());
            engine.wrap(ByteBuffer.allocate(0), hello);
            socket.getOutputStream().write(hello.array(), 0, hello.position());
            return socket.getInputStream().read() == HANDSHAKE_RECORD;
        }
    }
}
