package io.millrace.broker.fuzz;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.StoredScramCredential;
import io.millrace.security.ClusterKey;
import io.millrace.security.sasl.BearerTokens;
import io.millrace.security.sasl.ConfiguredUsers;
import io.millrace.security.sasl.Passwords;
import io.millrace.security.sasl.SaslExchange;
import io.millrace.security.sasl.SaslServers;
import io.millrace.security.sasl.UserCredentials;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.Security;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.jspecify.annotations.Nullable;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;

/**
 * Sends the input as the SASL messages of a client that knows neither the password nor the signing key. No login may succeed,
 * and every failure must have the same message.
 *
 * <p>The first byte selects the mechanism, and line feeds separate the messages. A tilde stands for the server's nonce. Text
 * in angle brackets is encoded like a part of a JSON Web Token.
 */
public final class LoginTarget {
    private static final Pattern ENCODED = Pattern.compile("<([^>]*)>");
    private static @Nullable SaslServers servers;

    private LoginTarget() {}

    static List<byte[]> firstInputs() {
        String claims = "<{\"sub\":\"ann\",\"iss\":\"i\",\"aud\":[\"a\"],\"iat\":1,\"exp\":99999999999}>";
        return List.of(
                input("SCRAM-SHA-256", "n,,n=ann,r=abc\nc=biws,r=~,p=" + "A".repeat(43) + "="),
                input("SCRAM-SHA-512", "n,a=ann,n=ann,r=abc\nc=biws,r=abc~,p=" + "A".repeat(86) + "=="),
                input("SCRAM-SHA-256", "n,,n=a=2Cb,r=abc,tokenauth=true"),
                input("PLAIN", "ann\0ann\0wrong"),
                input("OAUTHBEARER", "n,,\1auth=Bearer <{\"alg\":\"RS256\",\"kid\":\"k\"}>." + claims + ".AAAA\1\1"),
                input("OAUTHBEARER", "n,a=ann,\1auth=Bearer <{\"alg\":\"none\"}>." + claims + ".\1x=y\1\1"));
    }

    private static byte[] input(String mechanism, String messages) {
        return (Character.toString(SaslExchange.MECHANISMS.indexOf(mechanism)) + messages).getBytes(ISO_8859_1);
    }

    public static void fuzzerInitialize() throws IOException {
        Security.insertProviderAt(new SeededRandomProvider(), 1);
        PMap<ScramMechanism, StoredScramCredential> credentials = HashTreePMap.empty();
        for (var mechanism : List.of(ScramMechanism.SCRAM_SHA_256, ScramMechanism.SCRAM_SHA_512)) {
            credentials = credentials.plus(mechanism, Passwords.verifier(mechanism, "stored only as a hash"));
        }
        var users = HashTreePMap.singleton("ann", credentials);
        servers = new SaslServers(
                new UserCredentials(() -> users, ClusterKey.random()), ConfiguredUsers.NONE, bearerTokens(), null);
    }

    private static BearerTokens bearerTokens() throws IOException {
        BigInteger modulus = new BigInteger(2048, new Random(1)).setBit(2047).setBit(0);
        Path keys = Files.writeString(
                Path.of("keys.json"),
                "{\"keys\":[{\"kty\":\"RSA\",\"kid\":\"k\",\"e\":\"AQAB\",\"n\":\"%s\"}]}"
                        .formatted(base64(modulus.toByteArray())));
        String prefix = "sasl.oauthbearer.";
        return new BearerTokens(Map.ofEntries(
                Map.entry(prefix + "jwks.endpoint.url", keys.toUri().toString()),
                Map.entry(prefix + "expected.audience", List.of("a")),
                Map.entry(prefix + "expected.issuer", "i"),
                Map.entry(prefix + "clock.skew.seconds", 30),
                Map.entry(prefix + "scope.claim.name", "scope"),
                Map.entry(prefix + "sub.claim.name", "sub")));
    }

    public static void fuzzerTestOneInput(byte[] input) {
        if (input.length == 0) {
            return;
        }
        String mechanism = SaslExchange.MECHANISMS.get(Math.floorMod(input[0], SaslExchange.MECHANISMS.size()));
        var exchange = new SaslExchange(mechanism, Objects.requireNonNull(servers));
        String messages = ENCODED.matcher(new String(input, 1, input.length - 1, ISO_8859_1))
                .replaceAll(part -> base64(part.group(1).getBytes(ISO_8859_1)));
        String nonce = "";
        for (String message : messages.split("\n", 3)) {
            try {
                byte[] challenge = exchange.evaluate(message.replace("~", nonce).getBytes(ISO_8859_1));
                nonce = new String(challenge, ISO_8859_1).replaceFirst("r=([^,]*),.*", "$1");
            } catch (SaslAuthenticationException refused) {
                assertThat(refused)
                        .hasMessage(
                                "Authentication failed: unknown user or wrong password, or an invalid %s token",
                                mechanism);
            }
            assertThat(exchange.isComplete()).isFalse();
        }
    }

    private static String base64(byte[] bytes) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }
}
