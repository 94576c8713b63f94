package io.millrace.security.sasl;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.metadata.StoredScramCredential;
import io.millrace.security.ClusterKey;
import java.nio.charset.StandardCharsets;
import java.util.Random;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.NameCallback;
import javax.security.auth.callback.PasswordCallback;
import javax.security.sasl.SaslClient;
import javax.security.sasl.SaslException;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.security.scram.internals.ScramFormatter;
import org.apache.kafka.common.security.scram.internals.ScramMessages.ClientFinalMessage;
import org.apache.kafka.common.security.scram.internals.ScramMessages.ClientFirstMessage;
import org.apache.kafka.common.security.scram.internals.ScramMessages.ServerFirstMessage;
import org.apache.kafka.common.security.scram.internals.ScramSaslClient;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;

class SaslExchangeTest {
    private static final byte[] SALT = "0123456789abcdefghijklmno".getBytes(StandardCharsets.UTF_8);

    private PMap<String, PMap<ScramMechanism, StoredScramCredential>> credentials = HashTreePMap.singleton(
            "ann",
            HashTreePMap.<ScramMechanism, StoredScramCredential>empty()
                    .plus(ScramMechanism.SCRAM_SHA_256, verifier(ScramMechanism.SCRAM_SHA_256))
                    .plus(ScramMechanism.SCRAM_SHA_512, verifier(ScramMechanism.SCRAM_SHA_512)));
    private final ClusterKey key = ClusterKey.random();
    private final UserCredentials users = new UserCredentials(() -> credentials, key);
    private final SaslServers servers = new SaslServers(users, ConfiguredUsers.NONE, null, null);

    private static StoredScramCredential verifier(ScramMechanism mechanism) {
        try {
            byte[] salted = Passwords.formatter(mechanism).saltedPassword("geheim, ä=", SALT, 4096);
            return Passwords.verifier(mechanism, 4096, SALT, salted);
        } catch (java.security.GeneralSecurityException e) {
            throw new AssertionError(e);
        }
    }

    private static SaslClient client(ScramMechanism mechanism, String user, String password) throws Exception {
        return new ScramSaslClient(
                org.apache.kafka.common.security.scram.internals.ScramMechanism.forMechanismName(
                        mechanism.mechanismName()),
                callbacks -> handle(callbacks, user, password));
    }

    private static void handle(Callback[] callbacks, String user, String password) {
        for (Callback callback : callbacks) {
            if (callback instanceof NameCallback name) {
                name.setName(user);
            } else if (callback instanceof PasswordCallback passwordCallback) {
                passwordCallback.setPassword(password.toCharArray());
            }
        }
    }

    private void logIn(SaslExchange exchange, SaslClient client) throws SaslException {
        byte[] first = exchange.evaluate(client.evaluateChallenge(new byte[0]));
        byte[] last = exchange.evaluate(client.evaluateChallenge(first));
        client.evaluateChallenge(last);
        assertThat(client.isComplete()).isTrue();
    }

    @ParameterizedTest
    @EnumSource(names = {"SCRAM_SHA_256", "SCRAM_SHA_512"})
    void authenticatesUserWithCorrectPassword(ScramMechanism mechanism) throws Exception {
        SaslExchange exchange = new SaslExchange(mechanism.mechanismName(), servers);
        logIn(exchange, client(mechanism, "ann", "geheim, ä="));
        assertThat(exchange.isComplete()).isTrue();
        assertThat(exchange.user()).isEqualTo("ann");
    }

    @Test
    void unknownUserAndWrongPasswordGetSameResponses() throws Exception {
        ScramMechanism mechanism = ScramMechanism.SCRAM_SHA_256;
        for (String user : new String[] {"ann", "bob"}) {
            SaslExchange exchange = new SaslExchange(mechanism.mechanismName(), servers);
            SaslClient client = client(mechanism, user, "wrong");
            byte[] first = exchange.evaluate(client.evaluateChallenge(new byte[0]));
            assertThat(new String(first, StandardCharsets.UTF_8)).matches("r=.+,s=[A-Za-z0-9+/=]{32,36},i=4096");
            byte[] proof = client.evaluateChallenge(first);
            assertThatThrownBy(() -> exchange.evaluate(proof))
                    .isInstanceOf(SaslAuthenticationException.class)
                    .hasMessage(
                            "Authentication failed: unknown user or wrong password, or an invalid SCRAM-SHA-256 token")
                    .hasNoCause();
            assertThat(exchange.isComplete()).isFalse();
        }
    }

    @Test
    void unknownUserHasConstantSaltOfItsOwn() {
        StoredScramCredential bob = users.verifier("bob", ScramMechanism.SCRAM_SHA_256);
        assertThat(users.verifier("bob", ScramMechanism.SCRAM_SHA_256)).isEqualTo(bob);
        assertThat(users.verifier("bert", ScramMechanism.SCRAM_SHA_256).salt()).isNotEqualTo(bob.salt());
        credentials = HashTreePMap.empty();
        assertThat(users.verifier("bob", ScramMechanism.SCRAM_SHA_256).salt()).hasSizeBetween(20, 26);
    }

