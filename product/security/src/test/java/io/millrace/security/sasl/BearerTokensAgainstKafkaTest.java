package io.millrace.security.sasl;

import static io.millrace.security.sasl.TokenIssuer.claims;
import static io.millrace.security.sasl.TokenIssuer.named;
import static io.millrace.security.sasl.TokenIssuer.seconds;
import static io.millrace.security.sasl.TokenIssuer.signed;
import static io.millrace.security.sasl.TokenIssuer.token;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.millrace.protocol.TokenPrincipal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import javax.crypto.spec.SecretKeySpec;
import javax.security.auth.login.AppConfigurationEntry;
import javax.security.auth.login.AppConfigurationEntry.LoginModuleControlFlag;
import org.apache.kafka.common.security.oauthbearer.BrokerJwtValidator;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerToken;
import org.jose4j.base64url.Base64Url;
import org.jose4j.jwk.EcJwkGenerator;
import org.jose4j.jwk.JsonWebKey;
import org.jose4j.jwk.OctJwkGenerator;
import org.jose4j.jwk.OkpJwkGenerator;
import org.jose4j.jwk.RsaJsonWebKey;
import org.jose4j.jwk.RsaJwkGenerator;
import org.jose4j.keys.EllipticCurves;
import org.jose4j.lang.JoseException;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Gives the same tokens and keys to Millrace and to the validator of Apache Kafka's brokers. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("system")
class BearerTokensAgainstKafkaTest {
    private final RsaJsonWebKey rsa = named("ab/cd+ef=", RsaJwkGenerator.generateJwk(2048));
    private final RsaJsonWebKey weak = named("weak", RsaJwkGenerator.generateJwk(1024));
    private final JsonWebKey secret = named("secret", OctJwkGenerator.generateJwk(512));
    private final JsonWebKey shortSecret = named("short", OctJwkGenerator.generateJwk(256));
    private final Map<String, JsonWebKey> curves = Map.of(
            "ES256", named("p256", EcJwkGenerator.generateJwk(EllipticCurves.P256)),
            "ES384", named("p384", EcJwkGenerator.generateJwk(EllipticCurves.P384)),
            "ES512", named("p521", EcJwkGenerator.generateJwk(EllipticCurves.P521)),
            "EdDSA", named("ed25519", OkpJwkGenerator.generateJwk("Ed25519")));
    private final JsonWebKey ed448 = named("ed448", OkpJwkGenerator.generateJwk("Ed448"));
    private final BrokerJwtValidator kafka = new BrokerJwtValidator();
    private BearerTokens millrace;

    BearerTokensAgainstKafkaTest() throws JoseException {}

    @BeforeAll
    void configure(@TempDir Path folder) throws Exception {
        shortSecret.setAlgorithm("HS512");
        List<JsonWebKey> keys = new ArrayList<>(List.of(rsa, weak, secret, shortSecret, ed448));
        keys.addAll(curves.values());
        String json = TokenIssuer.keySet(keys.toArray(JsonWebKey[]::new));
        String others = String.join(
                ",",
                "{\"kty\":\"RSA\",\"kid\":\"incomplete\"}",
                "{\"kty\":\"future\"}",
                rsaKey("\"kid\":\"encrypts\",\"use\":\"enc\""),
                rsaKey("\"kid\":\"wraps\",\"key_ops\":[\"wrapKey\"]"),
                rsaKey("\"kid\":\"printed\",\"x5t\":\"AAAA\""),
                rsaKey("\"kid\":\"twice\",\"alg\":\"RS384\""),
                rsaKey("\"kid\":\"twice\",\"alg\":\"RS512\""),
                rsaKey(
                        "\"kid\":\"odd\",\"alg\":\"RS512\",\"use\":\"sig\",\"key_ops\":[\"encrypt\",\"verify\"],\"exp\":\"never\""));
        Path file = Files.writeString(
                folder.resolve("keys.json"), json.replace("{\"keys\":[", "{\"keys\":[" + others + ','));
        Map<String, Object> settings = TokenIssuer.settings(file.toUri().toString());
        millrace = new BearerTokens(settings);
        System.setProperty(
                "org.apache.kafka.sasl.oauthbearer.allowed.urls", file.toUri().toString());
        kafka.configure(
                settings,
                "OAUTHBEARER",
                List.of(new AppConfigurationEntry("module", LoginModuleControlFlag.REQUIRED, Map.of())));
    }

    private String rsaKey(String fields) {
        Map<String, Object> key = rsa.toParams(JsonWebKey.OutputControlLevel.PUBLIC_ONLY);
        return "{\"kty\":\"RSA\",\"n\":\"" + key.get("n") + "\",\"e\":\"" + key.get("e") + "\"," + fields + '}';
    }

