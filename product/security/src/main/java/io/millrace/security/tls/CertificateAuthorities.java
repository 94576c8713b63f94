package io.millrace.security.tls;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/**
 * Chooses the certificate that clients trust. That has to be an authority: a client that trusts the signed certificate of one broker
 * reaches no other broker, and not even that one after a renewal.
 */
public final class CertificateAuthorities {
    private CertificateAuthorities() {}

    /**
     * Returns the highest authority above a certificate, because a renewal can also change the intermediate ones. That is the certificate
     * itself if it is self-signed or an authority, and nothing above it is known.
     *
     * @param known certificates among which its issuers may be
     */
    static Optional<X509Certificate> of(X509Certificate certificate, Collection<Certificate> known) {
        X509Certificate highest = certificate;
        // Authorities can sign each other, so the number of steps is limited.
        for (int steps = 0; steps < known.size() && !isSelfIssued(highest); steps++) {
            X509Certificate signed = highest;
            Optional<X509Certificate> issuer = known.stream()
                    .map(X509Certificate.class::cast)
                    .filter(each -> hasSigned(each, signed))
                    .findFirst();
            if (issuer.isEmpty()) {
                break;
            }
            highest = issuer.get();
        }
        return Optional.of(highest).filter(CertificateAuthorities::isAuthority);
    }

    static boolean hasSigned(X509Certificate issuer, X509Certificate signed) {
        if (!issuer.getSubjectX500Principal().equals(signed.getIssuerX500Principal())) {
            return false;
        }
        try {
            signed.verify(issuer.getPublicKey());
            return true;
        } catch (GeneralSecurityException otherKey) {
            return false;
        }
    }

    static boolean isSelfIssued(X509Certificate certificate) {
        return certificate.getSubjectX500Principal().equals(certificate.getIssuerX500Principal());
    }

    private static boolean isAuthority(X509Certificate certificate) {
        return certificate.getBasicConstraints() >= 0 || isSelfIssued(certificate);
    }

    /**
     * Checks the certificates that a client trusts.
     *
     * @param trusted in PEM; empty for the authorities of the JDK
     * @throws IOException if none of them is an authority. The message names the one to trust
     */
    public static void requireAny(String trusted) throws IOException {
        if (trusted.isEmpty()) {
            return;
        }
        List<X509Certificate> all = Pem.certificates(trusted).stream()
                .map(X509Certificate.class::cast)
                .toList();
        if (all.stream().noneMatch(CertificateAuthorities::isAuthority)) {
            throw new IOException("the client properties trust only the certificate of a broker ("
                    + all.getFirst().getSubjectX500Principal() + "), which stops working at its renewal. Replace their"
                    + " ssl.truststore settings by ssl.truststore.type=PEM and ssl.truststore.location=FILE, with the"
                    + " certificate of the authority " + all.getFirst().getIssuerX500Principal());
        }
    }
}
