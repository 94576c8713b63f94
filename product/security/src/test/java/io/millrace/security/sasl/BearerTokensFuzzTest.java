package io.millrace.security.sasl;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.security.ClusterKey;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPairGenerator;
import java.security.interfaces.RSAPublicKey;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pcollections.HashTreePMap;

/** Damaged and forged messages of OAUTHBEARER clients. {@code -Dseed=N} repeats a run. */
@Tag("system")
class BearerTokensFuzzTest {
    private static final int ROUNDS = Integer.getInteger("fuzz.rounds", 40) * 10;
    private static final String START = "n,,\u0001auth=Bearer ";
    private static final String END = "\u0001\u0001";

    private final long seed = Long.getLong("seed", 1);
    private final Random random = new Random(seed);

    @TempDir
    private Path folder;

    private static String encode(byte[] bytes) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }

    private static String encode(String json) {
        return encode(json.getBytes(StandardCharsets.UTF_8));
    }

    private SaslServers servers() throws Exception {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("RSA");
        generator.initialize(2048);
        RSAPublicKey key = (RSAPublicKey) generator.generateKeyPair().getPublic();
        Path keys = Files.writeString(
                folder.resolve("keys.json"),
                "{\"keys\":[{\"kty\":\"RSA\",\"kid\":\"k\",\"alg\":\"RS256\",\"e\":\"AQAB\",\"n\":\""
                        + encode(key.getModulus().toByteArray()) + "\"}]}");
        BearerTokens tokens = new BearerTokens(Map.of(
                "sasl.oauthbearer.jwks.endpoint.url",
                keys.toUri().toString(),
                "sasl.oauthbearer.expected.audience",
                List.of("a"),
                "sasl.oauthbearer.expected.issuer",
                "i",
                "sasl.oauthbearer.clock.skew.seconds",
                30,
                "sasl.oauthbearer.scope.claim.name",
                "scope",
                "sasl.oauthbearer.sub.claim.name",
                "sub"));
        UserCredentials users = new UserCredentials(HashTreePMap::empty, ClusterKey.random());
        return new SaslServers(users, ConfiguredUsers.NONE, tokens, null);
    }

    private String token() {
        long expiry = System.currentTimeMillis() / 1000 + 600;
        List<String> headers =
                List.of("{\"alg\":\"RS256\",\"kid\":\"k\"}", "{\"alg\":\"none\"}", "{\"alg\":\"HS256\"}", "{", "");
        List<String> claims = List.of(
                "{\"sub\":\"ann\",\"iss\":\"i\",\"aud\":\"a\",\"iat\":1,\"exp\":" + expiry + "}",
                "{\"sub\":[[[]]],\"exp\":-1}",
                "[".repeat(random.nextInt(5_000)),
                "");
        byte[] signature = new byte[random.nextInt(300)];
        random.nextBytes(signature);
        return String.join(".", pick(headers), pick(claims), encode(signature));
    }

    private String pick(List<String> texts) {
        return encode(texts.get(random.nextInt(texts.size())));
    }

    private byte[] damaged(byte[] message) {
        for (int changes = random.nextInt(3); changes > 0; changes--) {
            message[random.nextInt(message.length)] = (byte) random.nextInt();
        }
        return message;
    }

    @Test
    void rejectsForgedAndDamagedMessages() throws Exception {
        SaslServers servers = servers();
        for (int round = 0; round < ROUNDS; round++) {
            byte[] message = damaged((START + token() + END).getBytes(StandardCharsets.UTF_8));
            SaslExchange exchange = new SaslExchange(SaslExchange.OAUTHBEARER, servers);
            assertThatThrownBy(() -> exchange.evaluate(message))
                    .as("-Dseed=%d, round %d", seed, round)
                    .isInstanceOf(SaslAuthenticationException.class)
                    .hasMessage(
                            "Authentication failed: unknown user or wrong password, or an invalid OAUTHBEARER token");
            assertThat(exchange.isComplete()).isFalse();
        }
    }
}
