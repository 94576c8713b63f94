package io.millrace.compat.token;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.security.interfaces.RSAPublicKey;
import java.time.Instant;
import java.util.Base64;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/** Issues JSON Web Tokens, and serves its public key on a free port of the loopback address. */
public final class IdentityProvider implements AutoCloseable {
    public static final String AUDIENCE = "streams";
    public static final String ISSUER = "https://login.test";

    private final KeyPair key = newKey();
    private final HttpServer server;

    public IdentityProvider() {
        try {
            server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        server.createContext("/keys", exchange -> {
            byte[] keys = publicKeys().getBytes(UTF_8);
            exchange.getResponseHeaders().add("Content-Type", "application/json");
            exchange.sendResponseHeaders(200, keys.length);
            exchange.getResponseBody().write(keys);
            exchange.close();
        });
        server.start();
    }

    static KeyPair newKey() {
        try {
            var generator = KeyPairGenerator.getInstance("RSA");
            generator.initialize(2048);
            return generator.generateKeyPair();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    public String keysUrl() {
        return "http://127.0.0.1:" + server.getAddress().getPort() + "/keys";
    }

    private String publicKeys() {
        var publicKey = (RSAPublicKey) key.getPublic();
        return "{\"keys\":[{\"kty\":\"RSA\",\"use\":\"sig\",\"kid\":\"first\",\"n\":\"%s\",\"e\":\"%s\"}]}"
                .formatted(
                        base64(publicKey.getModulus().toByteArray()),
                        base64(publicKey.getPublicExponent().toByteArray()));
    }

    /** A token that a broker accepts for five minutes. */
    public String token(String user) {
        return token(user, AUDIENCE, ISSUER, Instant.now().plusSeconds(300));
    }

    String token(String user, String audience, String issuer, Instant expiry) {
        return signed(claims(user, audience, issuer, expiry));
    }

    String signed(String claims) {
        return signed(claims, key);
    }

    static String claims(String user, String audience, String issuer, Instant expiry) {
        return "{\"sub\":\"id-of-%s\",\"name\":\"%s\",\"aud\":\"%s\",\"iss\":\"%s\",\"iat\":%d,\"exp\":%d}"
                .formatted(user, user, audience, issuer, expiry.getEpochSecond() - 300, expiry.getEpochSecond());
    }

    static String signed(String claims, KeyPair key) {
        try {
            String content = content("RS256", claims);
            var signature = Signature.getInstance("SHA256withRSA");
            signature.initSign(key.getPrivate());
            signature.update(content.getBytes(UTF_8));
            return content + '.' + base64(signature.sign());
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    static String unsigned(String claims) {
        return content("none", claims) + '.';
    }

    /** Signed with the public key as if it were a secret. */
    String signedWithPublicKey(String claims) {
        try {
            String content = content("HS256", claims);
            var mac = Mac.getInstance("HmacSHA256");
            mac.init(new SecretKeySpec(key.getPublic().getEncoded(), "HmacSHA256"));
            return content + '.' + base64(mac.doFinal(content.getBytes(UTF_8)));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    private static String content(String algorithm, String claims) {
        String header = "{\"alg\":\"" + algorithm + "\",\"kid\":\"first\"}";
        return base64(header.getBytes(UTF_8)) + '.' + base64(claims.getBytes(UTF_8));
    }

    private static String base64(byte[] bytes) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
