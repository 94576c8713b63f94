package io.millrace.network;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.security.tls.ListenerTls;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManagerFactory;
import org.apache.kafka.common.config.types.Password;

/** A self-signed certificate in a key store. */
public record TestCertificate(Path keyStore) {
    private static final String PASSWORD = "password";

    /** Creates the key store. */
    public void create() throws IOException, InterruptedException {
        String keytool =
                Path.of(System.getProperty("java.home"), "bin", "keytool").toString();
        String options = " -genkeypair -keyalg EC -alias a -dname CN=a -storetype PKCS12 -storepass " + PASSWORD;
        List<String> command = new ArrayList<>(List.of((keytool + options).split(" ", -1)));
        command.addAll(List.of("-keystore", keyStore.toString()));
        assertThat(new ProcessBuilder(command).inheritIO().start().waitFor()).isZero();
    }

    /** @param clientAuth the value of ssl.client.auth */
    Map<String, Object> settings(String clientAuth) {
        return Map.of(
                "ssl.keystore.location",
                keyStore.toString(),
                "ssl.keystore.password",
                new Password(PASSWORD),
                "ssl.client.auth",
                clientAuth);
    }

    /** Sockets that trust this certificate, and speak at most the given version of TLS. */
    SSLSocketFactory clients(String version) throws IOException, GeneralSecurityException {
        TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(KeyStore.getInstance(keyStore.toFile(), PASSWORD.toCharArray()));
        SSLContext context = SSLContext.getInstance(version);
        context.init(null, trust.getTrustManagers(), null);
        return context.getSocketFactory();
    }

    /** The TLS of a listener that asks clients for no certificate. */
    public ListenerTls listener() throws IOException {
        return new ListenerTls("SSL", settings("none"));
    }
}
