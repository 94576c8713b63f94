package io.millrace.server;

import io.millrace.broker.access.Administrators;
import io.millrace.broker.access.ListenerLogins;
import io.millrace.broker.access.LockoutGuard;
import io.millrace.broker.api.Await;
import io.millrace.broker.api.ChangeSubmitter;
import io.millrace.broker.cluster.join.StartCheck;
import io.millrace.http.HttpSecurity;
import io.millrace.metadata.BrokerRegistration.Endpoint;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.config.ListenerKeys;
import io.millrace.metadata.config.keys.BrokerBearerTokenKeys;
import io.millrace.metadata.config.keys.BrokerSaslKeys;
import io.millrace.metadata.config.keys.BrokerTlsKeys;
import io.millrace.metadata.config.keys.ConfigValues;
import io.millrace.network.NetworkServer;
import io.millrace.network.SaslListener;
import io.millrace.network.TlsListener;
import io.millrace.network.peer.BrokerConnections.Encryption;
import io.millrace.network.peer.MixedPeerSockets;
import io.millrace.network.peer.PlainPeerSockets;
import io.millrace.network.peer.TlsPeerSockets;
import io.millrace.quorum.ratis.UpgradableMetadataLog;
import io.millrace.security.BrokerKey;
import io.millrace.security.ClusterSecrets;
import io.millrace.security.sasl.BearerTokens;
import io.millrace.security.sasl.ConfiguredUsers;
import io.millrace.security.tls.ClusterKeyRing;
import io.millrace.security.tls.ListenerTls;
import io.millrace.server.dependency.Dependencies;
import io.millrace.server.settings.AclSettings;
import io.millrace.server.settings.ClientFileUpdates;
import io.millrace.server.settings.KeyStoreUpdates;
import io.millrace.server.tls.TlsChangeCheck;
import io.millrace.server.tls.TlsProbe;
import io.millrace.server.warmup.TlsExercise;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Opens the listeners of a broker. They are usually opened last. A free port must be open before it can be advertised,
 * and a member of a cluster must be reachable for the others before it has metadata. Safe for any thread.
 */
final class BrokerListeners implements AutoCloseable {
    private final BrokerConfig config;
    /** Null if no listener uses TLS. */
    private final @Nullable TlsSetup tls;
    /** Null if this broker requires TLS of the others. */
    private final @Nullable BrokerKey brokerKey;

    private final Map<String, InetSocketAddress> addresses = Collections.synchronizedMap(new LinkedHashMap<>());
    private final List<SaslListener> logins = new CopyOnWriteArrayList<>();
    private final List<BearerTokens> tokens = new CopyOnWriteArrayList<>();
    private final List<ListenerTls> certificates = new CopyOnWriteArrayList<>();
    private volatile @Nullable HttpSecurity firstSecurity;
    private volatile Supplier<ClusterImage> image = () -> ClusterImage.EMPTY;

    /** @throws IOException if this broker needs the cluster key and does not have it */
    BrokerListeners(BrokerConfig config) throws IOException {
        this.config = config;
        this.tls = config.listeners().stream().anyMatch(ListenerConfig::isTls) ? new TlsSetup(config) : null;
        this.brokerKey = config.hasTlsBetweenBrokers()
                ? null
                : BrokerKey.open(
                        config.metadataDirectory(),
                        config.joinKey().map(ClusterSecrets::key),
                        UpgradableMetadataLog.isCluster(config.metadataDirectory()));
    }

    /** Reads the users for authentication from this log. Needed before clients are served. */
    void readUsersFrom(MetadataLog metadata) {
        image = metadata::image;
    }

    /** Opens the listeners that are not open yet. */
    void open(NetworkServer network) throws IOException {
        for (ListenerConfig listener : config.listeners()) {
            if (!addresses.containsKey(listener.name())) {
                TlsListener encrypted = tls != null && listener.isTls() ? tls.listener(listener) : null;
                BearerTokens verifier = listener.isSasl() ? SaslSetup.bearerTokens(config, listener.name()) : null;
                SaslListener authenticated = listener.isSasl()
                        ? SaslSetup.listener(config, listener, tls, verifier, () -> image.get())
                        : null;
                if (authenticated != null) {
                    logins.add(authenticated);
                }
                if (verifier != null) {
                    tokens.add(verifier);
                }
                if (encrypted != null) {
                    certificates.add(encrypted.clients());
                }
                if (addresses.isEmpty()) {
                    firstSecurity = httpSecurity(encrypted == null ? null : encrypted.clients(), authenticated);
                }
                TlsListener accepted = encrypted == null ? tlsForBrokers(listener) : encrypted;
                addresses.put(
                        listener.name(), network.listen(listener.name(), listener.address(), accepted, authenticated));
            }
        }
    }

    /** Also covers the listeners that are opened later. */
    void addTo(Dependencies dependencies) {
        dependencies.addListeners(() -> tokens.stream().flatMap(each -> each.keySets().stream()), certificates::stream);
    }

    /** Brokers that require TLS connect to the first listener like all others, also while it is still PLAINTEXT. */
    private @Nullable TlsListener tlsForBrokers(ListenerConfig listener) throws IOException {
        if (tls == null
                || listener.isSasl()
                || !listener.equals(config.listeners().getFirst())) {
            return null;
        }
        ListenerConfig withCertificate = config.listeners().stream()
                .filter(ListenerConfig::isTls)
                .findFirst()
                .orElseThrow();
        return TlsListener.onlyForBrokers(tls.clients(withCertificate), tls.brokers());
    }

