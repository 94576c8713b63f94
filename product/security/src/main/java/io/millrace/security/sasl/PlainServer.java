package io.millrace.security.sasl;

import java.nio.charset.StandardCharsets;
import javax.security.sasl.SaslException;
import org.jspecify.annotations.Nullable;

/**
 * Server side of PLAIN (RFC 4616). The only token has an authorization id, the user name and the password. No user can
 * act for another, so the authorization id must be empty or the user name. Users of the configuration take precedence
 * over those of the cluster.
 */
final class PlainServer implements SaslMechanismServer {
    private static final String SEPARATOR = "\0";
    private static final int PARTS = 3;

    private final UserCredentials users;
    private final ConfiguredUsers configured;
    private @Nullable String user;

    PlainServer(UserCredentials users, ConfiguredUsers configured) {
        this.users = users;
        this.configured = configured;
    }

    @Override
    public byte[] evaluate(byte[] token) throws SaslException {
        String[] parts = new String(token, StandardCharsets.UTF_8).split(SEPARATOR, -1);
        if (parts.length != PARTS || !(parts[0].isEmpty() || parts[0].equals(parts[1]))) {
            throw new SaslException("Malformed token, or an authorization id of another user");
        }
        if (!isPassword(parts[1], parts[2])) {
            throw new SaslException("Unknown user or wrong password");
        }
        user = parts[1];
        return new byte[0];
    }

    /** Takes the same time for all names, so that nobody learns which users are configured. */
    private boolean isPassword(String name, String password) {
        boolean ofCluster = users.isPassword(name, password);
        return configured.contains(name) ? configured.isPassword(name, password) : ofCluster;
    }

    @Override
    public @Nullable String user() {
        return user;
    }

    @Override
    public boolean isUserKnown() {
        return user != null && (configured.contains(user) || users.contains(user));
    }
}
