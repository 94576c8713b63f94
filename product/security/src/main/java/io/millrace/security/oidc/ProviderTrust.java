package io.millrace.security.oidc;

import com.google.common.base.Throwables;
import io.millrace.metadata.config.keys.BrokerBearerTokenKeys;
import io.millrace.metadata.config.keys.ConfigValues;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertPathValidatorException;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;

/**
 * The certificate authorities that are trusted for identity providers: those of Java, and those in a file.
 *
 * @param caFile empty if there is none
 */
public record ProviderTrust(String caFile) {
    public static ProviderTrust of(ConfigValues values) {
        return new ProviderTrust(values.find(BrokerBearerTokenKeys.OIDC_CA_FILE)
                .map(Object::toString)
                .orElse(""));
    }

    /** Reads the file, so a replaced one applies to the next request. */
    public SSLSocketFactory sockets() throws IOException {
        if (caFile.isEmpty()) {
            return HttpsURLConnection.getDefaultSSLSocketFactory();
        }
        try (InputStream in = Files.newInputStream(Path.of(caFile))) {
            List<Certificate> trusted =
                    new ArrayList<>(CertificateFactory.getInstance("X.509").generateCertificates(in));
            if (trusted.isEmpty()) {
                throw new CertificateException("the file has none");
            }
            TrustManagerFactory managers = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            managers.init((KeyStore) null);
            trusted.addAll(List.of(((X509TrustManager) managers.getTrustManagers()[0]).getAcceptedIssuers()));
            KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
            store.load(null, null);
            for (Certificate certificate : trusted) {
                store.setCertificateEntry(Integer.toString(store.size()), certificate);
            }
            managers.init(store);
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, managers.getTrustManagers(), null);
            return context.getSocketFactory();
        } catch (IOException | GeneralSecurityException e) {
            throw new IOException(
                    "Cannot read PEM certificates for the identity provider from " + caFile + ": " + e, e);
        }
    }

    /** Describes a failed request in a way that names the setting, if a certificate is not trusted. */
    public static String explain(Exception failure) {
        if (failure.getClass() == IOException.class || failure instanceof OidcUnavailableException) {
            return String.valueOf(failure.getMessage());
        }
        boolean isUntrusted = Throwables.getCausalChain(failure).stream()
                .anyMatch(cause ->
                        cause instanceof CertPathBuilderException || cause instanceof CertPathValidatorException);
        return isUntrusted
                ? "its certificate is not trusted ("
                        + Throwables.getRootCause(failure).getMessage()
                        + "). Name a private CA in " + BrokerBearerTokenKeys.OIDC_CA_FILE
                        + ", or with 'millrace login --issuer-ca FILE'"
                : failure.toString();
    }
}
