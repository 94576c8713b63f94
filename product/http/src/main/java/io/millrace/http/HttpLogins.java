package io.millrace.http;

import com.google.common.base.Throwables;
import io.millrace.metadata.ClusterImage;
import io.millrace.security.tls.ListenerTls;
import java.io.IOException;
import java.net.InetAddress;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/**
 * Finds the user of a request: by session, password or token if the listener has SASL, otherwise by client certificate. Pages send the session
 * as a bearer token, because a cookie would also reach servers on other ports of the host. Safe for any thread.
 */
public final class HttpLogins {
    private static final long SESSION_MS_MAX = TimeUnit.HOURS.toMillis(12);
    private static final int SESSIONS_PER_USER_MAX = 20;
    private static final int TOKEN_BYTES = 32;
    private static final Pattern SESSION_TOKEN = Pattern.compile("\\p{XDigit}{" + 2 * TOKEN_BYTES + '}');
    private static final long CHECKED_PASSWORD_MS_MAX = TimeUnit.MINUTES.toMillis(10);

    /** Short, because the identity provider can withdraw a key. */
    private static final long CHECKED_TOKEN_MS_MAX = 5_000;

    /** Leaves room for the other headers of a browser. */
    private static final int PAGE_TOKEN_CHARS_MAX = HttpLimits.HEADER_BYTES - (4 << 10);

    private final HttpSecurity security;
    private final Supplier<ClusterImage> image;
    private final SecureRandom random = new SecureRandom();
    private final CheckedPasswords<Session> passwords = new CheckedPasswords<>(random);
    private final CheckedPasswords<Session> tokens = new CheckedPasswords<>(random);
    /** By token, oldest first. Guarded by this object. */
    private final Map<String, Session> sessions = new LinkedHashMap<>();

