package io.millrace.compat.languages;

import io.millrace.compat.Checkout;
import io.millrace.compat.ForkedCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.util.Map;
import java.util.Properties;

/** Starts {@link JavaLoadProgram} with a version of the Java client. The producers are idempotent. */
final class JavaLoad {
    private static final String STORE_PASSWORD = "only-for-this-test";

    private final Path folder;
    private final Map<String, String> common;

    /** @param folder a folder for the clients' properties and their trust store */
    JavaLoad(Path folder, String bootstrap, Login login) throws IOException, GeneralSecurityException {
        this.folder = folder;
        common = Map.of(
                "bootstrap.servers",
                bootstrap,
                "security.protocol",
                "SASL_SSL",
                "ssl.truststore.location",
                trustStore(login.caFile()).toString(),
                "ssl.truststore.password",
                STORE_PASSWORD,
                "sasl.mechanism",
                "SCRAM-SHA-512",
                "sasl.jaas.config",
                "org.apache.kafka.common.security.scram.ScramLoginModule required username=\"%s\" password=\"%s\";"
                        .formatted(login.user(), login.password()),
                "enable.idempotence",
                "true",
                "compression.type",
                "gzip");
    }

    /** Version 2.1 cannot read PEM files. */
    private Path trustStore(Path caFile) throws IOException, GeneralSecurityException {
        var file = folder.resolve("truststore.jks");
        var store = KeyStore.getInstance("JKS");
        store.load(null, null);
        try (var in = Files.newInputStream(caFile);
                var out = Files.newOutputStream(file)) {
            store.setCertificateEntry(
                    "ca", CertificateFactory.getInstance("X.509").generateCertificate(in));
            store.store(out, STORE_PASSWORD.toCharArray());
        }
        return file;
    }

    Load version21(String topic) throws IOException {
        var handler = Map.of("sasl.client.callback.handler.class", JavaLoadProgram.Credentials.class.getName());
        return start(oldClasspath("2.1"), topic, handler);
    }

    Load version39(String topic) throws IOException {
        return start(oldClasspath("3.9"), topic, Map.of());
    }

    Load currentVersion(String topic, String groupProtocol) throws IOException {
        return start(System.getProperty("java.class.path"), topic, Map.of("group.protocol", groupProtocol));
    }

    private static String oldClasspath(String version) {
        return Checkout.testClasses() + ":" + Checkout.classpath("old-client-" + version);
    }

    private Load start(String classpath, String topic, Map<String, String> settings) throws IOException {
        var properties = new Properties();
        properties.putAll(common);
        properties.putAll(settings);
        var file = folder.resolve(topic + ".properties");
        try (var out = Files.newBufferedWriter(file)) {
            properties.store(out, null);
        }
        var command = ForkedCommand.of(Checkout.quickJava(
                        "-Xmx96m",
                        "-Dorg.slf4j.simpleLogger.defaultLogLevel=warn",
                        JavaLoadProgram.class.getName(),
                        file.toString(),
                        topic))
                .environment("CLASSPATH", classpath);
        return new Load.OfDriver(new Driver.Member(command.start()));
    }
}
