package io.millrace.security.tls;

import io.millrace.security.ClusterKey;
import io.millrace.security.ClusterKey.End;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.ExtendedSSLSession;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSession;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * TLS between the brokers of a cluster. The connecting broker sends {@link #SERVER_NAME} as the server name (SNI),
 * needs no certificate and accepts any. After the handshake each end sends a greeting, the connecting broker first:
 *
 * <pre>
 *  0  magic  8 bytes of ASCII: MRPEkey1
 *  8  proof  32 bytes; see {@link ClusterKey}
 * </pre>
 *
 * The proof covers the channel binding of this connection (RFC 9266, which needs TLS 1.3). A man in the middle has two
 * connections, with different bindings, and cannot forward a proof.
 *
 * <p>A broker that finds another key at the address of a member of its cluster says so on a new connection, with the magic MRPEcal1 and
 * zeros for a proof. That member may have lost its data directory, and the key with it. Safe for any thread.
 */
public final class BrokerTls {
    /**
     * Server name (SNI) that marks a connection as a broker's. No host can have it, since {@code .internal} is
     * reserved.
     */
    public static final String SERVER_NAME = "broker.millrace.internal";

    public static final int GREETING_BYTES = Long.BYTES + ClusterKey.PROOF_BYTES;

    /** Error message if the handshake fails. */
    public static final String NO_TLS =
            "it does not accept TLS connections from brokers. Use TLS for the first listener of all brokers of a"
                    + " cluster, or of none. To change a running cluster, first give each broker a second listener with TLS";

    /** Error message if the other broker closes the connection after the greeting, or sends a wrong proof. */
    public static final String OTHER_KEY =
            "its cluster has another key than this broker. Start this broker with a copy of"
                    + " that cluster's meta/cluster.key, in --join-key-file or MILLRACE_JOIN_KEY";

    static final String[] PROTOCOLS = {"TLSv1.3"};

    private static final long MAGIC = 0x4d525045_6b657931L;
    private static final long CALL_MAGIC = 0x4d525045_63616c31L;
    private static final String CHANNEL_BINDING = "EXPORTER-Channel-Binding";
    private static final int CHANNEL_BINDING_BYTES = 32;

    private final ClusterKey key;
    private final SSLContext context;

    public BrokerTls(ClusterKey key) {
        this.key = key;
        try {
            context = SSLContext.getInstance(PROTOCOLS[0]);
            context.init(null, new TrustManager[] {new TrustAll()}, new SecureRandom());
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("The JDK must support " + PROTOCOLS[0], e);
        }
    }

    /** Creates the engine for a connection to another broker. */
    public SSLEngine engine() {
        SSLEngine engine = context.createSSLEngine();
        engine.setUseClientMode(true);
        engine.setSSLParameters(parameters(engine.getSSLParameters()));
        return engine;
    }

    /** Factory for blocking connections to other brokers. The caller has to set {@link #parameters} on each socket. */
    public SSLSocketFactory sockets() {
        return context.getSocketFactory();
    }

    public static SSLParameters parameters(SSLParameters from) {
        from.setProtocols(PROTOCOLS);
        from.setServerNames(List.of(new SNIHostName(SERVER_NAME)));
        return from;
    }

    /** Creates the greeting of this broker. */
    public byte[] greeting(End self, SSLSession session) throws SSLException {
        return ByteBuffer.allocate(GREETING_BYTES)
                .putLong(MAGIC)
                .put(key.proof(self, channelBinding(session)))
                .array();
    }

    /** The greeting that tells a broker with another key that a cluster expects a member at its address. It proves nothing. */
    public static byte[] callOfMember() {
        return ByteBuffer.allocate(GREETING_BYTES).putLong(CALL_MAGIC).array();
    }

    /** Whether a received greeting proves that the other end knows the cluster key. */
    public boolean isGreeting(byte[] greeting, End other, SSLSession session) throws SSLException {
        ByteBuffer received = ByteBuffer.wrap(greeting);
        if (greeting.length != GREETING_BYTES || received.getLong() != MAGIC) {
            return false;
        }
        byte[] proof = new byte[ClusterKey.PROOF_BYTES];
        received.get(proof);
        return key.isProof(proof, other, channelBinding(session));
    }

    private static byte[] channelBinding(SSLSession session) throws SSLException {
        return ((ExtendedSSLSession) session)
                .exportKeyingMaterialData(CHANNEL_BINDING, new byte[0], CHANNEL_BINDING_BYTES);
    }

    /** Accepts all certificates, since the greeting authenticates the other broker. */
    private static final class TrustAll extends X509ExtendedTrustManager {
        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket) {}

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket) {}

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine) {}

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine) {}

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type) {}

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type) {}

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return new X509Certificate[0];
        }
    }
}
