package io.millrace.security.tls;

import io.millrace.security.OwnerOnlyFile;
import io.millrace.system.DurableFiles;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates the certificate of a broker without a configured one. The cluster's certificate authority issues it, whose
 * key all brokers share, so that clients have to trust only one certificate for the whole cluster.
 */
public final class ClusterIssuedCertificate {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterIssuedCertificate.class);
    /** Host names that keytool accepts. */
    private static final Pattern HOST_NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9-]*(\\.[A-Za-z0-9][A-Za-z0-9-]*)*");

    private static final String BROKER = "broker.pem";
    private static final String AUTHORITY = "ca.pem";
    private static final Duration VALIDITY = Duration.ofDays(3_650);
    /** All certificates start at this time, because the clock of the broker or of a client may be wrong. */
    private static final Instant VALID_FROM = Instant.parse("2025-01-01T00:00:00Z");
    /** A broker renews its certificate at startup if it expires within this time. */
    private static final Duration REMAINING_MIN = Duration.ofDays(365);

    private ClusterIssuedCertificate() {}

    /** Creates a certificate authority. Returns its private key and certificate in PEM. */
    public static String authority() throws IOException {
        return authority(Instant.now());
    }

    static String authority(Instant now) throws IOException {
        try (Keytool store = new Keytool("")) {
            store.generate(
                    Keytool.AUTHORITY,
                    "CN=Millrace cluster",
                    VALID_FROM,
                    latest(now, VALID_FROM).plus(VALIDITY),
                    List.of("-ext", "bc:c=ca:true,pathlen:0", "-ext", "ku:c=keyCertSign,cRLSign"));
            return store.pem(Keytool.AUTHORITY);
        }
    }

    /**
     * Returns the file with this broker's private key and certificate. Creates it if the present one is missing, damaged,
     * not valid yet or about to expire, was issued by another authority, or lacks a host. Writes the authority's
     * certificate, which clients have to trust, to ca.pem beside it.
     *
     * @param hosts names and addresses at which clients reach the broker
     */
    public static Path of(Path metaDirectory, String authority, Collection<String> hosts) throws IOException {
        return of(metaDirectory, authority, hosts, Instant.now());
    }

    static Path of(Path metaDirectory, String authority, Collection<String> hosts, Instant now) throws IOException {
        Path file = metaDirectory.resolve(BROKER);
        Set<String> names =
                hosts.stream().map(ClusterIssuedCertificate::canonical).collect(Collectors.toCollection(TreeSet::new));
        removeInvalidNames(names);
        if (!Pem.isIntact(authority)) {
            throw new IOException("The certificate authority in " + metaDirectory.resolve("cluster.key")
                    + " is damaged. Replace the file by a copy from another broker or a backup");
        }
        List<Certificate> issuer = Pem.certificates(authority);
        String present = Files.exists(file) ? Files.readString(file, StandardCharsets.ISO_8859_1) : "";
        if (!Pem.isIntact(present) || !isValid(Pem.certificates(present), issuer, names, now)) {
            Instant issuerExpiry =
                    ((X509Certificate) issuer.getFirst()).getNotAfter().toInstant();
            try (Keytool store = new Keytool(authority)) {
                String extension = names.stream()
                        .map(name -> (isAddress(name) ? "ip:" : "dns:") + name)
                        .collect(Collectors.joining(",", "san=", ""));
                store.generate(
                        Keytool.BROKER,
                        "CN=Millrace broker",
                        VALID_FROM,
                        latest(now.plus(VALIDITY), issuerExpiry),
                        List.of("-signer", Keytool.AUTHORITY, "-ext", extension, "-ext", "eku=serverAuth"));
                OwnerOnlyFile.write(file, store.pem(Keytool.BROKER));
            }
        }
        writeAuthority(metaDirectory.resolve(AUTHORITY), Pem.of(issuer.getFirst()));
        return file;
    }

    /**
     * Replaces the file atomically, since clients may read it at any time. A file that has the certificate stays as it is: while the
     * authority is being replaced, the operator has added a second one, which clients need for the other brokers.
     */
    private static void writeAuthority(Path file, String pem) throws IOException {
        if (!Files.exists(file)
                || !Files.readString(file, StandardCharsets.ISO_8859_1).contains(pem)) {
            DurableFiles.write(file, ByteBuffer.wrap(pem.getBytes(StandardCharsets.US_ASCII)));
        }
    }

    /**
     * Certificates cannot contain names with underscores, which containers often have. The broker starts nevertheless:
     * clients can use its other names.
     */
    private static void removeInvalidNames(Set<String> names) {
        List<String> invalid = names.stream()
                .filter(name -> !isAddress(name) && !HOST_NAME.matcher(name).matches())
                .toList();
        if (!invalid.isEmpty()) {
            LOG.warn(
                    "Clients cannot connect with TLS to {}: host names in certificates may have only letters, digits,"
                            + " hyphens and dots. Use another name in advertised.listeners",
                    String.join(", ", invalid));
            invalid.forEach(names::remove);
        }
    }

    private static boolean isValid(List<Certificate> chain, List<Certificate> issuer, Set<String> names, Instant now) {
        try {
            X509Certificate certificate = (X509Certificate) chain.getFirst();
            certificate.verify(issuer.getFirst().getPublicKey());
            Set<String> certified = certificate.getSubjectAlternativeNames().stream()
                    .map(name -> canonical(String.valueOf(name.get(1))))
                    .collect(Collectors.toSet());
            return certified.containsAll(names)
                    && !certificate.getNotBefore().toInstant().isAfter(latest(now, VALID_FROM))
                    && certificate.getNotAfter().toInstant().isAfter(now.plus(REMAINING_MIN));
        } catch (GeneralSecurityException e) {
            return false;
        }
    }

    private static Instant latest(Instant one, Instant other) {
        return one.isAfter(other) ? one : other;
    }

    private static boolean isAddress(String host) {
        return host.indexOf(':') >= 0 || host.matches("[0-9.]+");
    }

    /** Brings an IP address into its canonical form, to compare it. */
    private static String canonical(String host) {
        try {
            return isAddress(host)
                    ? InetAddress.getByName(host).getHostAddress().replaceAll("%.*", "")
                    : host;
        } catch (UnknownHostException e) {
            return host;
        }
    }
}
