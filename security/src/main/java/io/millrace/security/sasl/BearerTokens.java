package io.millrace.security.sasl;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.security.auth.login.AppConfigurationEntry;
import javax.security.auth.login.AppConfigurationEntry.LoginModuleControlFlag;
import javax.security.sasl.SaslException;
import org.apache.kafka.common.config.SaslConfigs;
import org.apache.kafka.common.errors.NetworkException;
import org.apache.kafka.common.security.oauthbearer.BrokerJwtValidator;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerToken;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Verifies the JSON Web Tokens of OAUTHBEARER clients (KIP-768): signature, issuer, audience and times. The keys come
 * from an identity provider, which Kafka's validator asks again from time to time, or from a file. While the provider
 * cannot be reached, each login tries again. Safe for any thread.
 */
public final class BearerTokens {
    private static final Logger LOG = LoggerFactory.getLogger(BearerTokens.class);

    /** Signatures with a public key. With others, whoever can verify tokens could also create them. */
    private static final Set<String> ALGORITHMS =
            Set.of("RS256", "RS384", "RS512", "PS256", "PS384", "PS512", "ES256", "ES384", "ES512", "EdDSA");

    private static final Pattern ALGORITHM = Pattern.compile("\"alg\"\\s*:\\s*\"([^\"]*)\"");

    /** Kafka's validator reads only addresses that are listed here, because clients of Connect can choose theirs. */
    private static final String ALLOWED_URLS = "org.apache.kafka.sasl.oauthbearer.allowed.urls";

    private static final long FIRST_ATTEMPT_MS_MAX = 5_000;

    private final Map<String, ?> settings;
    private @Nullable CompletableFuture<BrokerJwtValidator> validator;

    /**
     * Reads the keys. Returns after some seconds if the identity provider does not answer.
     *
     * @param settings values of Kafka's keys {@code sasl.oauthbearer.*}
     */
    public BearerTokens(Map<String, ?> settings) {
        this.settings = Map.copyOf(settings);
        allow(String.valueOf(settings.get(SaslConfigs.SASL_OAUTHBEARER_JWKS_ENDPOINT_URL)));
        try {
            var _ = validator().get(FIRST_ATTEMPT_MS_MAX, TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            LOG.debug("The broker starts without the keys of the identity provider", e); // connect() has logged why
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static synchronized void allow(String url) {
        String allowed = System.getProperty(ALLOWED_URLS, "");
        System.setProperty(ALLOWED_URLS, allowed.isEmpty() ? url : allowed + ',' + url);
    }

    /** The validator, or an attempt to create it that is in progress. */
    private synchronized CompletableFuture<BrokerJwtValidator> validator() {
        CompletableFuture<BrokerJwtValidator> present = validator;
        if (present == null || present.isCompletedExceptionally()) {
            present = new CompletableFuture<>();
            validator = present;
            connect(present);
        }
        return present;
    }

    private void connect(CompletableFuture<BrokerJwtValidator> result) {
        Thread.ofPlatform().daemon().name("jwks").start(() -> {
            try {
                BrokerJwtValidator created = new BrokerJwtValidator();
                created.configure(
                        settings,
                        OAuthBearerLoginModule.OAUTHBEARER_MECHANISM,
                        List.of(new AppConfigurationEntry(
                                OAuthBearerLoginModule.class.getName(), LoginModuleControlFlag.REQUIRED, Map.of())));
                result.complete(created);
            } catch (RuntimeException e) {
                LOG.warn(
                        "OAUTHBEARER clients cannot log in: cannot read the keys of the identity provider from {}",
                        settings.get(SaslConfigs.SASL_OAUTHBEARER_JWKS_ENDPOINT_URL),
                        e);
                result.completeExceptionally(e);
            }
        });
    }

    /**
     * Verifies a token.
     *
     * @throws SaslException or a Kafka exception that names the reason, if the token is not valid
     * @throws NetworkException if the keys have not been read yet
     */
    OAuthBearerToken verify(String token) throws SaslException {
        CompletableFuture<BrokerJwtValidator> present = validator();
        if (!present.isDone() || present.isCompletedExceptionally()) {
            throw new NetworkException("The keys of the identity provider have not been read yet");
        }
        requireAllowedAlgorithm(token);
        return present.join().validate(token);
    }

    /** Accepts only headers in which nothing but the algorithm looks like one. */
    private static void requireAllowedAlgorithm(String token) throws SaslException {
        String header = new String(
                Base64.getUrlDecoder().decode(token.substring(0, Math.max(0, token.indexOf('.')))),
                StandardCharsets.UTF_8);
        Matcher algorithm = ALGORITHM.matcher(header);
        if (header.indexOf('\\') >= 0
                || !algorithm.find()
                || !ALGORITHMS.contains(algorithm.group(1))
                || algorithm.find()) {
            throw new SaslException("The token is not signed with one of the algorithms " + ALGORITHMS);
        }
    }
}
