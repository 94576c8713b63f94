package io.millrace.compat.tls;

import io.millrace.compat.ForkedCommand;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.Key;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;

/**
 * A self-signed certificate, created with the JDK's keytool.
 *
 * @param pem file with the private key and the certificate, as Kafka expects it in a PEM key store
 * @param certificate file with the certificate only, to be used as a trust store
 * @param key file with the private key only, for clients that need it in a separate file
 */
public record Certificate(Path pem, Path certificate, Path key) {
    static final String PASSWORD = "only-for-this-test";
    private static final Base64.Encoder BASE64 = Base64.getMimeEncoder(64, "\n".getBytes(StandardCharsets.US_ASCII));

    /**
     * Creates a certificate and its files.
     *
     * @param name the common name and the prefix of the file names
     * @param addresses IP addresses for which the certificate is valid, in addition to 127.0.0.1
     */
    public static Certificate of(Path folder, String name, String... addresses)
            throws IOException, GeneralSecurityException {
        var hosts = new ArrayList<>(List.of("127.0.0.1"));
        hosts.addAll(List.of(addresses));
        Path store = folder.resolve(name + ".p12");
        Files.deleteIfExists(store);
        ForkedCommand.of(
                        Path.of(System.getProperty("java.home"), "bin", "keytool")
                                .toString(),
                        "-J-XX:TieredStopAtLevel=1",
                        "-genkeypair",
                        "-keyalg",
                        "EC",
                        "-alias",
                        name,
                        "-dname",
                        "CN=" + name + ",O=Millrace",
                        "-ext",
                        "san=ip:" + String.join(",ip:", hosts),
                        "-validity",
                        "3",
                        "-storetype",
                        "PKCS12",
                        "-storepass",
                        PASSWORD,
                        "-keystore",
                        store.toString())
                .run()
                .assertSucceeded();
        KeyStore loaded = KeyStore.getInstance("PKCS12");
        try (InputStream in = Files.newInputStream(store)) {
            loaded.load(in, PASSWORD.toCharArray());
        }
        Key key = loaded.getKey(name, PASSWORD.toCharArray());
        String certificate = block("CERTIFICATE", loaded.getCertificate(name).getEncoded());
        String privateKey = block("PRIVATE KEY", key.getEncoded());
        return new Certificate(
                Files.writeString(folder.resolve(name + ".pem"), privateKey + certificate),
                Files.writeString(folder.resolve(name + "-certificate.pem"), certificate),
                Files.writeString(folder.resolve(name + "-key.pem"), privateKey));
    }

    private static String block(String kind, byte[] content) {
        return "-----BEGIN " + kind + "-----\n" + BASE64.encodeToString(content) + "\n-----END " + kind + "-----\n";
    }
}
