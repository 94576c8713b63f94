package io.millrace.http;

import com.sun.net.httpserver.HttpsExchange;
import io.millrace.metadata.ClusterImage;
import io.millrace.security.tls.ListenerTls;
import java.io.IOException;
import java.net.InetAddress;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.jspecify.annotations.Nullable;

/**
 * Finds the user of a request: by session if the listener has passwords, otherwise by client certificate. Pages send the session
 * as a bearer token, because a cookie would also reach servers on other ports of the host. Safe for any thread.
 */
public final class HttpLogins {
    private static final long SESSION_MS_MAX = TimeUnit.HOURS.toMillis(12);
    private static final int SESSIONS_PER_USER_MAX = 20;
    private static final int TOKEN_BYTES = 32;
    private static final String BEARER = "Bearer ";

    private final HttpSecurity security;
    private final Supplier<ClusterImage> image;
    private final SecureRandom random = new SecureRandom();
    /** By token, oldest first. Guarded by this object. */
    private final Map<String, Session> sessions = new LinkedHashMap<>();

    /** @param credentials those of the user at the login. The session ends when they change */
    private record Session(String user, @Nullable Object credentials, long endNanos) {}

    public HttpLogins(HttpSecurity security, Supplier<ClusterImage> image) {
        this.security = security;
        this.image = image;
    }

    /**
     * Starts a session and returns its token. Only for listeners with passwords.
     *
     * @throws AuthenticationException if the user or the password is wrong
     */
    public String logIn(InetAddress client, String user, String password) throws IOException {
        Object credentials = image.get().users().get(user);
        try {
            Objects.requireNonNull(security.passwords(), "the listener has no passwords")
                    .check(client, user, password);
        } catch (IOException e) {
            if (e.getCause() instanceof AuthenticationException) {
                throw new AuthenticationException("Authentication failed: unknown user or wrong password", e);
            }
            throw e;
        }
        long lifetimeMs =
                security.sessionMsMax() == 0 ? SESSION_MS_MAX : Math.min(SESSION_MS_MAX, security.sessionMsMax());
        return add(new Session(user, credentials, System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(lifetimeMs)));
    }

    private synchronized String add(Session session) {
        sessions.values().removeIf(this::hasEnded);
        List<Session> own = sessions.values().stream()
                .filter(other -> other.user().equals(session.user()))
                .toList();
        if (own.size() >= SESSIONS_PER_USER_MAX) {
            sessions.values().remove(own.getFirst());
        }
        byte[] secret = new byte[TOKEN_BYTES];
        random.nextBytes(secret);
        String token = HexFormat.of().formatHex(secret);
        sessions.put(token, session);
        return token;
    }

    public synchronized void logOut(HttpCall call) {
        sessions.remove(token(call));
    }

    /** @throws AuthenticationException if the user has to log in */
    public synchronized KafkaPrincipal principal(HttpCall call) throws IOException {
        if (security.passwords() == null) {
            ListenerTls tls = security.tls();
            return tls == null
                    ? KafkaPrincipal.ANONYMOUS
                    : tls.principal(((HttpsExchange) call.exchange()).getSSLSession());
        }
        Session session = sessions.get(token(call));
        if (session == null || hasEnded(session)) {
            throw new AuthenticationException("Please log in");
        }
        return new KafkaPrincipal(KafkaPrincipal.USER_TYPE, session.user());
    }

    private boolean hasEnded(Session session) {
        return System.nanoTime() - session.endNanos() > 0
                || !Objects.equals(session.credentials(), image.get().users().get(session.user()));
    }

    private static String token(HttpCall call) {
        String header = call.exchange().getRequestHeaders().getFirst("Authorization");
        return header != null && header.startsWith(BEARER) ? header.substring(BEARER.length()) : "";
    }
}