    /** Otherwise salts of known names would allow an attacker to guess real passwords offline. */
    @Test
    void saltOfUnknownUserDependsOnlyOnClusterKey() {
        for (ScramMechanism mechanism :
                new ScramMechanism[] {ScramMechanism.SCRAM_SHA_256, ScramMechanism.SCRAM_SHA_512}) {
            StoredScramCredential bob = users.verifier("bob", mechanism);
            assertThat(new UserCredentials(HashTreePMap::empty, key).verifier("bob", mechanism))
                    .isEqualTo(bob);
            assertThat(new UserCredentials(() -> credentials, ClusterKey.random()).verifier("bob", mechanism))
                    .isNotEqualTo(bob);
        }
    }

    @Test
    void rejectsUserThatIsDeletedDuringLogin() throws Exception {
        SaslExchange exchange = new SaslExchange("SCRAM-SHA-512", servers);
        SaslClient client = client(ScramMechanism.SCRAM_SHA_512, "ann", "geheim, ä=");
        byte[] first = exchange.evaluate(client.evaluateChallenge(new byte[0]));
        byte[] proof = client.evaluateChallenge(first);
        credentials = HashTreePMap.empty();
        assertThatThrownBy(() -> exchange.evaluate(proof)).isInstanceOf(SaslAuthenticationException.class);
    }

    private static byte[] plain(String... words) {
        return String.join("\0", words).getBytes(StandardCharsets.UTF_8);
    }

    /** librdkafka before 2.6.1 repeats its part of the nonce. */
    @Test
    void acceptsRepeatedClientNonceButRequiresServerNonce() throws Exception {
        ScramFormatter formatter = Passwords.formatter(ScramMechanism.SCRAM_SHA_256);
        for (String prefix : new String[] {"abc", "ab", "abcabc"}) {
            SaslExchange exchange = new SaslExchange("SCRAM-SHA-256", servers);
            ClientFirstMessage first = new ClientFirstMessage("n,,n=ann,r=abc".getBytes(StandardCharsets.UTF_8));
            ServerFirstMessage question = new ServerFirstMessage(exchange.evaluate(first.toBytes()));
            ClientFinalMessage answer =
                    new ClientFinalMessage("n,,".getBytes(StandardCharsets.UTF_8), prefix + question.nonce());
            byte[] salted = formatter.saltedPassword("geheim, ä=", question.salt(), question.iterations());
            answer.proof(formatter.clientProof(salted, first, question, answer));
            if (prefix.equals("abc")) {
                exchange.evaluate(answer.toBytes());
                assertThat(exchange.user()).isEqualTo("ann");
            } else {
                assertThatThrownBy(() -> exchange.evaluate(answer.toBytes()))
                        .isInstanceOf(SaslAuthenticationException.class);
            }
        }
    }

    @Test
    void plainAuthenticatesSameUsers() {
        SaslExchange right = new SaslExchange(SaslExchange.PLAIN, servers);
        assertThat(right.evaluate(plain("", "ann", "geheim, ä="))).isEmpty();
        assertThat(right.user()).isEqualTo("ann");
        for (byte[] token : new byte[][] {
            plain("", "ann", "geheim"),
            plain("", "bob", "geheim, ä="),
            plain("bob", "ann", "geheim, ä="),
            plain("", "", ""),
            plain("ann"),
            plain("", "ann", "geheim, ä=", "more"),
            new byte[0]
        }) {
            SaslExchange wrong = new SaslExchange(SaslExchange.PLAIN, servers);
            assertThatThrownBy(() -> wrong.evaluate(token))
                    .isInstanceOf(SaslAuthenticationException.class)
                    .hasMessageNotContainingAny("geheim", "ann")
                    .hasNoCause();
            assertThat(wrong.isComplete()).isFalse();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"SCRAM-SHA-256", "SCRAM-SHA-512", "PLAIN"})
    void rejectsRandomTokens(String mechanism) {
        long seed = Long.getLong("seed", 1);
        Random random = new Random(seed);
        String[] parts = {"n,,", "n=ann", ",", "r=", "=2C", "=", "c=biws", "p=", "tokenauth=true", "y,a=ann,", "\0", "é"
        };
        for (int i = 0; i < 300; i++) {
            StringBuilder token = new StringBuilder();
            for (int part = random.nextInt(8); part >= 0; part--) {
                token.append(parts[random.nextInt(parts.length)].repeat(random.nextInt(20) == 0 ? 4000 : 1));
            }
            SaslExchange exchange = new SaslExchange(mechanism, servers);
            try {
                exchange.evaluate(token.toString().getBytes(StandardCharsets.UTF_8));
            } catch (SaslAuthenticationException failure) {
                assertThat(failure).as("-Dseed=%d", seed).hasNoCause();
            }
            assertThat(exchange.isComplete()).as("-Dseed=%d", seed).isFalse();
        }
    }

    @Test
    void rejectsTokenOfOtherMechanism() {
        SaslExchange exchange = new SaslExchange("SCRAM-SHA-256", servers);
        assertThatThrownBy(() -> exchange.evaluate(plain("", "ann", "geheim, ä=")))
                .isInstanceOf(SaslAuthenticationException.class);
    }
}
