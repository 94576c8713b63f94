package io.millrace.server;

import io.millrace.metadata.BrokerRegistration.Endpoint;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.MetadataCommand;
import io.millrace.metadata.MetadataCommand.SetScramCredential;
import io.millrace.security.OwnerOnlyFile;
import io.millrace.security.sasl.Passwords;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.common.config.types.Password;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates the first user, {@code admin}, if there is a {@link #listener} for it and the cluster has no user yet. In a new
 * cluster it is a super user. The operator can provide the password. Otherwise it is random. It is written, with all other
 * settings that clients need, to {@code client.properties} in the data directory. Only the file's owner can read it.
 */
final class AdminUserBootstrap {
    static final String NAME = "admin";

    private static final Logger LOG = LoggerFactory.getLogger(AdminUserBootstrap.class);
    private static final String FILE = "client.properties";
    private static final Set<SecurityProtocol> WITH_LOGIN =
            Set.of(SecurityProtocol.SASL_SSL, SecurityProtocol.SASL_PLAINTEXT);

    private final Supplier<ClusterImage> image;
    private final Commands commands;
    private final Path file;

    /** Executes metadata commands. Blocks until they are committed. */
    interface Commands {
        void apply(MetadataCommand command) throws IOException;
    }

    /** Creates the properties with which Kafka's clients connect to this broker. */
    interface ClientProperties {
        String of(String user, String password) throws IOException;
    }

    AdminUserBootstrap(Supplier<ClusterImage> image, Commands commands, Path dataDirectory) {
        this.image = image;
        this.commands = commands;
        this.file = dataDirectory.resolve(FILE);
    }

    /**
     * Selects the listener that the first user is for. Beside a first listener without authentication the user is created only on
     * request, and not in a new cluster, whose super user is {@code User:ANONYMOUS}.
     *
     * @param requested whether the operator has provided a password for a broker that has run before
     * @return empty if this start creates no user
     */
    static Optional<Endpoint> listener(List<Endpoint> endpoints, boolean requested) {
        if (endpoints.stream().map(Endpoint::protocol).allMatch(WITH_LOGIN::contains)) {
            return Optional.of(endpoints.getFirst());
        }
        return requested && endpoints.getFirst().protocol() == SecurityProtocol.PLAINTEXT
                ? endpoints.stream()
                        .filter(endpoint -> endpoint.protocol() == SecurityProtocol.SASL_SSL)
                        .findFirst()
                : Optional.empty();
    }

    Path file() {
        return file;
    }

    /**
     * Creates the user if there is none.
     *
     * @param configured the password that the operator has provided
     * @param single whether this is the only broker of its cluster. Several brokers could create different passwords at
     *     the same time, so they need a configured one
     * @param isRestart whether the broker has run before, so that its clients now need new settings. A first start keeps a
     *     configured password off the disk
     * @return the file with the client properties, if it was written now. A file of an earlier start may be outdated
     */
    Optional<Path> createIfMissing(
            Optional<Password> configured, boolean single, boolean isRestart, ClientProperties properties)
            throws IOException {
        if (!image.get().users().isEmpty()) {
            return Optional.empty();
        }
        if (!single && configured.isEmpty()) {
            LOG.warn(
                    "No client can authenticate: the cluster has no user yet. Start one broker with"
                            + " MILLRACE_ADMIN_PASSWORD set to create the user {}",
                    NAME);
            return Optional.empty();
        }
        String password = configured.isPresent() ? configured.get().value() : Passwords.random();
        boolean writesFile = configured.isEmpty() || isRestart;
        if (writesFile) {
            // Before the user exists: a crash in between would otherwise lose the password.
            OwnerOnlyFile.write(file, properties.of(NAME, password));
        }
        FirstSuperUser.createInNewCluster(image.get(), new KafkaPrincipal(KafkaPrincipal.USER_TYPE, NAME), commands);
        setPassword(commands, password);
        return writesFile ? Optional.of(file) : Optional.empty();
    }

    static void setPassword(Commands commands, String password) throws IOException {
        for (ScramMechanism mechanism : Passwords.MECHANISMS) {
            commands.apply(new SetScramCredential(NAME, mechanism, Passwords.verifier(mechanism, password)));
        }
    }
}
