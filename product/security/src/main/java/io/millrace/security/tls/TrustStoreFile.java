package io.millrace.security.tls;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Reads the certificates of a trust store, without the private keys that the same file may have. */
public final class TrustStoreFile {
    private TrustStoreFile() {}

    /** @param type PEM, JKS or PKCS12 */
    public static String asPem(Path file, String type, @Nullable String password) throws IOException {
        List<Certificate> certificates = type.equals("PEM")
                ? Pem.certificates(Files.readString(file, StandardCharsets.ISO_8859_1))
                : inKeyStore(file, password);
        var text = new StringBuilder();
        for (Certificate certificate : certificates) {
            text.append(Pem.of(certificate));
        }
        return text.toString();
    }

    private static List<Certificate> inKeyStore(Path file, @Nullable String password) throws IOException {
        try {
            KeyStore store = KeyStore.getInstance(file.toFile(), password == null ? null : password.toCharArray());
            List<Certificate> certificates = new ArrayList<>();
            for (String alias : Collections.list(store.aliases())) {
                Optional.ofNullable(store.getCertificate(alias)).ifPresent(certificates::add);
            }
            return certificates;
        } catch (GeneralSecurityException e) {
            throw new IOException("Cannot read the trust store " + file, e);
        }
    }
}
