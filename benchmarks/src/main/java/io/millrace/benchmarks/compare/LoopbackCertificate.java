package io.millrace.benchmarks.compare;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/** A self-signed certificate for 127.0.0.1. The brokers of a measured cluster and their clients all present it, and trust it. */
record LoopbackCertificate(Path keyStore, Path pem) {
    private static final String PASSWORD = "loopback";

    /** Returns the certificate of a directory, and creates it if there is none. */
    static LoopbackCertificate in(Path directory) throws IOException, InterruptedException {
        var certificate = new LoopbackCertificate(directory.resolve("key.p12"), directory.resolve("certificate.pem"));
        if (!Files.exists(certificate.pem)) {
            String tool = ServerProcesses.jdkTool("keytool");
            String store = certificate.keyStore.toString();
            ServerProcesses.run(
                    tool,
                    "-genkeypair",
                    "-keyalg",
                    "EC",
                    "-groupname",
                    "secp256r1",
                    "-dname",
                    "CN=benchmark",
                    "-ext",
                    "san=ip:127.0.0.1",
                    "-keystore",
                    store,
                    "-storepass",
                    PASSWORD);
            ServerProcesses.run(
                    tool,
                    "-exportcert",
                    "-rfc",
                    "-file",
                    certificate.pem.toString(),
                    "-keystore",
                    store,
                    "-storepass",
                    PASSWORD);
        }
        return certificate;
    }

    /** The keys are the same for brokers and clients. */
    Map<String, String> settings() {
        return Map.of(
                "ssl.keystore.type",
                "PKCS12",
                "ssl.keystore.location",
                keyStore.toString(),
                "ssl.keystore.password",
                PASSWORD,
                "ssl.truststore.type",
                "PEM",
                "ssl.truststore.location",
                pem.toString());
    }
}
