package io.millrace.security.tls;

import io.millrace.security.ClusterKey;
import io.millrace.security.ClusterKey.End;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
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
 * <p>During a rotation, a broker has two keys. It then connects with the magic MRPEtwo1 and the first 16 bytes of the proof of each key.
 * The other broker answers with the newest key that both have.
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
                    + " that cluster's meta/cluster.key, in --join-key-file or MILLRACE_JOIN_KEY. A copy from before a"
                    + " rotation of the key no longer works";

    static final String[] PROTOCOLS = {"TLSv1.3"};

    private static final long MAGIC = 0x4d525045_6b657931L;
    private static final long TWO_KEYS_MAGIC = 0x4d525045_74776f31L;
    private static final long CALL_MAGIC = 0x4d525045_63616c31L;
    private static final String CHANNEL_BINDING = "EXPORTER-Channel-Binding";
    private static final int CHANNEL_BINDING_BYTES = 32;

    private final Set<Login> logins = ConcurrentHashMap.newKeySet();
    private volatile List<ClusterKey> keys;
    private final SSLContext context;

    private record Login(ClusterKey key, Runnable close) {}

    public BrokerTls(ClusterKey key) {
        this.keys = List.of(key);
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

    /** Creates the greeting of the broker that connects. */
    public byte[] greeting(SSLSession session) throws SSLException {
        List<ClusterKey> valid = keys;
        byte[] binding = channelBinding(session);
        ByteBuffer greeting = ByteBuffer.allocate(GREETING_BYTES).putLong(valid.size() == 1 ? MAGIC : TWO_KEYS_MAGIC);
        valid.forEach(key -> greeting.put(key.proof(End.CLIENT, binding), 0, ClusterKey.PROOF_BYTES / valid.size()));
        return greeting.array();
    }

    /** Creates the greeting of the broker that accepts, with the key that the other one has proved. */
    public static byte[] answer(ClusterKey key, SSLSession session) throws SSLException {
        return ByteBuffer.allocate(GREETING_BYTES)
                .putLong(MAGIC)
                .put(key.proof(End.SERVER, channelBinding(session)))
                .array();
    }

    /** The greeting that tells a broker with another key that a cluster expects a member at its address. It proves nothing. */
    public static byte[] callOfMember() {
        return ByteBuffer.allocate(GREETING_BYTES).putLong(CALL_MAGIC).array();
    }

    /** Returns the newest valid key that a received greeting proves; empty if it proves none. */
    public Optional<ClusterKey> provenKey(byte[] greeting, End other, SSLSession session) throws SSLException {
        long magic =
                greeting.length == GREETING_BYTES ? ByteBuffer.wrap(greeting).getLong() : 0;
        if (magic != MAGIC && magic != TWO_KEYS_MAGIC) {
            return Optional.empty();
        }
        int proofBytes = magic == MAGIC ? ClusterKey.PROOF_BYTES : ClusterKey.PROOF_BYTES / 2;
        byte[] binding = channelBinding(session);
        for (ClusterKey key : keys) {
            byte[] expected = Arrays.copyOf(key.proof(other, binding), proofBytes);
            for (int start = Long.BYTES; start < GREETING_BYTES; start += proofBytes) {
                if (MessageDigest.isEqual(expected, Arrays.copyOfRange(greeting, start, start + proofBytes))) {
                    return Optional.of(key);
                }
            }
        }
        return Optional.empty();
    }

    /**
     * Registers a connection, so that it ends when its key is no longer valid. That may be the case already.
     *
     * @param close closes the connection. It must not block
     * @return the action that the caller runs when the connection has ended
     */
    public Runnable loggedIn(ClusterKey key, Runnable close) {
        var login = new Login(key, close);
        logins.add(login);
        if (!keys.contains(key)) {
            close.run();
        }
        return () -> logins.remove(login);
    }

    /**
     * Replaces the valid keys, and closes the connections that have logged in with any other.
     *
     * @param valid one key or two, newest first
     */
    void use(List<ClusterKey> valid) {
        keys = List.copyOf(valid);
        logins.stream()
                .filter(login -> !valid.contains(login.key()))
                .forEach(login -> login.close().run());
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
