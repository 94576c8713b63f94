package io.millrace.security.tls;

import io.millrace.metadata.config.keys.BrokerTlsKeys;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.Principal;
import java.security.cert.Certificate;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import javax.security.auth.x500.X500Principal;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.SslConfigs;
import org.apache.kafka.common.config.internals.BrokerSecurityConfigs;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.ssl.DefaultSslEngineFactory;
import org.apache.kafka.common.security.ssl.SslPrincipalMapper;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** TLS of one listener: its certificate, and the authentication of clients by theirs. Safe for any thread. */
public final class ListenerTls {
    private static final Logger LOG = LoggerFactory.getLogger(ListenerTls.class);
    private static final String PEM = "PEM";
    /** Limit for cached sessions. Only old clients need them; others keep the session state in a ticket. */
    private static final int CACHED_SESSIONS_MAX = 1_000;

    static {
        // A client must not change its certificate after authentication, nor cause the work of more handshakes.
        if (System.getProperty("jdk.tls.rejectClientInitiatedRenegotiation") == null) {
            System.setProperty("jdk.tls.rejectClientInitiatedRenegotiation", "true");
        }
    }

    private final String listener;
    private final Map<String, Object> settings;
    private final SslPrincipalMapper principalMapper;
    private final Optional<AlternativeName> principalName;
    private volatile DefaultSslEngineFactory engines;
    private volatile String lastProblem = "";

    /**
     * @param settings values of Kafka's ssl.* keys, as far as they are configured
     * @throws IOException if the configuration is invalid. The message is one line and contains no secrets
     */
    public ListenerTls(String listener, Map<String, Object> settings) throws IOException {
        this.listener = listener;
        this.settings = withDefaults(settings);
        try {
            principalMapper = SslPrincipalMapper.fromRules(String.valueOf(
                    settings.getOrDefault(BrokerSecurityConfigs.SSL_PRINCIPAL_MAPPING_RULES_CONFIG, "DEFAULT")));
            principalName =
                    AlternativeName.of(String.valueOf(settings.getOrDefault(BrokerTlsKeys.PRINCIPAL_NAMES, "none")));
            engines = load();
        } catch (KafkaException | IllegalArgumentException e) {
            throw new IOException("Invalid TLS configuration (ssl.*) of listener " + listener + ": " + message(e), e);
        }
    }

    /** Adds defaults, and the store type of PEM files, which need no configured type. */
    private static Map<String, Object> withDefaults(Map<String, Object> settings) {
        Map<String, Object> complete = new HashMap<>(settings);
        complete.putIfAbsent(SslConfigs.SSL_PROTOCOL_CONFIG, SslConfigs.DEFAULT_SSL_PROTOCOL);
        complete.putIfAbsent(SslConfigs.SSL_ENABLED_PROTOCOLS_CONFIG, List.of());
        complete.putIfAbsent(SslConfigs.SSL_CIPHER_SUITES_CONFIG, List.of());
        detectPem(complete, SslConfigs.SSL_KEYSTORE_TYPE_CONFIG, SslConfigs.SSL_KEYSTORE_LOCATION_CONFIG);
        detectPem(complete, SslConfigs.SSL_TRUSTSTORE_TYPE_CONFIG, SslConfigs.SSL_TRUSTSTORE_LOCATION_CONFIG);
        if (complete.containsKey(SslConfigs.SSL_KEYSTORE_CERTIFICATE_CHAIN_CONFIG)) {
            complete.put(SslConfigs.SSL_KEYSTORE_TYPE_CONFIG, PEM);
        }
        if (complete.containsKey(SslConfigs.SSL_TRUSTSTORE_CERTIFICATES_CONFIG)) {
            complete.put(SslConfigs.SSL_TRUSTSTORE_TYPE_CONFIG, PEM);
        }
        return Map.copyOf(complete);
    }

    private static void detectPem(Map<String, Object> settings, String typeKey, String locationKey) {
        String file = String.valueOf(settings.get(locationKey)).toLowerCase(Locale.ROOT);
        if (file.endsWith(".pem") && "JKS".equals(settings.getOrDefault(typeKey, "JKS"))) {
            settings.put(typeKey, PEM);
        }
    }

