package io.millrace.security.sasl;

import com.google.common.base.Strings;
import io.millrace.metadata.config.UrlSecrets;
import io.millrace.security.oidc.ProviderTrust;
import io.millrace.system.Backoff;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jose4j.http.Get;
import org.jose4j.jwk.JsonWebKey;
import org.jose4j.jwk.PublicJsonWebKey;
import org.jose4j.jwk.Use;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The key set that an identity provider publishes over HTTP. One thread reads it: at intervals, after a failure, and when logins ask for
 * it. Logins share a request, and cause at most one in {@link Timing#pauseMs}. The last keys stay while the provider fails.
 */
final class ProviderKeys implements SigningKeys {
    private static final Logger LOG = LoggerFactory.getLogger(ProviderKeys.class);

    /** Leaves a client that has waited this long the time to finish its login. */
    private static final int WAIT_MS_MAX = 8_000;

    private static final int HTTP_TIMEOUT_MS = 20_000;

    /**
     * Times between the end of one request and the start of the next.
     *
     * @param refreshMs normally
     * @param backoffMs after a first failure. It doubles with each further one, up to {@code backoffMsMax}
     * @param pauseMs if a login waits
     */
    record Timing(long refreshMs, long backoffMs, long backoffMsMax, long pauseMs) {}

    /** Finds the URL of the keys. It may ask the provider. */
    interface Location {
        String url() throws IOException;
    }

    private final String source;
    private final Location location;
    private final ProviderTrust trust;
    private final Timing timing;
    private final Thread reader;
    private volatile List<JsonWebKey> keys = List.of();
    /** The result of the request that starts next. Guarded by this object, as the field below. */
    private CompletableFuture<Boolean> nextRead = new CompletableFuture<>();

    private boolean isAwaited;
    /** Written by the reading thread. Null until the first request has ended. */
    private volatile @Nullable String lastProblem;

    /**
     * Starts to read the keys, and waits some seconds for them.
     *
     * @param source the configured URL, for the log
     */
    static ProviderKeys open(String source, Location location, ProviderTrust trust, Timing timing) {
        ProviderKeys provider = new ProviderKeys(source, location, trust, timing);
        CompletableFuture<Boolean> first = provider.readAgain();
        provider.reader.start();
        var _ = first.join();
        return provider;
    }

    private ProviderKeys(String source, Location location, ProviderTrust trust, Timing timing) {
        this.source = source;
        this.location = location;
        this.trust = trust;
        this.timing = timing;
        this.reader = Thread.ofPlatform().daemon().name("jwks").unstarted(this::readUntilClosed);
    }

    @Override
    public List<JsonWebKey> current() {
        return keys;
    }

    @Override
    public synchronized CompletableFuture<Boolean> readAgain() {
        if (!isAwaited) {
            isAwaited = true;
            var _ = nextRead.completeOnTimeout(false, WAIT_MS_MAX, TimeUnit.MILLISECONDS);
            notifyAll();
        }
        return nextRead;
    }

    @Override
    public KeySetStatus status() {
        String problem = Objects.requireNonNullElse(lastProblem, "The provider has not answered yet");
        return new KeySetStatus(UrlSecrets.hide(source), problem, !keys.isEmpty());
    }

    private void readUntilClosed() {
        long delayMs = 0;
        var backoff = new Backoff(Math.max(1, timing.backoffMs()), Math.max(1, timing.backoffMsMax()));
        int failures = 0;
        try {
            while (true) {
                CompletableFuture<Boolean> result = awaitTurn(delayMs);
                boolean succeeded = read();
                result.complete(succeeded);
                failures = succeeded ? 0 : failures + 1;
                delayMs = succeeded ? Math.max(timing.refreshMs(), timing.pauseMs()) : backoff.delayMs(failures - 1);
            }
        } catch (InterruptedException closed) {
            Thread.currentThread().interrupt();
        }
    }

    private synchronized CompletableFuture<Boolean> awaitTurn(long delayMs) throws InterruptedException {
        long startNanos = System.nanoTime();
        while (!Thread.interrupted()) {
            long leftMs = (isAwaited ? Math.min(delayMs, timing.pauseMs()) : delayMs)
                    - TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
            if (leftMs <= 0) {
                CompletableFuture<Boolean> result = nextRead;
                nextRead = new CompletableFuture<>();
                isAwaited = false;
                return result;
            }
            wait(leftMs);
        }
        throw new InterruptedException();
    }

    private boolean read() {
        try {
            // Whoever can read a published secret key could sign tokens with it.
            keys = SigningKeys.parse(download()).stream()
                    .filter(key -> key instanceof PublicJsonWebKey && !Use.ENCRYPTION.equals(key.getUse()))
                    .toList();
            if (!Strings.isNullOrEmpty(lastProblem)) {
                LOG.info("Read the keys of the identity provider from {}", UrlSecrets.hide(source));
            }
            lastProblem = "";
            return true;
        } catch (IOException | RuntimeException e) {
            String problem = UrlSecrets.hide(ProviderTrust.explain(e));
            if (!problem.equals(lastProblem)) {
                LOG.warn(
                        "Cannot read the keys of the identity provider from {}: {}. {} Check the provider and"
                                + " sasl.oauthbearer.jwks.endpoint.url or oidc.issuer",
                        UrlSecrets.hide(source),
                        problem,
                        keys.isEmpty() ? "OAUTHBEARER clients cannot log in." : "The known keys stay in use.");
            }
            lastProblem = problem;
            return false;
        }
    }

    private String download() throws IOException {
        Get get = new Get();
        get.setRetries(0);
        get.setSslSocketFactory(trust.sockets());
        get.setConnectTimeout(HTTP_TIMEOUT_MS);
        get.setReadTimeout(HTTP_TIMEOUT_MS);
        return get.get(location.url()).getBody();
    }

    @Override
    public void close() {
        reader.interrupt();
    }
}
