package io.millrace.security.sasl;

import io.millrace.metadata.StoredScramCredential;
import io.millrace.metadata.access.DelegationTokenImage;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import javax.security.sasl.SaslException;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.common.security.scram.internals.ScramFormatter;
import org.apache.kafka.common.security.scram.internals.ScramMessages.ClientFinalMessage;
import org.apache.kafka.common.security.scram.internals.ScramMessages.ClientFirstMessage;
import org.apache.kafka.common.security.scram.internals.ScramMessages.ServerFinalMessage;
import org.apache.kafka.common.security.scram.internals.ScramMessages.ServerFirstMessage;
import org.jspecify.annotations.Nullable;

/**
 * Server side of SCRAM (RFC 5802), without channel binding, which Kafka's clients do not use.
 *
 * <p>Accepts a mistake of librdkafka before 2.6.1, the version in many Linux distributions: it repeats the client's
 * part of the nonce in front of the whole nonce. Apache Kafka 4 rejects that. It is harmless, since the server's part
 * must be complete, and the proof covers what was sent.
 *
 * <p>Clients can also log in with a delegation token: its id is the user name, and its secret the password.
 */
final class ScramServer implements SaslMechanismServer {
    private final ScramMechanism mechanism;
    private final UserCredentials users;
    private final @Nullable DelegationTokens tokens;
    private final ScramFormatter formatter;
    private @Nullable Challenge challenge;
    private @Nullable String user;
    /** The token that the client logs in with, if it uses one. */
    private @Nullable DelegationTokenImage token;

    private record Challenge(
            ClientFirstMessage client, ServerFirstMessage server, String user, StoredScramCredential verifier) {}

    /** @param tokens null if delegation tokens are disabled */
    ScramServer(ScramMechanism mechanism, UserCredentials users, @Nullable DelegationTokens tokens) {
        this.mechanism = mechanism;
        this.users = users;
        this.tokens = tokens;
        this.formatter = Passwords.formatter(mechanism);
    }

    @Override
    public @Nullable String user() {
        return user;
    }

    @Override
    public boolean isUserKnown() {
        if (token != null && tokens != null) {
            return tokens.contains(token);
        }
        return user != null && users.contains(user);
    }

    @Override
    public boolean usesDelegationToken() {
        return token != null;
    }

    @Override
    public long expiryMs() {
        return token == null ? Long.MAX_VALUE : token.expiryMs();
    }

    @Override
    public byte[] evaluate(byte[] token) throws SaslException, GeneralSecurityException {
        return challenge == null
                ? challenge(new ClientFirstMessage(token))
                : verify(challenge, new ClientFinalMessage(token));
    }

    private byte[] challenge(ClientFirstMessage client) throws SaslException {
        String name = ScramFormatter.username(client.saslName());
        if (!client.authorizationId().isEmpty() && !client.authorizationId().equals(name)) {
            throw new SaslException("One user cannot act for another");
        }
        StoredScramCredential verifier = verifier(name, client.extensions().tokenAuthenticated());
        ServerFirstMessage server = new ServerFirstMessage(
                client.nonce(), formatter.secureRandomString(), verifier.salt(), verifier.iterations());
        challenge = new Challenge(
                client, server, token == null ? name : token.owner().getName(), verifier);
        return server.toBytes();
    }

    /** @param withToken whether the client gives the id of a delegation token instead of a user name */
    private StoredScramCredential verifier(String name, boolean withToken) throws SaslException {
        if (!withToken) {
            return users.verifier(name, mechanism);
        }
        if (tokens == null) {
            throw new SaslException("Delegation tokens are disabled");
        }
        token = tokens.valid(name);
        return tokens.verifier(token, mechanism);
    }

    private byte[] verify(Challenge sent, ClientFinalMessage response) throws SaslException, GeneralSecurityException {
        String nonce = sent.server.nonce();
        if (!response.nonce().equals(nonce) && !response.nonce().equals(sent.client.nonce() + nonce)) {
            throw new SaslException("The nonce differs from the server's");
        }
        byte[] storedKey = sent.verifier.storedKey();
        byte[] signature = formatter.clientSignature(storedKey, sent.client, sent.server, response);
        if (!MessageDigest.isEqual(formatter.storedKey(signature, response.proof()), storedKey)) {
            throw new SaslException("Unknown user or wrong password");
        }
        user = sent.user;
        return new ServerFinalMessage(
                        null, formatter.serverSignature(sent.verifier.serverKey(), sent.client, sent.server, response))
                .toBytes();
    }
}
