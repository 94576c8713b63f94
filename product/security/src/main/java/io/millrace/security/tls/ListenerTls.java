package io.millrace.security.tls;

import com.google.common.base.Throwables;
import com.google.common.primitives.Bytes;
import io.millrace.metadata.config.keys.BrokerTlsKeys;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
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
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import javax.security.auth.x500.X500Principal;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.SslConfigs;
import org.apache.kafka.common.config.internals.BrokerSecurityConfigs;
import org.apache.kafka.common.config.types.Password;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.ssl.DefaultSslEngineFactory;
import org.apache.kafka.common.security.ssl.SslPrincipalMapper;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** TLS of one listener: its certificate, and the authentication of clients by theirs. Safe for any thread. */
public final class ListenerTls {
    private static final Logger LOG = LoggerFactory.getLogger(ListenerTls.class);
    private static final String PEM = "PEM";
    private static final String JKS = "JKS";
    private static final int STORE_HEADER_BYTES = 16;
    /** Limit for cached sessions. Only old clients need them; others keep the session state in a ticket. */
    private static final int CACHED_SESSIONS_MAX = 1_000;

    static {
        // A client must not change its certificate after authentication, nor cause the work of more handshakes.
        if (System.getProperty("jdk.tls.rejectClientInitiatedRenegotiation") == null) {
            System.setProperty("jdk.tls.rejectClientInitiatedRenegotiation", "true");
        }
    }

    private final String listener;
    private final SslPrincipalMapper principalMapper;
    private final Optional<AlternativeName> principalName;
    private volatile DefaultSslEngineFactory engines;
    /** The stores that should be in use. Guarded by this object, as the field below. */
    private Map<String, Object> settings;

    private volatile String lastProblem = "";