    private String withHeader(String fields) throws JoseException {
        return signed(rsa.getPrivateKey(), '{' + fields + '}', claims());
    }

    private String withClaims(String... changes) throws JoseException {
        return token(rsa, "RS256", claims(changes));
    }

    @TestFactory
    Stream<DynamicTest> acceptsWhatKafkaAcceptsAsTheSameUser() throws Exception {
        Map<String, String> tokens = new LinkedHashMap<>();
        for (String bits : List.of("256", "384", "512")) {
            tokens.put("RS" + bits, token(rsa, "RS" + bits, claims()));
            tokens.put("PS" + bits, token(rsa, "PS" + bits, claims()));
            tokens.put("HS" + bits, token(secret, "HS" + bits, claims()));
        }
        for (Map.Entry<String, JsonWebKey> curve : curves.entrySet()) {
            tokens.put(curve.getKey(), token(curve.getValue(), curve.getKey(), claims()));
        }
        tokens.put("Ed448", token(ed448, "EdDSA", claims()));
        for (String header : List.of(
                "\"kid\":\"ab\\/cd+ef=\",\"alg\":\"RS256\"",
                "\"kid\":\"ab/cd\\u002bef\\u003d\",\"\\u0061lg\":\"RS\\u003256\"",
                "\n  \"alg\" : \"RS256\",\r\n\t\"typ\" : \"at+jwt\",\"kid\" : \"ab/cd+ef=\"\n",
                "\"alg\":\"RS256\"",
                "\"alg\":\"RS256\",\"kid\":\"odd\"",
                "\"alg\":\"RS512\",\"kid\":\"twice\"",
                "\"alg\":\"RS256\",\"kid\":\"printed\",\"x5t\":\"AAAA\"",
                "\"alg\":\"RS256\",\"kid\":\"ab/cd+ef=\",\"x5t\":\"unknown\",\"nonce\":\"n\"",
                "\"jwk\":{\"alg\":\"HS256\"},\"alg\":\"RS256\",\"kid\":\"ab/cd+ef=\",\"note\":\"\\\"ü\\\"\"")) {
            tokens.put("header " + header, withHeader(header));
        }
        for (List<String> claim : List.of(
                List.of("aud", "[\"account\",\"streams\"]"),
                List.of("iss", "\"https:\\/\\/login.test\""),
                List.of("sub", "\"auth0|1@clients\""),
                List.of("sub", "\" Zoë \\u4e2d \""),
                List.of("exp", seconds(3600) + ".75"),
                List.of("exp", seconds(-60)),
                List.of("exp", "253402300799"),
                List.of("nbf", seconds(60)),
                List.of("iat", seconds(1800)),
                List.of("scope", "\"profile email\""),
                List.of("scope", "[]"),
                List.of("scope", "null"),
                List.of("scope", "{\"a\":1}"),
                List.of("realm_access", "{\"roles\":[{\"alg\":null}]}"))) {
            tokens.put("claim " + claim, withClaims(claim.get(0), claim.get(1)));
        }
        tokens.put("many groups", withClaims("groups", "[" + "\"group\",".repeat(20_000) + "\"last\"]"));
        tokens.put("padded signature", withClaims() + "==");
        tokens.put(
                "nested",
                signed(rsa.getPrivateKey(), "{\"alg\":\"RS256\",\"kid\":\"ab/cd+ef=\",\"cty\":\"JWT\"}", withClaims()));
        return tokens.entrySet().stream()
                .map(token -> dynamicTest(token.getKey(), () -> {
                    OAuthBearerToken expected = kafka.validate(token.getValue());
                    assertThat(millrace.verify(token.getValue()))
                            .isEqualTo(new BearerTokens.Identity(
                                    new TokenPrincipal(expected.principalName(), "", List.of()),
                                    expected.lifetimeMs()));
                }));
    }

    /** Keycloak issues an empty scope to a client without scopes. */
    @TestFactory
    Stream<DynamicTest> acceptsScopesThatKafkaRefuses() {
        return Stream.of("\"\"", "\" \"", "[\"\"]", "[\"a\",\"a\"]", "[1]")
                .map(scope -> dynamicTest(scope, () -> {
                    String token = withClaims("scope", scope);
                    assertThatThrownBy(() -> kafka.validate(token)).isInstanceOf(RuntimeException.class);
                    assertThat(millrace.verify(token).user()).isEqualTo("ann");
                }));
    }

