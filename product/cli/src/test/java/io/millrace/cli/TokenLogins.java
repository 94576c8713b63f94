package io.millrace.cli;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import javax.security.auth.callback.Callback;
import javax.security.auth.login.AppConfigurationEntry;
import org.apache.kafka.common.security.auth.AuthenticateCallbackHandler;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerTokenCallback;
import org.apache.kafka.common.security.oauthbearer.internals.secured.BasicOAuthBearerToken;
import org.jose4j.jwk.EcJwkGenerator;
import org.jose4j.jwk.EllipticCurveJsonWebKey;
import org.jose4j.jwk.JsonWebKeySet;
import org.jose4j.jws.JsonWebSignature;
import org.jose4j.jwt.JwtClaims;
import org.jose4j.jwt.NumericDate;
import org.jose4j.keys.EllipticCurves;
import org.jose4j.lang.JoseException;

/** Issues tokens for the clients of a test, as an identity provider does. A client names its user in its JAAS configuration. */
public final class TokenLogins implements AuthenticateCallbackHandler {
    private static final Map<String, Account> ACCOUNTS = new ConcurrentHashMap<>();
    private static final EllipticCurveJsonWebKey KEY = key();

    private String user = "";

    private record Account(List<String> groups, Duration lifetime) {}

    private static EllipticCurveJsonWebKey key() {
        try {
            return EcJwkGenerator.generateJwk(EllipticCurves.P256);
        } catch (JoseException e) {
            throw new IllegalStateException(e);
        }
    }

    static String publicKeys() {
        return new JsonWebKeySet(KEY).toJson();
    }

    static Map<String, String> brokerSettings(Path folder) throws IOException {
        Path keys = Files.writeString(folder.resolve("keys.json"), publicKeys());
        return Map.of(
                "sasl.enabled.mechanisms", "SCRAM-SHA-512,OAUTHBEARER",
                "sasl.oauthbearer.jwks.endpoint.url", keys.toUri().toString(),
                "sasl.oauthbearer.expected.issuer", "issuer",
                "sasl.oauthbearer.expected.audience", "streams",
                "sasl.oauthbearer.groups.claim.name", "realm.groups");
    }

    /** Sets what the next tokens of a user say, and returns the settings with which a client gets them. */
    static Map<String, String> client(String user, Duration lifetime, String... groups) {
        ACCOUNTS.put(user, new Account(List.of(groups), lifetime));
        return Map.of(
                "sasl.mechanism",
                "OAUTHBEARER",
                "sasl.login.callback.handler.class",
                TokenLogins.class.getName(),
                "sasl.jaas.config",
                OAuthBearerLoginModule.class.getName() + " required user=\"" + user + "\";");
    }

    static String token(String user, long expiryMs, List<String> groups) {
        var claims = new JwtClaims();
        claims.setSubject(user);
        claims.setIssuer("issuer");
        claims.setAudience("streams");
        claims.setIssuedAtToNow();
        claims.setExpirationTime(NumericDate.fromMilliseconds(expiryMs));
        claims.setClaim("realm", Map.of("groups", groups));
        return signed(claims.toJson());
    }

    static String signed(String claims) {
        var signature = new JsonWebSignature();
        signature.setPayload(claims);
        signature.setKey(KEY.getPrivateKey());
        signature.setAlgorithmHeaderValue("ES256");
        try {
            return signature.getCompactSerialization();
        } catch (JoseException e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public void configure(Map<String, ?> settings, String mechanism, List<AppConfigurationEntry> jaas) {
        user = String.valueOf(jaas.getFirst().getOptions().get("user"));
    }

    @Override
    public void handle(Callback[] callbacks) {
        for (Callback callback : callbacks) {
            if (callback instanceof OAuthBearerTokenCallback request) {
                Account account = Objects.requireNonNull(ACCOUNTS.get(user));
                long nowMs = System.currentTimeMillis();
                long expiryMs = nowMs + account.lifetime().toMillis();
                request.token(new BasicOAuthBearerToken(
                        token(user, expiryMs, account.groups()), Set.of(), expiryMs, user, nowMs));
            }
        }
    }

    @Override
    public void close() {}
}
