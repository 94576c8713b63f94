package io.millrace.security.tls;

import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Types of subject alternative names that can name a user, with their number in certificates (RFC 5280). */
enum AlternativeName {
    EMAIL(1),
    DNS(2),
    URI(6);

    private final int tag;

    AlternativeName(int tag) {
        this.tag = tag;
    }

    /** @param type value of ssl.principal.alternative.name; empty for {@code none} */
    static Optional<AlternativeName> of(String type) {
        return type.equals("none") ? Optional.empty() : Optional.of(valueOf(type.toUpperCase(Locale.ROOT)));
    }

    /** The first name of this type in the certificate. */
    Optional<String> in(X509Certificate certificate) throws CertificateParsingException {
        @Nullable Collection<List<?>> names = certificate.getSubjectAlternativeNames();
        return names == null
                ? Optional.empty()
                : names.stream()
                        .filter(name -> name.getFirst().equals(tag))
                        .map(name -> String.valueOf(name.get(1)))
                        .findFirst();
    }
}