    private volatile BiConsumer<InetAddress, String> failures = (_, _) -> {};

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
            engines = load(this.settings);
        } catch (KafkaException | IllegalArgumentException e) {
            throw invalid(message(e), e);
        }
    }

    private IOException invalid(String problem, @Nullable Exception cause) {
        return new IOException("Invalid TLS configuration (ssl.*) of listener " + listener + ": " + problem, cause);
    }

    /** Sets the receiver of {@link #handshakeFailed}. It must not block. */
    public void reportFailuresTo(BiConsumer<InetAddress, String> receiver) {
        failures = receiver;
    }

    /**
     * Reports the failed handshake of a client of an HTTP port.
     *
     * @param reason has nothing of what was received, which without TLS may be a password
     */
    public void handshakeFailed(InetAddress client, String reason) {
        failures.accept(client, reason);
    }

    /** The name of the listener. */
    public String listener() {
        return listener;
    }

    private static Map<String, Object> withDefaults(Map<String, Object> settings) {
        Map<String, Object> complete = new HashMap<>(settings);
        complete.putIfAbsent(SslConfigs.SSL_PROTOCOL_CONFIG, SslConfigs.DEFAULT_SSL_PROTOCOL);
        complete.putIfAbsent(SslConfigs.SSL_ENABLED_PROTOCOLS_CONFIG, List.of());
        complete.putIfAbsent(SslConfigs.SSL_CIPHER_SUITES_CONFIG, List.of());

        if (complete.containsKey(SslConfigs.SSL_KEYSTORE_CERTIFICATE_CHAIN_CONFIG)) {
            complete.put(SslConfigs.SSL_KEYSTORE_TYPE_CONFIG, PEM);
        }
        if (complete.containsKey(SslConfigs.SSL_TRUSTSTORE_CERTIFICATES_CONFIG)) {
            complete.put(SslConfigs.SSL_TRUSTSTORE_TYPE_CONFIG, PEM);
        }
        return Map.copyOf(complete);
    }

    /** Adds the type of PEM files, which need no configured one. Also checks that the files exist, because Kafka's factory would log a stack trace. */
    private static Map<String, Object> withFileTypes(Map<String, Object> settings) {
        Map<String, Object> complete = new HashMap<>(settings);
        detectPem(complete, BrokerTlsKeys.KEYSTORE_TYPE, BrokerTlsKeys.KEYSTORE);
        detectPem(complete, BrokerTlsKeys.TRUSTSTORE_TYPE, BrokerTlsKeys.TRUSTSTORE);
        return complete;
    }

    /** JKS and PKCS #12 have control characters in their first bytes. PEM may start with any text. */
    private static void detectPem(Map<String, Object> settings, String typeKey, String locationKey) {
        if (!(settings.get(locationKey) instanceof String file)) {
            return;
        }
        try (InputStream in = Files.newInputStream(Path.of(file))) {
            if (JKS.equals(settings.getOrDefault(typeKey, JKS))) {
                boolean isBinary = Bytes.asList(in.readNBytes(STORE_HEADER_BYTES)).stream()
                        .anyMatch(each -> each >= 0 && each < '\t');
                settings.put(typeKey, isBinary ? JKS : PEM);
            }
        } catch (NoSuchFileException _) {
            throw new KafkaException("the file " + file + " of " + locationKey + " does not exist");
        } catch (AccessDeniedException _) {
            throw new KafkaException("the broker has no permission to read the file " + file + " of " + locationKey);
        } catch (IOException e) {
            throw new KafkaException("cannot read the file " + file + " of " + locationKey, e);
        }
    }

    private static DefaultSslEngineFactory load(Map<String, Object> settings) {
        DefaultSslEngineFactory factory = new DefaultSslEngineFactory();
        factory.configure(withFileTypes(settings));
        if (factory.keystore() == null) {
            throw new KafkaException("no certificate is configured (ssl.keystore.location)");
        }
        Object password = settings.getOrDefault(
                SslConfigs.SSL_KEY_PASSWORD_CONFIG, settings.get(SslConfigs.SSL_KEYSTORE_PASSWORD_CONFIG));
        try {
            KeyStoreChecks.requireMatchingKeys(
                    factory.keystore(),
                    password instanceof Password given ? given.value().toCharArray() : null);
        } catch (GeneralSecurityException e) {
            throw new KafkaException("cannot check the private key of the key store", e);
        }
        // Fails for unknown protocols and ciphers, which would otherwise fail each connection.
        factory.createServerSslEngine("", 0);
        factory.sslContext().getServerSessionContext().setSessionCacheSize(CACHED_SESSIONS_MAX);
        return factory;
    }

    /** Loads stores that are going to replace the present ones. */
    private DefaultSslEngineFactory loadReplacement(Map<String, Object> changed) throws GeneralSecurityException {
        DefaultSslEngineFactory factory = load(changed);
        KeyStoreChecks.requireIntermediates(
                Objects.requireNonNull(engines.keystore()), Objects.requireNonNull(factory.keystore()));
        return factory;
    }

    /**
     * Checks that other stores can be loaded, and that clients can verify the new certificate with the names that they use. Blocks on the disk.
     *
     * @throws IOException as the constructor
     */
    public synchronized void check(Map<String, Object> changed) throws IOException {
        try {
            DefaultSslEngineFactory candidate = loadReplacement(withDefaults(changed));
            if (engines.truststore() == null && candidate.truststore() != null) {
                throw invalid(
                        "it has started without a trust store. Add one to the configuration file, and restart", null);
            }
            CertificateNames now = CertificateNames.of(Objects.requireNonNull(engines.keystore()));
            CertificateNames next = CertificateNames.of(Objects.requireNonNull(candidate.keystore()));
            if (next.subjects().isEmpty()) {
                throw invalid("the key store has no private key with a certificate", null);
            }
            if (!next.subjects().equals(now.subjects()) && !allows(BrokerTlsKeys.ALLOW_DN_CHANGES, changed)) {
                throw otherNames("subject", next.subjects(), now.subjects(), BrokerTlsKeys.ALLOW_DN_CHANGES);
            }
            if (!next.alternatives().containsAll(now.alternatives())
                    && !allows(BrokerTlsKeys.ALLOW_SAN_CHANGES, changed)) {
                throw otherNames(
                        "alternative names", next.alternatives(), now.alternatives(), BrokerTlsKeys.ALLOW_SAN_CHANGES);
            }
        } catch (KafkaException | IllegalArgumentException | GeneralSecurityException e) {
            throw invalid(message(e), e);
        }
    }

    private boolean allows(String key, Map<String, Object> changed) {
        return Boolean.TRUE.equals(settings.get(key)) || Boolean.TRUE.equals(changed.get(key));
    }

    private IOException otherNames(String kind, Set<?> next, Set<?> now, String key) {
        return invalid(
                "the new certificate has the " + kind + ' ' + next + " instead of " + now
                        + ". Keep the names, or start the broker with " + key + "=true",
                null);
    }

    /** Whether other settings name another trust store. */
    public synchronized boolean changesTrustStore(Map<String, Object> changed) {
        return Stream.of(BrokerTlsKeys.TRUSTSTORE, BrokerTlsKeys.TRUSTED)
                .anyMatch(key -> !Objects.equals(settings.get(key), changed.get(key)));
    }

    /**
     * Loads the stores of other or the same settings, for new connections. Blocks on the disk.
     *
     * @throws IOException as the constructor. The old stores stay in use until {@link #refresh} can load the new ones
     */
    public synchronized void reconfigure(Map<String, Object> changed) throws IOException {
        settings = withDefaults(changed);
        try {
            engines = load(settings);
            lastProblem = "";
            LOG.info("Listener {}: loaded the key store and trust store of the dynamic configuration", listener);
        } catch (KafkaException | IllegalArgumentException e) {
            lastProblem = message(e);
            throw invalid(lastProblem, e);
        }
    }

    /**
     * Loads changed key and trust stores, for new connections. Keeps the old ones if that fails. Blocks on the disk.
     */
    public synchronized void refresh() {
        try {
            if (engines.shouldBeRebuilt(withFileTypes(settings))) {
                engines = loadReplacement(settings);
                LOG.info("Listener {}: loaded the changed key store or trust store", listener);
            }
            lastProblem = "";
        } catch (KafkaException | IllegalArgumentException | GeneralSecurityException e) {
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

    /** Says why changed stores are not in use. Empty if they are. */
    public String storeProblem() {
        return lastProblem;
    }

    /** Message of an exception and of its root cause, which has the reason in Kafka's exceptions. */
    private static String message(Throwable failure) {
        Throwable cause = Throwables.getRootCause(failure);
        String message = String.valueOf(failure.getMessage());
        if ("Certificate chain is not valid".equals(cause.getMessage())) {
            return "the certificates in the key store do not form a chain. Put the broker's certificate first, then"
                    + " that of the authority that has signed it, and so on up to the root authority";
        }
        return cause.equals(failure) ? message : message + " (" + cause.getMessage() + ')';
    }

    /**
     * Returns the authority that clients have to trust, in PEM. It may be in the listener's chain, key store or trust store, or in the JDK.
     *
     * @throws IOException if it is in none of them
     */
    public String issuer() throws IOException {
        DefaultSslEngineFactory present = engines;
        try {
            KeyStore store = Objects.requireNonNull(present.keystore());
            for (String alias : Collections.list(store.aliases())) {
                Certificate[] chain = store.getCertificateChain(alias);
                if (chain != null) {
                    List<Certificate> known = new ArrayList<>(TrustStoreFile.in(store));
                    if (present.truststore() != null) {
                        known.addAll(TrustStoreFile.in(present.truststore()));
                    }
                    known.addAll(TrustStoreFile.ofJdk());
                    var last = (X509Certificate) chain[chain.length - 1];
                    return Pem.of(CertificateAuthorities.of(last, known).orElseThrow(() -> withoutAuthority(last)));
                }
            }
        } catch (GeneralSecurityException e) {
            throw new IOException("Cannot read the key store of listener " + listener, e);
        }
        throw new IOException("Listener " + listener + " has no certificate");
    }

    private IOException withoutAuthority(X509Certificate certificate) {
        return new IOException("Cannot write client.properties: the key store of listener " + listener
                + " lacks the certificate of the authority " + certificate.getIssuerX500Principal()
                + ", which clients have to trust. Add it to the key store, followed by any authorities above it up to the root,"
                + " and start again. Without the root, clients stop at a renewal by another intermediate authority. For PEM: cat ca.pem >> KEYSTORE."
                + " For PKCS #12 or JKS: keytool -importcert -alias ca -file ca.pem -keystore KEYSTORE");
    }

    /** Returns when the first certificate of the listener's chains expires, in ms since 1970. */
    public OptionalLong expiryMs() {
        try {
            return KeyStoreChecks.chains(Objects.requireNonNull(engines.keystore())).stream()
                    .flatMap(List::stream)
                    .mapToLong(each -> each.getNotAfter().toInstant().toEpochMilli())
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
