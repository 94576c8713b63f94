package io.millrace.security.tls;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;

/** Reads the certificates of a trust store, without the private keys that the same file may have. */
public final class TrustStoreFile {
    private TrustStoreFile() {}

    /** @param type PEM, JKS or PKCS12 */
    public static String asPem(Path file, String type, @Nullable String password) throws IOException {
        List<Certificate> certificates = type.equals("PEM")
                ? Pem.certificates(Files.readString(file, StandardCharsets.ISO_8859_1))
                : inKeyStore(file, password);
        return asPem(certificates);
    }

    /**
     * Returns the certificates of two PEM texts, each once, and nothing else that the texts have. An empty text stands for the authorities
     * of the JDK, also in the result. Those are written out beside others, because a client with a trust store no longer has them.
     */
    public static String union(String first, String second) throws IOException {
        if (first.isEmpty() && second.isEmpty()) {
            return "";
        }
        Set<Certificate> all = new LinkedHashSet<>();
        for (String text : List.of(first, second)) {
            all.addAll(text.isEmpty() ? ofJdk() : Pem.certificates(text));
        }
        return asPem(all);
    }

    static List<Certificate> ofJdk() throws IOException {
        try {
            var factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            factory.init((KeyStore) null);
            return List.of(((X509TrustManager) factory.getTrustManagers()[0]).getAcceptedIssuers());
        } catch (GeneralSecurityException e) {
            throw new IOException("Cannot read the trust store of the JDK", e);
        }
    }

    private static String asPem(Collection<Certificate> certificates) throws IOException {
        var text = new StringBuilder();
        for (Certificate certificate : certificates) {
            text.append(Pem.of(certificate));
        }
        return text.toString();
    }

    /** Returns the certificate of each entry. */
    static List<Certificate> in(KeyStore store) throws GeneralSecurityException {
        List<Certificate> certificates = new ArrayList<>();
        for (String alias : Collections.list(store.aliases())) {
            Optional.ofNullable(store.getCertificate(alias)).ifPresent(certificates::add);
        }
        return certificates;
    }

    private static List<Certificate> inKeyStore(Path file, @Nullable String password) throws IOException {
        try {
            return in(KeyStore.getInstance(file.toFile(), password == null ? null : password.toCharArray()));
        } catch (GeneralSecurityException e) {
            throw new IOException("Cannot read the trust store " + file, e);
        }
    }
}
