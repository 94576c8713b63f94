package io.millrace.benchmarks.compare;

import io.millrace.protocol.wire.WireConnection;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.utils.Utils;

/** Opens TLS connections to a broker on loopback. */
final class TlsConnections {
    private final SSLContext context = SSLContext.getInstance("TLS");
    private final int port;

    /** @param authority the PEM file of the certificate authority to trust */
    TlsConnections(int port, Path authority) throws IOException, GeneralSecurityException {
        this.port = port;
        KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
        store.load(null, null);
        try (var in = Files.newInputStream(authority)) {
            store.setCertificateEntry(
                    "authority", CertificateFactory.getInstance("X.509").generateCertificate(in));
        }
        var trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(store);
        context.init(null, trust.getTrustManagers(), null);
    }

    /** Returns a connection on which the broker has answered one request. */
    Socket open() throws IOException {
        Socket socket = context.getSocketFactory().createSocket(InetAddress.getLoopbackAddress(), port);
        socket.setTcpNoDelay(true);
        ByteBuffer request = WireConnection.request(new ApiVersionsRequestData(), (short) 2, LoopbackChannel.CLIENT_ID);
        socket.getOutputStream().write(Utils.toArray(request));
        var in = new DataInputStream(socket.getInputStream());
        in.readFully(new byte[in.readInt()]);
        return socket;
    }
}
