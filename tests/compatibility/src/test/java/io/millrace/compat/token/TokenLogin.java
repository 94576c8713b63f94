package io.millrace.compat.token;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.UnsupportedCallbackException;
import javax.security.auth.login.AppConfigurationEntry;
import org.apache.kafka.common.security.auth.AuthenticateCallbackHandler;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerToken;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerTokenCallback;
import org.jspecify.annotations.Nullable;

/** Gives a Kafka client the token that a test has prepared for it, valid or not. */
public final class TokenLogin implements AuthenticateCallbackHandler {
    private static final Map<String, Supplier<String>> TOKENS = new ConcurrentHashMap<>();
    private static final long LIFETIME_MS = 300_000;

    private String name = "";

    /** The client's configuration. The client asks for a token whenever it needs a new one. */
    public static Map<String, Object> config(String name, Supplier<String> tokens) {
        TOKENS.put(name, tokens);
        return Map.of(
                "security.protocol",
                "SASL_PLAINTEXT",
                "sasl.mechanism",
                "OAUTHBEARER",
                "sasl.login.callback.handler.class",
                TokenLogin.class.getName(),
                "sasl.jaas.config",
                "org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required name=\"" + name + "\";");
    }

    @Override
    public void configure(Map<String, ?> configs, String mechanism, List<AppConfigurationEntry> entries) {
        name = String.valueOf(entries.getFirst().getOptions().get("name"));
    }

    @Override
    public void handle(Callback[] callbacks) throws UnsupportedCallbackException {
        for (Callback callback : callbacks) {
            if (callback instanceof OAuthBearerTokenCallback wanted) {
                wanted.token(new Token(TOKENS.getOrDefault(name, () -> "").get()));
            } else if (!callback.getClass().getSimpleName().equals("SaslExtensionsCallback")) {
                throw new UnsupportedCallbackException(callback);
            }
        }
    }

    @Override
    public void close() {}

    /** The client looks at the times only. */
    private record Token(String value) implements OAuthBearerToken {
        @Override
        public Set<String> scope() {
            return Set.of();
        }

        @Override
        public long lifetimeMs() {
            return System.currentTimeMillis() + LIFETIME_MS;
        }

        @Override
        public String principalName() {
            return "test";
        }

        @Override
        public @Nullable Long startTimeMs() {
            return null;
        }
    }
}
