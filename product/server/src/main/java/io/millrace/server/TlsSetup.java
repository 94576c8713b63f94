package io.millrace.server;

import io.millrace.broker.audit.AuditLog;
import io.millrace.metadata.config.ListenerKeys;
import io.millrace.metadata.config.keys.BrokerConfigs;
import io.millrace.metadata.config.keys.BrokerTlsKeys;
import io.millrace.metadata.config.keys.ConfigKey;
import io.millrace.metadata.config.keys.ConfigValues;
import io.millrace.network.TlsListener;
import io.millrace.security.ClusterKeyFile;
import io.millrace.security.ClusterSecrets;
import io.millrace.security.tls.BrokerTls;
import io.millrace.security.tls.ClusterIssuedCertificate;
import io.millrace.security.tls.ClusterKeyRing;
import io.millrace.security.tls.ListenerTls;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.security.auth.SecurityProtocol;

/** Sets up TLS for listeners and between brokers. This class is loaded only if a listener uses TLS. */
final class TlsSetup {
    private final BrokerConfig config;
    private final ClusterKeyRing keys;
    /** By the name of the listener. Guarded by this object. */
    private final Map<String, ListenerTls> clients = new HashMap<>();

    /** @throws IOException if this broker needs the cluster key and does not have it */
    TlsSetup(BrokerConfig config) throws IOException {
        this.config = config;
        ClusterSecrets secrets = ClusterKeyFile.open(
                config.metadataDirectory(),
                config.joinKey(),
                config.hasTlsBetweenBrokers() && config.node().isMember());
        this.keys = new ClusterKeyRing(config.metadataDirectory(), secrets);
    }

    ClusterKeyRing keys() {
        return keys;
    }

    BrokerTls brokers() {
        return keys.brokers();
    }

    /** @throws IOException if the listener's certificate cannot be used */
    TlsListener listener(ListenerConfig listener) throws IOException {
        return new TlsListener(clients(listener), brokers());
    }

    /** The TLS of a listener, which need not be open yet. It starts with the stores of the configuration file. */
    synchronized ListenerTls clients(ListenerConfig listener) throws IOException {
        ListenerTls tls = clients.get(listener.name());
        if (tls == null) {
            tls = new ListenerTls(listener.name(), settings(listener, Map.of()));
            tls.reportFailuresTo(AuditLog::handshakeFailed);
            clients.put(listener.name(), tls);
        }
        return tls;
    }

    /** The certificate that clients of a listener have to trust, in PEM format. */
    String issuer(ListenerConfig listener) throws IOException {
        return clients(listener).issuer();
    }

    /** @param dynamic the dynamic configuration of this broker, whose stores replace those of the file */
    synchronized Map<String, Object> settings(ListenerConfig listener, Map<String, String> dynamic) throws IOException {
        Map<String, Object> settings = configured(config, listener.name());
        for (String key : BrokerTlsKeys.STORES) {
            String text = dynamic.get(ListenerKeys.name(listener.name(), key));
            if (text != null) {
                settings.put(key, BrokerConfigs.catalogue().parse(key, text));
            }
        }
        // SASL clients authenticate with a password. They need a certificate only if that is set for this very
        // listener.
        String clientAuth = ListenerKeys.name(listener.name(), BrokerTlsKeys.CLIENT_AUTH);
        if (listener.protocol() == SecurityProtocol.SASL_SSL
                && !config.properties().values().containsKey(clientAuth)) {
            settings.put(BrokerTlsKeys.CLIENT_AUTH, "none");
        }
        if (!settings.containsKey(BrokerTlsKeys.KEYSTORE) && !settings.containsKey(BrokerTlsKeys.CERTIFICATE)) {
            settings.put(
                    BrokerTlsKeys.KEYSTORE, clusterIssuedCertificate(listener).toString());
            settings.put(BrokerTlsKeys.KEYSTORE_TYPE, "PEM");
            // The operator's own certificate has other names.
            settings.put(BrokerTlsKeys.ALLOW_DN_CHANGES, true);
            settings.put(BrokerTlsKeys.ALLOW_SAN_CHANGES, true);
        }
        return settings;
    }

    /** The TLS settings of a listener, as configured. */
    static Map<String, Object> configured(BrokerConfig config, String listener) {
        ConfigValues values = ListenerKeys.values(config.properties(), listener);
        Map<String, Object> settings = new HashMap<>();
        for (ConfigKey key : BrokerTlsKeys.engine()) {
            values.find(key.name()).ifPresent(value -> settings.put(key.name(), value));
        }
        return settings;
    }

    /**
     * Creates a certificate signed by the cluster's own authority. The first broker that needs the authority creates
     * it.
     */
    private Path clusterIssuedCertificate(ListenerConfig listener) throws IOException {
        if (keys.secrets().authority().isEmpty()) {
            if (config.node().isMember()) {
                throw new IOException(
                        "Listener " + listener.name() + " has no certificate, and this broker's copy of the"
                                + " cluster key lacks the authority that issues one. If the other brokers have certificates of your"
                                + " own authority, give this one such a certificate with --set ssl.keystore.location=FILE."
                                + " Otherwise copy the file meta/cluster.key from a broker that has a certificate of the cluster."
                                + " If there is none, run 'millrace cluster key --data DIR' for one broker, and copy its file to"
                                + " the others");
            }
            String authority = ClusterIssuedCertificate.authority();
            keys.change(secrets -> secrets.withAuthority(authority));
        }
        return ClusterIssuedCertificate.of(
                config.metadataDirectory(), keys.secrets().authority(), hosts());
    }

    /** All names and addresses that clients may use for this broker. */
    private Set<String> hosts() throws IOException {
        Set<String> hosts = new HashSet<>(Set.of("localhost", "127.0.0.1", "::1"));
        for (ListenerConfig listener : config.listeners()) {
            if (listener.isWildcard()) {
                LocalAddress.hostName().ifPresent(hosts::add);
                LocalAddress.addresses().stream()
                        .map(InetAddress::getHostAddress)
                        .forEach(hosts::add);
            } else {
                hosts.add(listener.host());
            }
        }
        for (ListenerConfig advertised : config.advertised().values()) {
            hosts.add(AdvertisedEndpoints.host(advertised));
        }
        return hosts;
    }
}