    private DefaultSslEngineFactory load() {
        DefaultSslEngineFactory factory = new DefaultSslEngineFactory();
        factory.configure(settings);
        if (factory.keystore() == null) {
            throw new KafkaException("no certificate is configured (ssl.keystore.location)");
        }
        // Fails for unknown protocols and ciphers, which would otherwise fail each connection.
        factory.createServerSslEngine("", 0);
        factory.sslContext().getServerSessionContext().setSessionCacheSize(CACHED_SESSIONS_MAX);
        return factory;
    }

    /**
     * Loads changed key and trust stores, for new connections. Keeps the old ones if that fails. Blocks on the disk.
     */
    public void refresh() {
        try {
            if (engines.shouldBeRebuilt(settings)) {
                engines = load();
                LOG.info("Listener {}: loaded the changed key store or trust store", listener);
            }
            lastProblem = "";
        } catch (KafkaException e) {
            String problem = message(e);
            if (!problem.equals(lastProblem)) {
                LOG.warn(
                        "Listener {}: cannot load the changed key store or trust store; keeping the old ones: {}",
                        listener,
                        problem);
            }
            lastProblem = problem;
        }
    }

    /** Message of an exception and of its root cause, which has the reason in Kafka's exceptions. */
    private static String message(Throwable failure) {
        Throwable cause = failure;
        while (cause.getCause() != null) {
            cause = cause.getCause();
        }
        String message = String.valueOf(failure.getMessage());
        return cause.equals(failure) ? message : message + " (" + cause.getMessage() + ')';
    }

    /** The certificate that clients have to trust, in PEM: the last one of the listener's chain. */
    public String issuer() throws IOException {
        try {
            KeyStore store = Objects.requireNonNull(engines.keystore());
            for (String alias : Collections.list(store.aliases())) {
                Certificate[] chain = store.getCertificateChain(alias);
                if (chain != null) {
                    return Pem.of(chain[chain.length - 1]);
                }
            }
        } catch (GeneralSecurityException e) {
            throw new IOException("Cannot read the key store of listener " + listener, e);
        }
        throw new IOException("Listener " + listener + " has no certificate");
    }

    /** Returns when the first certificate of the listener's chains expires, in ms since 1970. */
    public OptionalLong expiryMs() {
        try {
            KeyStore store = Objects.requireNonNull(engines.keystore());
            List<Certificate> all = new ArrayList<>();
            for (String alias : Collections.list(store.aliases())) {
                Collections.addAll(
                        all, Objects.requireNonNullElse(store.getCertificateChain(alias), new Certificate[0]));
            }
            return all.stream()
                    .mapToLong(each ->
                            ((X509Certificate) each).getNotAfter().toInstant().toEpochMilli())
                    .min();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("The key store of listener " + listener + " is not loaded", e);
        }
    }

    /** Creates the engine for a connection from a client. */
    public SSLEngine forClient() {
        return engines.createServerSslEngine("", 0);
    }

    /** Creates the engine for a connection from a broker, which needs no certificate: see {@link BrokerTls}. */
    public SSLEngine forBroker() {
        SSLEngine engine = engines.sslContext().createSSLEngine();
        engine.setUseClientMode(false);
        engine.setEnabledProtocols(BrokerTls.PROTOCOLS);
        return engine;
    }

    /**
     * Returns the client's principal according to ssl.principal.alternative.name and ssl.principal.mapping.rules;
     * ANONYMOUS without a client certificate.
     *
     * @throws IOException if no rule matches the certificate
     */
    public KafkaPrincipal principal(SSLSession session) throws IOException {
        Principal peer;
        try {
            Optional<String> alternative = alternativeName(session);
            if (alternative.isPresent()) {
                return new KafkaPrincipal(KafkaPrincipal.USER_TYPE, alternative.get());
            }
            peer = session.getPeerPrincipal();
        } catch (SSLPeerUnverifiedException e) {
            return KafkaPrincipal.ANONYMOUS;
        }
        String name = peer instanceof X500Principal ? principalMapper.getName(peer.getName()) : peer.getName();
        return new KafkaPrincipal(KafkaPrincipal.USER_TYPE, Objects.requireNonNull(name));
    }

    private Optional<String> alternativeName(SSLSession session) throws IOException {
        if (principalName.isEmpty() || !(session.getPeerCertificates()[0] instanceof X509Certificate certificate)) {
            return Optional.empty();
        }
        try {
            return principalName.get().in(certificate);
        } catch (CertificateParsingException e) {
            throw new IOException("The alternative names of the client certificate cannot be read", e);
        }
    }
}
