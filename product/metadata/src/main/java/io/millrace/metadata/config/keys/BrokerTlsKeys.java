package io.millrace.metadata.config.keys;

import static io.millrace.metadata.config.keys.ConfigKey.broker;
import static org.apache.kafka.common.config.ConfigDef.Type.BOOLEAN;
import static org.apache.kafka.common.config.ConfigDef.Type.LIST;
import static org.apache.kafka.common.config.ConfigDef.Type.PASSWORD;
import static org.apache.kafka.common.config.ConfigDef.Type.STRING;

import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Broker keys for TLS. {@code listener.name.NAME.KEY} sets one of them for a single listener. */
public final class BrokerTlsKeys {
    public static final String SECURITY_PROTOCOLS = "listener.security.protocol.map";
    public static final String CLIENT_AUTH = "ssl.client.auth";
    public static final String PRINCIPAL_RULES = "ssl.principal.mapping.rules";
    public static final String PRINCIPAL_NAMES = "ssl.principal.alternative.name";
    public static final String KEYSTORE = "ssl.keystore.location";
    public static final String KEYSTORE_TYPE = "ssl.keystore.type";
    public static final String CERTIFICATE = "ssl.keystore.certificate.chain";
    public static final String TRUSTSTORE = "ssl.truststore.location";
    public static final String TRUSTSTORE_TYPE = "ssl.truststore.type";
    public static final String TRUSTED = "ssl.truststore.certificates";
    public static final String ALLOW_DN_CHANGES = "ssl.allow.dn.changes";
    public static final String ALLOW_SAN_CHANGES = "ssl.allow.san.changes";

    /** The keys that can be changed for one listener of one broker while it runs. */
    public static final List<String> STORES = Stream.concat(keystore().stream(), truststore().stream())
            .map(ConfigKey::name)
            .toList();

    private BrokerTlsKeys() {}

    static List<ConfigKey> tls() {
        return Stream.of(keystore(), truststore(), storeChanges(), protocols())
                .flatMap(List::stream)
                .toList();
    }

    /** The keys that configure the TLS engine of a listener. */
    public static List<ConfigKey> engine() {
        return tls().stream().filter(key -> key.name().startsWith("ssl.")).toList();
    }

    private static List<ConfigKey> keystore() {
        return List.of(
                text(KEYSTORE, null)
                        .doc("File with the certificate and the private key of the broker. Set it to use your own"
                                + " certificate: otherwise the cluster issues one. The file is read again when it"
                                + " changes."),
                text(KEYSTORE_TYPE, "JKS")
                        .doc("Format of the file in ssl.keystore.location: JKS, PKCS12 or PEM. With the default, the"
                                + " broker detects each of them by its content."),
                secret("ssl.keystore.password")
                        .doc("Password of the file in ssl.keystore.location. Set it if the file has one."),
                secret("ssl.key.password")
                        .doc("Password of the private key in ssl.keystore.location. Set it if the key has a"
                                + " password of its own."),
                secret(CERTIFICATE)
                        .doc("Certificate chain of the broker in PEM format. Set it, with ssl.keystore.key, to use"
                                + " a certificate without a file."),
                secret("ssl.keystore.key")
                        .doc("Private key of the broker in PEM format (PKCS #8). Set it together with"
                                + " ssl.keystore.certificate.chain."));
    }

    private static List<ConfigKey> truststore() {
        return List.of(
                text(TRUSTSTORE, null)
                        .doc("File with the certificates of the authorities that sign client certificates. Set it if"
                                + " ssl.client.auth is required or requested."),
                text(TRUSTSTORE_TYPE, "JKS")
                        .doc("Format of the file in ssl.truststore.location: JKS, PKCS12 or PEM. With the default, the"
                                + " broker detects each of them by its content."),
                secret("ssl.truststore.password")
                        .doc("Password of the file in ssl.truststore.location. Set it if the file has one."),
                secret(TRUSTED)
                        .doc("Certificates of the authorities that sign client certificates, in PEM format. Set it"
                                + " instead of ssl.truststore.location to use them without a file."));
    }

    private static List<ConfigKey> storeChanges() {
        return List.of(
                broker(ALLOW_DN_CHANGES, BOOLEAN, "false", ValidValues.any())
                        .doc("Lets a key store that a client sets while the broker runs have a certificate with another"
                                + " subject. Enable it if your authority changes the subject at a renewal."),
                broker(ALLOW_SAN_CHANGES, BOOLEAN, "false", ValidValues.any())
                        .doc("Lets a key store that a client sets while the broker runs lack alternative names of the"
                                + " present certificate. Enable it to drop a host name that no client uses."));
    }

    private static List<ConfigKey> protocols() {
        return List.of(
                text(SECURITY_PROTOCOLS, "SASL_SSL:SASL_SSL,PLAINTEXT:PLAINTEXT,SSL:SSL,SASL_PLAINTEXT:SASL_PLAINTEXT")
                        .doc("Security protocol of each listener, as NAME:PROTOCOL,... Set it for listeners that"
                                + " are not named after their protocol."),
                broker(CLIENT_AUTH, STRING, "none", ValidValues.oneOf("required", "requested", "none"))
                        .doc("Whether clients of SSL listeners present a certificate. Set it to required to"
                                + " authenticate clients by certificate. SASL_SSL listeners only use"
                                + " listener.name.NAME.ssl.client.auth."),
                text(PRINCIPAL_RULES, "DEFAULT")
                        .doc("Rules in Kafka's syntax that map the subject of a client certificate to a user name."
                                + " Set them to get a short name instead of the whole subject."),
                broker(PRINCIPAL_NAMES, STRING, "none", ValidValues.oneOf("none", "dns", "email", "uri"))
                        .doc("Takes the user name from the first subject alternative name of this type in the client"
                                + " certificate. Certificates without one use their subject. Set it to uri for SPIFFE"
                                + " ids."),
                broker("ssl.enabled.protocols", LIST, "TLSv1.2,TLSv1.3", ValidValues.any())
                        .doc("TLS versions that clients can use. Remove TLSv1.2 when all clients support TLSv1.3."
                                + " Connections between brokers always use TLSv1.3."),
                broker("ssl.cipher.suites", LIST, "", ValidValues.any())
                        .doc("Cipher suites that clients can use; empty means the defaults of the JDK. Set it if a"
                                + " security policy demands certain ones."));
    }

    private static ConfigKey text(String name, @Nullable String defaultValue) {
        return broker(name, STRING, defaultValue, ValidValues.any());
    }

    private static ConfigKey secret(String name) {
        return broker(name, PASSWORD, null, ValidValues.any());
    }
}