    /** @param credentials those of the user at the login. The session ends when they change */
    private record Session(KafkaPrincipal user, @Nullable Object credentials, long endNanos) {}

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
        return add(checkPassword(client, user, password, SESSION_MS_MAX));
    }

    private Session checkPassword(InetAddress client, String user, String password, long lifetimeMsMax)
            throws IOException {
        Object credentials = image.get().users().get(user);
        try {
            check().checkPassword(client, user, password);
        } catch (IOException e) {
            throw unlessRefused(e, "unknown user or wrong password");
        }
        long lifetimeMs =
                security.sessionMsMax() == 0 ? lifetimeMsMax : Math.min(lifetimeMsMax, security.sessionMsMax());
        return new Session(
                new KafkaPrincipal(KafkaPrincipal.USER_TYPE, user),
                credentials,
                System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(lifetimeMs));
    }

    private HttpSecurity.LoginCheck check() {
        return Objects.requireNonNull(security.logins(), "the listener has no logins");
    }

    /** Returns a failure that says nothing about the login. */
    private static IOException unlessRefused(IOException failure, String reason) {
        if (failure.getCause() instanceof AuthenticationException) {
            throw new AuthenticationException("Authentication failed: " + reason, failure);
        }
        return failure;
    }

    /** Whether users log in with a password or a token. */
    public boolean areRequired() {
        return security.logins() != null;
    }

    public boolean acceptPasswords() {
        return areRequired() && check().acceptsPasswords();
    }

    private synchronized String add(Session session) {
        sessions.values().removeIf(this::hasEnded);
        List<Session> own = sessions.values().stream()
                .filter(other -> other.user().getName().equals(session.user().getName()))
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
    private KafkaPrincipal principal(HttpCall call) throws IOException {
        if (!areRequired()) {
            ListenerTls tls = security.tls();
            return tls == null ? KafkaPrincipal.ANONYMOUS : tls.principal(call.tlsSession());
        }
        Session session;
        synchronized (this) {
            session = sessions.get(token(call));
        }
        if (session == null || hasEnded(session)) {
            throw new AuthenticationException("Please log in");
        }
        return session.user();
    }

    /** As {@link #principalOfProgram}, without Basic: a browser adds such a password by itself, also after a logout. */
    public CompletableFuture<KafkaPrincipal> principalOfPage(HttpCall call, InetAddress client) {
        return areRequired() && (token(call).isEmpty() || !check().acceptsTokens())
                ? call.blocking(() -> principal(call))
                : principalOfProgram(call, client);
    }

    /**
     * Checks a token that the identity provider has just issued to the console. Its owner may know what is wrong with it.
     *
     * @throws AuthenticationException with the reason
     */
    public void checkIssuedToken(InetAddress client, String token) throws IOException {
        if (token.length() > PAGE_TOKEN_CHARS_MAX) {
            throw new AuthenticationException("The token has " + token.length() + " bytes, and the limit is "
                    + PAGE_TOKEN_CHARS_MAX + ". Let the identity provider send fewer groups");
        }
        try {
            check().checkToken(client, token);
        } catch (IOException e) {
            throw unlessRefused(e, String.valueOf(Throwables.getRootCause(e).getMessage()));
        }
    }

    /**
     * As {@link #principal}, for programs: they can also send a password or an OAuth token with each request. Does not block, and
     * completes at once if the login is known. Fails with an {@link AuthenticationException} if it is missing or wrong.
     */
    public CompletableFuture<KafkaPrincipal> principalOfProgram(HttpCall call, InetAddress client) {
        try {
            String token = token(call);
            if (!areRequired() || SESSION_TOKEN.matcher(token).matches()) {
                return CompletableFuture.completedFuture(principal(call));
            }
            if (!token.isEmpty()) {
                return remembered(
                        call,
                        tokens,
                        client,
                        Integer.toString(token.hashCode()),
                        token,
                        () -> checkToken(client, token, CHECKED_TOKEN_MS_MAX));
            }
            String[] login = basicLogin(authorization(call, "Basic "));
            return remembered(
                    call,
                    passwords,
                    client,
                    login[0],
                    login[1],
                    () -> checkPassword(client, login[0], login[1], CHECKED_PASSWORD_MS_MAX));
        } catch (IOException | AuthenticationException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** The values of WWW-Authenticate for a program whose login has failed: the schemes that the listener accepts (RFC 6750, RFC 7617). */
    public List<String> challenges(HttpCall call, String realm) {
        String basic = "Basic realm=\"" + realm + "\", charset=\"UTF-8\"";
        String bearer = "Bearer realm=\"" + realm + '"';
        if (!areRequired() || !check().acceptsTokens()) {
            return List.of(basic);
        }
        if (!token(call).isEmpty()) {
            return List.of(bearer + ", error=\"invalid_token\"");
        }
        return check().acceptsPasswords() ? List.of(basic, bearer) : List.of(bearer);
    }

    private CompletableFuture<KafkaPrincipal> remembered(
            HttpCall call,
            CheckedPasswords<Session> cache,
            InetAddress client,
            String name,
            String secret,
            Callable<Session> check) {
        return cache.find(client, name, secret)
                .filter(session -> !hasEnded(session))
                .map(CompletableFuture::completedFuture)
                .orElseGet(() -> call.blocking(() -> {
                    try {
                        Session session = check.call();
                        cache.put(client, name, secret, session);
                        return session;
                    } catch (IOException e) {
                        throw new IOException("The login cannot be checked now: " + e.getMessage(), e);
                    }
                }))
                .thenApply(Session::user);
    }

    /** Turns a token into a session, which has the token's groups and does not outlast it. */
    private Session checkToken(InetAddress client, String token, long lifetimeMsMax) throws IOException {
        try {
            HttpSecurity.TokenUser user = check().checkToken(client, token);
            long lifetimeMs = Math.min(lifetimeMsMax, user.expiryMs() - System.currentTimeMillis());
            return new Session(
                    user.principal(),
                    image.get().users().get(user.principal().getName()),
                    System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(lifetimeMs));
        } catch (IOException e) {
            throw unlessRefused(e, "invalid token. The audit log has the reason");
        }
    }

    private static String[] basicLogin(String encoded) {
        if (encoded.isEmpty()) {
            throw new AuthenticationException(
                    "This request needs a login: a user and password (Basic) or a token (Bearer)");
        }
        String[] login;
        try {
            login = Utils.utf8(Base64.getDecoder().decode(encoded)).split(":", 2);
        } catch (IllegalArgumentException notBase64) {
            login = new String[0];
        }
        if (login.length < 2) {
            throw new AuthenticationException("Authentication failed: Basic needs USER:PASSWORD in Base64");
        }
        return login;
    }

    private boolean hasEnded(Session session) {
        return System.nanoTime() - session.endNanos() > 0
                || !Objects.equals(
                        session.credentials(),
                        image.get().users().get(session.user().getName()));
    }

    private static String token(HttpCall call) {
        return authorization(call, "Bearer ");
    }

    private static String authorization(HttpCall call, String scheme) {
        String header = call.header("Authorization");
        return header != null && header.regionMatches(true, 0, scheme, 0, scheme.length())
                ? header.substring(scheme.length()).trim()
                : "";
    }
}
