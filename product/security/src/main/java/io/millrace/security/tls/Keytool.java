package io.millrace.security.tls;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.SecureRandom;
import java.security.cert.Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Runs the JDK's keytool, since the JDK has no public API that creates certificates. Uses a temporary key store, which
 * {@link #close} deletes. Blocks; not thread-safe.
 */
final class Keytool implements AutoCloseable {
    static final String AUTHORITY = "authority";
    static final String BROKER = "broker";

    private static final String STORE_TYPE = "PKCS12";
    private static final String PASSWORD_VARIABLE = "MILLRACE_KEYTOOL_PASSWORD";
    private static final int TIMEOUT_S = 60;
    private static final DateTimeFormatter START_DATE =
            DateTimeFormatter.ofPattern("yyyy/MM/dd HH:mm:ss", Locale.ROOT).withZone(ZoneOffset.UTC);

    private final Path directory;
    private final Path file;
    private final String password;

    /** @param authority private key and certificate of the issuer in PEM; empty to create an authority */
    Keytool(String authority) throws IOException {
        byte[] random = new byte[24];
        new SecureRandom().nextBytes(random);
        password = Base64.getUrlEncoder().encodeToString(random);
        directory = Files.createTempDirectory("millrace-certificate");
        file = directory.resolve("store.p12");
        if (!authority.isEmpty()) {
            try (OutputStream out = Files.newOutputStream(file)) {
                KeyStore store = load(null);
                Certificate[] signer = Pem.certificates(authority).toArray(Certificate[]::new);
                store.setKeyEntry(AUTHORITY, Pem.key(authority), password.toCharArray(), signer);
                store.store(out, password.toCharArray());
            } catch (GeneralSecurityException e) {
                throw new IOException(
                        "Cannot use the cluster's certificate authority, which is in meta/cluster.key", e);
            }
        }
    }

    private KeyStore load(@Nullable InputStream in) throws IOException, GeneralSecurityException {
        KeyStore store = KeyStore.getInstance(STORE_TYPE);
        store.load(in, password.toCharArray());
        return store;
    }

    /**
     * Creates a private key and its certificate.
     *
     * @param until the certificate expires within a day after this time
     * @param options further options of keytool -genkeypair
     */
    void generate(String alias, String name, Instant from, Instant until, List<String> options) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "keytool").toString(), "-genkeypair"));
        command.addAll(List.of("-J-XX:TieredStopAtLevel=1", "-J-XX:+UseSerialGC")); // for a fast start
        command.addAll(List.of("-alias", alias, "-dname", name));
        command.addAll(List.of("-startdate", START_DATE.format(from), "-J-Duser.timezone=UTC"));
        command.addAll(
                List.of("-validity", Long.toString(Duration.between(from, until).toDays() + 1)));
        command.addAll(List.of("-keyalg", "EC", "-groupname", "secp256r1", "-storetype", STORE_TYPE));
        command.addAll(List.of("-keystore", file.toString(), "-storepass:env", PASSWORD_VARIABLE));
        command.addAll(options);
        ProcessBuilder builder = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("output").toFile());
        builder.environment().put(PASSWORD_VARIABLE, password);
        Process process = builder.start();
        try {
            if (!process.waitFor(TIMEOUT_S, TimeUnit.SECONDS)) {
                process.destroyForcibly();
                throw new IOException("Cannot create a certificate; the JDK's keytool has not ended within " + TIMEOUT_S
                        + " seconds. Is the machine overloaded?");
            }
            if (process.exitValue() != 0) {
                String output = Files.readString(directory.resolve("output"), StandardCharsets.UTF_8);
                throw new IOException("Cannot create a certificate; the JDK's keytool failed: " + output.strip());
            }
        } catch (InterruptedException e) {
            process.destroyForcibly();
            Thread.currentThread().interrupt();
            throw new IOException("Interrupted while creating a certificate", e);
        }
    }

    /** Returns the private key and the certificate chain of an entry. */
    String pem(String alias) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            KeyStore store = load(in);
            StringBuilder text = new StringBuilder(Pem.of(store.getKey(alias, password.toCharArray())));
            for (Certificate certificate : store.getCertificateChain(alias)) {
                text.append(Pem.of(certificate));
            }
            return text.toString();
        } catch (GeneralSecurityException e) {
            throw new IOException("Cannot read the key store that the JDK's keytool has created", e);
        }
    }

    @Override
    public void close() throws IOException {
        Files.deleteIfExists(file);
        Files.deleteIfExists(directory.resolve("output"));
        Files.delete(directory);
    }
}
