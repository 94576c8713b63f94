package io.millrace.cli.user;

import io.millrace.api.standby.FailoverCalls;
import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.CliException;
import io.millrace.cli.command.ClientOptions;
import io.millrace.cli.command.PropertiesFile;
import io.millrace.client.ClusterAdmin;
import io.millrace.metadata.standby.FailoverCluster;
import io.millrace.protocol.operation.OperationType;
import io.millrace.security.ClientFile;
import io.millrace.security.OwnerOnlyFile;
import io.millrace.security.sasl.SaslExchange;
import io.millrace.security.tls.CertificateAuthorities;
import io.millrace.security.tls.ClientFileTrust;
import io.millrace.security.tls.TrustStoreFile;
import io.millrace.server.settings.ClientFileUpdates;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.config.SaslConfigs;
import org.apache.kafka.common.config.SslConfigs;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.common.utils.Utils;

/**
 * The client file of {@code user create}. It is written under another name before the password changes, and renamed afterwards, so
 * that a failure loses neither the old password nor the new one.
 */
record UserFile(Path file, String user, ClientOptions client) {
    static final String OPTION = "--write-client-config";

    /** Any other setting of the command may be a secret of its own user. */
    private static final List<String> COPIED = List.of(
            SslConfigs.SSL_ENDPOINT_IDENTIFICATION_ALGORITHM_CONFIG,
            SslConfigs.SSL_PROTOCOL_CONFIG,
            SslConfigs.SSL_ENABLED_PROTOCOLS_CONFIG,
            SslConfigs.SSL_CIPHER_SUITES_CONFIG);

    /** @throws CliException if the file could not work, or would replace anything but a login of the same user */
    void check() {
        SecurityProtocol protocol = client.securityProtocol();
        if (protocol != SecurityProtocol.SASL_SSL && protocol != SecurityProtocol.SASL_PLAINTEXT) {
            throw CliException.usage(
                    OPTION + " writes the addresses of the listener that this command uses, but " + protocol
                            + " has no passwords. Connect to a SASL_SSL listener with --client-config. Nothing was changed.");
        }
        for (Path each : List.of(file, pending())) {
            if (Files.exists(each)
                    && !(Files.isRegularFile(each) && ClientFile.belongsTo(PropertiesFile.read(OPTION, each), user))) {
                throw CliException.usage(each + " exists, and is not a client file of user " + user
                        + ". Choose another file. Nothing was changed.");
            }
        }
    }

    Path pending() {
        return Path.of(file + ".new");
    }

    void prepare(Admin admin, String password) {
        List<String> running = AdminCommand.await(admin.describeCluster().nodes()).stream()
                .sorted(Comparator.comparingInt(Node::id))
                .map(node -> Utils.formatAddress(node.host(), node.port()))
                .toList();
        Optional<FailoverCluster> other = ClusterAdmin.operations(admin)
                .find(FailoverCalls.DESCRIBE, new OperationType.Empty())
                .flatMap(FailoverCalls.Description::other);
        try {
            String old = Files.exists(file) ? Files.readString(file, StandardCharsets.ISO_8859_1) : "";
            String bootstrap = ClientFileUpdates.bootstrapReplacing(old, running);
            String text = contents(password).text(other.map(UserFile::comment).orElse("") + bootstrap);
            Optional<String> certificates = other.flatMap(FailoverCluster::certificates);
            OwnerOnlyFile.write(
                    pending(),
                    certificates.isPresent() ? ClientFileTrust.alsoTrusting(text, certificates.get()) : text);
        } catch (IOException e) {
            throw CliException.failed(
                    "Cannot write " + file + ": " + (e.getClass() == IOException.class ? e.getMessage() : e)
                            + ". Nothing was changed.",
                    e);
        }
    }

    /** A client that had both clusters in {@code bootstrap.servers} would pick one at random. */
    private static String comment(FailoverCluster other) {
        return "# After a promotion, use the other cluster: "
                + ClientFile.bootstrapLine(Stream.of(other.addresses().split(",", -1))) + '\n';
    }

    void commit() {
        try {
            Files.move(pending(), file, StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            throw CliException.failed(
                    "The password is set, but its file cannot be renamed: " + e + ". Use " + pending() + '.', e);
        }
    }

    private ClientFile contents(String password) throws IOException {
        Map<String, String> own = new HashMap<>();
        client.withUserProperties(new HashMap<>())
                .forEach((key, value) -> own.put(key, value.toString().strip()));
        String mechanism = Optional.ofNullable(own.get(SaslConfigs.SASL_MECHANISM))
                .filter(name -> name.equals(SaslExchange.PLAIN) || name.startsWith("SCRAM-"))
                .orElse(ScramMechanism.SCRAM_SHA_512.mechanismName());
        var contents = new ClientFile(client.securityProtocol(), mechanism, user, password);
        if (client.securityProtocol() == SecurityProtocol.SASL_SSL) {
            Optional<String> trusted = trustedCertificates(own);
            CertificateAuthorities.requireAny(trusted.orElse(""));
            trusted.ifPresent(contents::trust);
            COPIED.forEach(key -> Optional.ofNullable(own.get(key)).ifPresent(value -> contents.set(key, value)));
        }
        return contents;
    }

    /** Empty if the command trusts the authorities of the JDK. */
    private static Optional<String> trustedCertificates(Map<String, String> own) throws IOException {
        String location = own.get(SslConfigs.SSL_TRUSTSTORE_LOCATION_CONFIG);
        return location == null
                ? Optional.ofNullable(own.get(SslConfigs.SSL_TRUSTSTORE_CERTIFICATES_CONFIG))
                : Optional.of(TrustStoreFile.asPem(
                        Path.of(location),
                        own.getOrDefault(SslConfigs.SSL_TRUSTSTORE_TYPE_CONFIG, SslConfigs.DEFAULT_SSL_TRUSTSTORE_TYPE),
                        own.get(SslConfigs.SSL_TRUSTSTORE_PASSWORD_CONFIG)));
    }
}