    /**
     * Creates the way for clients' changes of configurations and users, and follows the dynamic key stores from now on.
     *
     * @throws IOException if the certificate in the configuration file cannot be used
     */
    ChangeSubmitter changes(MetadataLog metadata, int brokerId, Executor blocking) throws IOException {
        ChangeSubmitter changes = ChangeSubmitter.to(metadata);
        for (ListenerConfig listener : config.listeners()) {
            if (tls != null && listener.isTls()) {
                KeyStoreUpdates stores = new KeyStoreUpdates(
                        tls.clients(listener),
                        dynamic -> tls.settings(listener, dynamic),
                        metadata,
                        brokerId,
                        blocking,
                        changes);
                metadata.subscribe(stores);
                changes = stores;
            }
        }
        return new LockoutGuard(metadata, administrators(), changes);
    }

    Administrators administrators() {
        return new Administrators(
                AclSettings.of(config.values()).superUsers(),
                config.listeners().stream().map(this::waysToLogIn).toList());
    }

    private ListenerLogins waysToLogIn(ListenerConfig listener) {
        ConfigValues values = ListenerKeys.values(config.properties(), listener.name());
        return new ListenerLogins(
                listener.isSasl() ? values.list(BrokerSaslKeys.MECHANISMS) : List.of(),
                listener.isSasl()
                        ? ListenerConfigParser.configuredUsers(
                                listener.name(), config.properties().values())
                        : ConfiguredUsers.NONE,
                listener.isTls() ? values.string(BrokerTlsKeys.CLIENT_AUTH) : "none",
                !values.string(BrokerBearerTokenKeys.GROUPS_CLAIM).isBlank());
    }

    private static HttpSecurity httpSecurity(@Nullable ListenerTls tls, @Nullable SaslListener sasl) {
        return sasl == null
                ? new HttpSecurity(tls, null, 0)
                : new HttpSecurity(tls, new SaslLogins(sasl), sasl.sessionMsMax());
    }

    private record SaslLogins(SaslListener sasl) implements HttpSecurity.LoginCheck {
        @Override
        public boolean acceptsPasswords() {
            return sasl.acceptsPasswords();
        }

        @Override
        public boolean acceptsTokens() {
            return sasl.acceptsTokens();
        }

        @Override
        public void checkPassword(InetAddress client, String user, String password) throws IOException {
            Await.response(sasl.logIn(client, user, password));
        }

        @Override
        public HttpSecurity.TokenUser checkToken(InetAddress client, String token) throws IOException {
            var login = Await.response(sasl.logInWithToken(client, token));
            return new HttpSecurity.TokenUser(login.principal(), login.expiryMs());
        }
    }

    HttpSecurity firstSecurity() {
        return Objects.requireNonNull(firstSecurity, "the listeners are not open");
    }

    /** Addresses of the open listeners, by name. */
    Map<String, InetSocketAddress> addresses() {
        return addresses;
    }

    /** Address of the first listener, which other brokers use; empty before it is open. */
    Optional<InetSocketAddress> firstAddress() {
        return Optional.ofNullable(addresses.get(config.listeners().getFirst().name()));
    }

    /** The addresses to advertise, in the order of the configuration. */
    List<Endpoint> advertised() throws IOException {
        return AdvertisedEndpoints.of(config, addresses);
    }

    /**
     * Creates blocking sockets to other brokers.
     *
     * @param toMembers whether these are known as members of this broker's cluster
     */
    Supplier<Socket> brokerSockets(boolean toMembers) {
        BrokerKey key = brokerKey;
        if (key == null) {
            return new TlsPeerSockets(Objects.requireNonNull(tls).brokers(), toMembers);
        }
        if (tls == null) {
            return new PlainPeerSockets(key);
        }
        boolean isMember = UpgradableMetadataLog.isCluster(config.metadataDirectory());
        return new MixedPeerSockets(
                new PlainPeerSockets(key),
                new TlsPeerSockets(tls.brokers(), toMembers),
                () -> isMember && !key.isKnown());
    }

    /** Authenticates brokers without TLS. Null if this broker requires TLS of the others. */
    @Nullable
    BrokerKey brokerKey() {
        return brokerKey;
    }

    /** Empty if no listener uses TLS. */
    Optional<ClusterKeyRing> clusterKeys() {
        return Optional.ofNullable(tls).map(TlsSetup::keys);
    }

    /** For the connections to other brokers. Null if no listener uses TLS. */
    @Nullable
    Encryption encryption(BrokerAddresses others) {
        return tls == null
                ? null
                : new Encryption(tls.brokers(), id -> config.hasTlsBetweenBrokers() || others.requiresTls(id));
    }

    /** Connects a broker's engine to that of the first listener with TLS. Empty if there is none. */
    Optional<TlsExercise> tlsExercise() throws IOException {
        Optional<ListenerConfig> listener =
                config.listeners().stream().filter(ListenerConfig::isTls).findFirst();
        return tls == null || listener.isEmpty()
                ? Optional.empty()
                : Optional.of(new TlsExercise(tls.brokers()::engine, tls.clients(listener.get())::forBroker));
    }

    StartCheck startCheck() {
        var probe = new TlsProbe(tls == null ? null : tls.brokers());
        return new TlsChangeCheck(config.hasTlsBetweenBrokers(), tls != null, probe);
    }

    /** See {@link SaslSetup#clientProperties}. */
    String clientProperties(Endpoint endpoint, String user, String password) throws IOException {
        return SaslSetup.clientProperties(config, endpoint, tls, user, password)
                .text(ClientFileUpdates.bootstrap(endpoint, image.get()));
    }

    /** Ends the background work of logins. The network server closes the sockets. */
    @Override
    public void close() {
        logins.forEach(SaslListener::close);
    }
}
