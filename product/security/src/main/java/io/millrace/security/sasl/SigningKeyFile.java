package io.millrace.security.sasl;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jose4j.jwk.JsonWebKey;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A key set in a file. Each login reads the file, so a change applies at once. The last keys stay if that fails. */
final class SigningKeyFile implements SigningKeys {
    private static final Logger LOG = LoggerFactory.getLogger(SigningKeyFile.class);

    private final Path file;
    private @Nullable String parsed;
    private List<JsonWebKey> keys = List.of();
    private String lastProblem = "";

    SigningKeyFile(Path file) {
        this.file = file;
        var _ = read();
    }

    @Override
    public synchronized List<JsonWebKey> current() {
        var _ = read();
        return keys;
    }

    @Override
    public CompletableFuture<Boolean> readAgain() {
        return CompletableFuture.completedFuture(read());
    }

    @Override
    public synchronized KeySetStatus status() {
        var _ = read();
        return new KeySetStatus(file.toString(), lastProblem, !keys.isEmpty());
    }

    private synchronized boolean read() {
        try {
            String json = Files.readString(file);
            if (!json.equals(parsed)) {
                keys = SigningKeys.parse(json);
                parsed = json;
            }
            lastProblem = "";
            return true;
        } catch (IOException e) {
            String problem = e.toString();
            if (!problem.equals(lastProblem)) {
                LOG.warn(
                        "Cannot read the keys for OAUTHBEARER tokens from {}: {}. Correct the file, or"
                                + " sasl.oauthbearer.jwks.endpoint.url",
                        file,
                        problem);
            }
            lastProblem = problem;
            return false;
        }
    }

    /** The file is open only while it is read. */
    @Override
    public void close() {}
}