    @TestFactory
    Stream<DynamicTest> refusesWhatKafkaRefusesAndNamesTheReasonWithoutTheToken() throws Exception {
        RsaJsonWebKey forged = named(rsa.getKeyId(), RsaJwkGenerator.generateJwk(2048));
        SecretKeySpec publicKey = new SecretKeySpec(rsa.getKey().getEncoded(), "HmacSHA256");
        String unsigned = Base64Url.encodeUtf8ByteRepresentation("{\"alg\":\"none\"}")
                + '.'
                + Base64Url.encodeUtf8ByteRepresentation(claims())
                + '.';
        String nested = "{\"alg\":\"RS256\",\"kid\":\"ab/cd+ef=\",\"cty\":\"JWT\"}";
        return Stream.of(
                refused("has expired", withClaims("exp", seconds(-3600))),
                refused("not valid yet", withClaims("nbf", seconds(1800))),
                refused("lacks the claim", withClaims("exp", "")),
                refused("lacks the claim", withClaims("iat", "")),
                refused("malformed", withClaims("exp", "\"tomorrow\"")),
                refused("audience 'mail'", withClaims("aud", "\"mail\"")),
                refused("audience (none)", withClaims("aud", "")),
                refused("issuer 'https://login.test/'", withClaims("iss", "\"https://login.test/\"")),
                refused("issuer (none)", withClaims("iss", "")),
                refused("no user name", withClaims("sub", "")),
                refused("no user name", withClaims("sub", "\" \"")),
                refused("malformed", withClaims("sub", "17")),
                refused("wrong signature", token(forged, "RS256", claims())),
                refused("wrong signature", signed(forged.getPrivateKey(), nested, withClaims())),
                refused("wrong signature", signed(rsa.getPrivateKey(), nested, token(forged, "RS256", claims()))),
                refused("wrong signature", signed(publicKey, "{\"alg\":\"HS256\"}", claims())),
                refused("No key", signed(publicKey, "{\"alg\":\"HS256\",\"kid\":\"ab/cd+ef=\"}", claims())),
                refused("key id 'next?line'", withHeader("\"alg\":\"RS256\",\"kid\":\"next\\nline\"")),
                refused("malformed", withHeader("\"alg\":\"RS256\",\"kid\":\"ab/cd+ef=\",\"crit\":[\"x\"],\"x\":1")),
                refused("too short", token(weak, "RS256", claims())),
                refused("No key", withHeader("\"alg\":\"RS256\",\"kid\":\"encrypts\"")),
                refused("No key", withHeader("\"alg\":\"RS256\",\"kid\":\"wraps\"")),
                refused("No key", withHeader("\"alg\":\"RS256\",\"kid\":\"twice\"")),
                refused("No key", withHeader("\"alg\":\"RS256\",\"kid\":\"printed\",\"x5t\":\"BBBB\"")),
                refused("too short", token(shortSecret, "HS512", claims())),
                refused(
                        "wrong signature",
                        withSignature(
                                token(Objects.requireNonNull(curves.get("ES256")), "ES256", claims()), new byte[64])),
                refused("wrong signature", withSignature(token(ed448, "EdDSA", claims()), new byte[3])),
                refused(
                        "wrong signature",
                        token(named("ed25519", OkpJwkGenerator.generateJwk("Ed25519")), "EdDSA", claims())),
                refused("wrong signature", withSignature(withClaims(), new byte[0])),
                refused("unsigned", signed(rsa.getPrivateKey(), nested, unsigned)),
                refused("contradict", withClaims("iat", seconds(7200))),
                refused("contradict", withClaims("nbf", seconds(60), "exp", seconds(30))),
                refused("malformed", withClaims("nbf", "\"now\"")),
                refused("malformed", withClaims("exp", "1e30")),
                refused("malformed", withClaims("aud", "[\"streams\",1]")),
                refused("malformed", withClaims("jti", "1")),
                refused("audience '[]'", withClaims("aud", "[]")),
                refused("not a signed JSON Web Token", token(rsa, "RS256", claims().replace("{", "{\"sub\":\"bob\","))),
                refused("not a signed JSON Web Token", token(rsa, "RS256", "null")),
                refused("not a signed JSON Web Token", withClaims() + ".AAAAAAAAAAAA"),
                refused("unsigned", unsigned),
                refused("unsigned", unsigned + "AAAAAAAAAAAA"),
                refused("not a signed JSON Web Token", "2YotnFZFEjr1zCsicMWpAA"));
    }

    private static String withSignature(String token, byte[] signature) {
        return token.substring(0, token.lastIndexOf('.') + 1) + Base64Url.encode(signature);
    }

    private DynamicTest refused(String reason, String token) {
        return dynamicTest(reason, () -> {
            assertThatThrownBy(() -> kafka.validate(token)).isInstanceOf(RuntimeException.class);
            assertThatThrownBy(() -> millrace.verify(token))
                    .isInstanceOf(InvalidTokenException.class)
                    .hasMessageContaining(reason)
                    .hasMessageNotContainingAny(token.split("\\."))
                    .hasNoCause();
        });
    }
}
