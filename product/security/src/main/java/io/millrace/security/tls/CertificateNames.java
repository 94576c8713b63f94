package io.millrace.security.tls;

import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import javax.security.auth.x500.X500Principal;

/** The names in the certificates of a key store's private keys. Clients compare them with the address that they connect to. */
record CertificateNames(Set<X500Principal> subjects, Set<String> alternatives) {
    static CertificateNames of(KeyStore store) throws GeneralSecurityException {
        CertificateNames names = new CertificateNames(new HashSet<>(), new HashSet<>());
        for (String alias : Collections.list(store.aliases())) {
            if (store.isKeyEntry(alias) && store.getCertificate(alias) instanceof X509Certificate certificate) {
                names.subjects.add(certificate.getSubjectX500Principal());
                for (List<?> name :
                        Objects.requireNonNullElse(certificate.getSubjectAlternativeNames(), List.<List<?>>of())) {
                    if (name.get(1) instanceof String text) {
                        names.alternatives.add(text);
                    }
                }
            }
        }
        return names;
    }
}
