package io.millrace.compat;

import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.apache.kafka.common.message.RequestHeaderData;
import org.apache.kafka.common.message.ResponseHeaderData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.requests.RequestUtils;

/** Sends single requests over a socket, without the retries and validation of a Kafka client. */
public final class RawConnection implements AutoCloseable {
    private static final int TIMEOUT_MS = 60_000;
    private static final String CLIENT_ID = "raw";

    private final Socket socket;
    private final DataInputStream in;
    private int correlationId;
    private String clientId = CLIENT_ID;

    public RawConnection(int port) throws IOException {
        this(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
    }

    RawConnection(InetSocketAddress address) throws IOException {
        this(new Socket(), address);
    }

    /** Connects to a listener with TLS. */
    public RawConnection(int port, SSLContext tls) throws IOException {
        this(tls.getSocketFactory().createSocket(), new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
    }

    /** Returns a context that trusts the certificate in a PEM file. */
    public static SSLContext trusting(Path certificate) throws IOException, GeneralSecurityException {
        var store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        try (var pem = Files.newInputStream(certificate)) {
            store.setCertificateEntry(
                    "trusted", CertificateFactory.getInstance("X.509").generateCertificate(pem));
        }
        var trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(store);
        var context = SSLContext.getInstance("TLS");
        context.init(null, trust.getTrustManagers(), null);
        return context;
    }

    private RawConnection(Socket socket, InetSocketAddress address) throws IOException {
        this.socket = socket;
        socket.setTcpNoDelay(true);
        socket.setSoTimeout(TIMEOUT_MS);
        socket.connect(address, TIMEOUT_MS);
        in = new DataInputStream(socket.getInputStream());
    }

    /**
     * Sends a request and returns the response.
     *
     * @throws EOFException if the broker closes the connection instead
     */
    public ApiMessage send(ApiKeys key, short version, ApiMessage request) throws IOException {
        sendOnly(key, version, request);
        var body = receive();
        short headerVersion = key.responseHeaderVersion(version);
        var header = new ResponseHeaderData(new ByteBufferAccessor(body), headerVersion);
        if (header.correlationId() != correlationId) {
            throw new IOException(
                    "Response has correlation id " + header.correlationId() + ", expected " + correlationId);
        }
        return decode(key, version, body);
    }

    /** Reads the next response, of requests that were sent with {@link #sendOnly}. */
    public ApiMessage receive(ApiKeys key, short version) throws IOException {
        var body = receive();
        new ResponseHeaderData().read(new ByteBufferAccessor(body), key.responseHeaderVersion(version));
        return decode(key, version, body);
    }

    private static ApiMessage decode(ApiKeys key, short version, ByteBuffer body) throws IOException {
        var response = key.messageType.newResponse();
        response.read(new ByteBufferAccessor(body), version);
        if (body.hasRemaining()) {
            throw new IOException(body.remaining() + " extra bytes after the response to " + key + " v" + version);
        }
        return response;
    }

    public void sendOnly(ApiKeys key, short version, ApiMessage request) throws IOException {
        sendFrame(encode(key, version, request, ++correlationId, clientId));
    }

    /** Encodes the header and body of a request, without the length prefix. */
    public static ByteBuffer encode(ApiKeys key, short version, ApiMessage request, int correlationId) {
        return encode(key, version, request, correlationId, CLIENT_ID);
    }

    private static ByteBuffer encode(
            ApiKeys key, short version, ApiMessage request, int correlationId, String clientId) {
        var header = new RequestHeaderData()
                .setRequestApiKey(key.id)
                .setRequestApiVersion(version)
                .setClientId(clientId)
                .setCorrelationId(correlationId);
        return RequestUtils.serialize(header, key.requestHeaderVersion(version), request, version);
    }

    /** Sends a request that {@link #encode} has encoded. */
    public void sendFrame(ByteBuffer body) throws IOException {
        var frame = ByteBuffer.allocate(4 + body.remaining());
        frame.putInt(body.remaining()).put(body.duplicate());
        sendBytes(frame.array());
    }

    public void sendBytes(byte[] bytes) throws IOException {
        socket.getOutputStream().write(bytes);
        socket.getOutputStream().flush();
    }

    /**
     * Reads one response, without its length prefix.
     *
     * @throws EOFException if the broker closes the connection instead
     */
    public ByteBuffer receive() throws IOException {
        int size = in.readInt();
        if (size < 0) {
            throw new EOFException("Response has a negative length: " + size);
        }
        var bytes = new byte[size];
        in.readFully(bytes);
        return ByteBuffer.wrap(bytes);
    }

    /** Reads the start of a response only. */
    public void skip(int bytes) throws IOException {
        in.skipNBytes(bytes);
    }

    /** Waits for the start of a response, and returns whether it has come in time. The connection is of no further use. */
    public boolean awaitResponse(int timeoutMs) throws IOException {
        socket.setSoTimeout(timeoutMs);
        try {
            in.readInt();
            return true;
        } catch (SocketTimeoutException _) {
            return false;
        }
    }

    /** Sends the end of the stream, and waits until the broker closes the connection without another response. */
    public void closeOutputAndAwaitClose() throws IOException {
        socket.shutdownOutput();
        if (in.read() >= 0) {
            throw new IOException("The broker has sent a response instead of closing the connection");
        }
    }

    /** Sets the client id of further requests. */
    public void clientId(String id) {
        clientId = id;
    }

    public void timeoutMs(int timeoutMs) throws IOException {
        socket.setSoTimeout(timeoutMs);
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
