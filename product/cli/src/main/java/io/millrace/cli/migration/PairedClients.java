package io.millrace.cli.migration;

import io.millrace.api.standby.DescribePrimaryCall.Credential;
import io.millrace.api.standby.FailoverCalls;
import io.millrace.api.standby.FailoverCalls.Change;
import io.millrace.api.standby.FailoverCalls.Description;
import io.millrace.cli.command.CliException;
import io.millrace.client.ClusterAdmin;
import io.millrace.metadata.standby.FailoverCluster;
import io.millrace.metadata.standby.StandbyLink;
import io.millrace.protocol.operation.OperationType;
import io.millrace.security.tls.TrustStoreFile;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.clients.CommonClientConfigs;
import org.apache.kafka.common.config.SslConfigs;
import org.apache.kafka.common.security.auth.SecurityProtocol;

/** Prepares the clients of a primary for the promotion of its standby, and describes what is left to the operator. */
final class PairedClients {
    private static final String ADMIN = "admin";

    private PairedClients() {}

    static String protocol(Map<String, String> settings) {
        return settings.getOrDefault(CommonClientConfigs.SECURITY_PROTOCOL_CONFIG, SecurityProtocol.PLAINTEXT.name)
                .strip()
                .toUpperCase(Locale.ROOT);
    }

    static String addresses(Map<String, String> settings) {
        return settings.getOrDefault(CommonClientConfigs.BOOTSTRAP_SERVERS_CONFIG, "");
    }

    /** Returns {@link FailoverCluster#certificates}. The trust store of a link may have a private key, too. */
    static Optional<String> certificates(Map<String, String> settings) {
        String text = settings.getOrDefault(SslConfigs.SSL_TRUSTSTORE_CERTIFICATES_CONFIG, "");
        try {
            return protocol(settings).endsWith(SecurityProtocol.SSL.name)
                    ? Optional.of(TrustStoreFile.union(text, text))
                    : Optional.empty();
        } catch (IOException e) {
            throw CliException.failed("Cannot read the certificates of a client's properties: " + e.getMessage(), e);
        }
    }

    /** Tells each cluster how clients reach the other one. Returns sentences about the client files. */
    static List<String> introduce(ClusterAdmin standby, String standbyId, ClusterAdmin primary, StandbyLink link) {
        var ofStandby = new FailoverCluster(standbyId, addresses(link.own()), certificates(link.own()));
        var ofPrimary = new FailoverCluster(link.primaryId(), link.primaryAddress(), certificates(link.primary()));
        Optional<Description> before = describe(primary);
        boolean isPrimaryTold = tell(primary, before, ofStandby);
        boolean areBothTold = tell(standby, describe(standby), ofPrimary) && isPrimaryTold;
        List<String> notes = new ArrayList<>();
        if (!protocol(link.own()).equals(protocol(link.primary()))) {
            notes.add("Clients need another security.protocol after a promotion: the primary has "
                    + protocol(link.primary()) + ", and this cluster " + protocol(link.own()) + '.');
        } else if (!ofStandby.certificates().equals(ofPrimary.certificates())) {
            notes.add(
                    areBothTold
                            ? "New client files trust the certificate authorities of both clusters. For those that exist, run: millrace standby trust FILE..."
                            : "The two clusters have different certificate authorities, and clients must trust both. For client files that do, run 'millrace cluster upgrade' on both clusters, and then this command again.");
        }
        before.flatMap(Description::other)
                .filter(earlier -> !earlier.clusterId().equals(standbyId))
                .ifPresent(earlier ->
                        notes.add("The primary's new client files are for this standby, and no longer for the one at "
                                + earlier.addresses() + '.'));
        return notes;
    }

    /** Ends the trust of new client files in the other cluster. */
    static void forgetOther(ClusterAdmin cluster) {
        if (describe(cluster).flatMap(Description::other).isPresent()) {
            cluster.call(FailoverCalls.SET, new Change(Optional.empty()));
        }
    }

    /** Empty if the broker is of version 1.2. */
    static Optional<Description> describe(ClusterAdmin cluster) {
        return cluster.find(FailoverCalls.DESCRIBE, new OperationType.Empty());
    }

    private static boolean tell(ClusterAdmin cluster, Optional<Description> present, FailoverCluster other) {
        if (present.filter(Description::canStore).isEmpty()) {
            return false;
        }
        cluster.call(FailoverCalls.SET, new Change(Optional.of(other)));
        return true;
    }

    /** Returns sentences that say which passwords hold in the standby. */
    static List<String> passwords(StandbyLink link, boolean copiesUsers, List<Credential> ofPrimary) {
        if (ofPrimary.isEmpty()) {
            return List.of();
        }
        if (!copiesUsers) {
            return List.of(
                    "With --topic, no passwords or ACLs are copied. Create the users of your applications on both clusters.");
        }
        List<String> linkUsers = Stream.of(link.own(), link.primary())
                .flatMap(settings -> StandbyLink.user(settings).stream())
                .distinct()
                .toList();
        List<String> notes = new ArrayList<>();
        linkUsers.forEach(
                user -> notes.add(
                        "The password of " + user
                                + " is not copied, because the link logs in with it. Each cluster keeps its own, also after a promotion, so give applications other users."));
        if (ofPrimary.stream().anyMatch(each -> each.user().equals(ADMIN)) && !linkUsers.contains(ADMIN)) {
            notes.add(
                    "The user admin gets the primary's password here. Log in with the primary's client.properties and --bootstrap, and no longer with the file of this cluster.");
        }
        return notes;
    }
}
