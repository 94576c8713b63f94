package io.millrace.network;

import io.millrace.broker.api.ConnectionClosedException;
import io.millrace.broker.api.RequestDispatcher;
import io.millrace.broker.audit.AuditLog;
import io.millrace.network.frame.SaslTokenDecoder;
import io.millrace.network.limit.PerNetworkLimit;
import io.millrace.network.limit.RateLimitedLogger;
import io.millrace.network.limit.UnauthenticatedConnections;
import io.millrace.network.stats.CloseReason;
import io.millrace.protocol.ErrorMapping;
import io.millrace.security.admission.Requester;
import io.millrace.security.sasl.BearerTokens;
import io.millrace.security.sasl.ConfiguredUsers;
import io.millrace.security.sasl.SaslExchange;
import io.millrace.security.sasl.SaslServers;
import io.netty.channel.Channel;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.net.InetAddress;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * What the connections of one SASL listener share. Until a client has authenticated it may send only the requests that
 * authentication needs, in small frames and for a few seconds. One thread checks all passwords, so that guessing does
 * not slow down authenticated clients.
 */
public final class SaslListener implements AutoCloseable {
    static final RateLimitedLogger REFUSALS = new RateLimitedLogger(LoggerFactory.getLogger(SaslListener.class));

    /** From the start of the connection to the end of authentication. */
    private static final long AUTHENTICATION_MS_MAX = 15_000;
    /**
     * Delay of every failure response ({@code connection.failed.authentication.delay.ms}), which also hides what was
     * wrong.
     */
    static final long FAILURE_DELAY_MS = 100;
    /** Largest request before authentication. A user and a password take some hundred bytes. */
    static final int REQUEST_BYTES_MAX = 16 << 10;
    /** Largest request after a client has chosen OAUTHBEARER. A token can list hundreds of groups. */
    static final int BEARER_BYTES_MAX = 48 << 10;
    /** The same for a few logins at a time, and for known users. It is Kafka's limit for all logins. */
    static final int LARGE_BEARER_BYTES_MAX = 512 << 10;

    private static final int LARGE_LOGINS_MAX = 8;

    /** Tokens that wait for the checking thread. A quarter of them may come from one network. */
    private static final int QUEUED_TOKENS_MAX = 1024;

    /**
     * Limits the connections that have not authenticated. Checking their passwords takes some milliseconds each, hence
     * about {@link UnauthenticatedConnections#AGE_NANOS_MIN} for all of them: normal clients finish before they can be
     * replaced.
     */
    static final int UNAUTHENTICATED_MAX = 256;

    private static final Set<ApiKeys> AUTHENTICATION_APIS =
            Set.of(ApiKeys.API_VERSIONS, ApiKeys.SASL_HANDSHAKE, ApiKeys.SASL_AUTHENTICATE);

    private final List<String> mechanisms;
    private final long sessionMsMax;
    private final long authenticationMsMax;
    private final SaslServers servers;
    private final PerNetworkLimit queuedTokens = new PerNetworkLimit(QUEUED_TOKENS_MAX, QUEUED_TOKENS_MAX / 4);
    private final PerNetworkLimit largeLogins = new PerNetworkLimit(LARGE_LOGINS_MAX, LARGE_LOGINS_MAX / 2);
    private final UnauthenticatedConnections unauthenticated =
            new UnauthenticatedConnections(UNAUTHENTICATED_MAX, System::nanoTime);
    private final ThreadPoolExecutor checks = new ThreadPoolExecutor(
            1,
            1,
            AUTHENTICATION_MS_MAX,
            TimeUnit.MILLISECONDS,
            new LinkedBlockingQueue<>(),
            new DefaultThreadFactory("login", true));
    private @Nullable Restricted restricted;

    /** @param authentication serves the authentication requests of {@code all} */
    private record Restricted(RequestService all, RequestService authentication) {}

    /**
     * @param mechanisms {@code sasl.enabled.mechanisms}
     * @param sessionMsMax {@code connections.max.reauth.ms}; 0 for sessions without end
     */
    public SaslListener(List<String> mechanisms, long sessionMsMax, SaslServers servers) {
        this(mechanisms, sessionMsMax, servers, AUTHENTICATION_MS_MAX);
    }

    SaslListener(List<String> mechanisms, long sessionMsMax, SaslServers servers, long authenticationMsMax) {
        this.mechanisms = List.copyOf(mechanisms);
        this.sessionMsMax = sessionMsMax;
        this.authenticationMsMax = authenticationMsMax;
        this.servers = servers;
        checks.allowCoreThreadTimeOut(true);
    }

    List<String> mechanisms() {
        return mechanisms;
    }

    public long sessionMsMax() {
        return sessionMsMax;
    }

    long authenticationMsMax() {
        return authenticationMsMax;
    }

    SaslServers servers() {
        return servers;
    }

    public boolean acceptsPasswords() {
        return !mechanisms.equals(List.of(SaslExchange.OAUTHBEARER));
    }

    public boolean acceptsTokens() {
        return mechanisms.contains(SaslExchange.OAUTHBEARER);
    }

    /** Checks a password that did not come over a Kafka connection, with the same users and limits. Fails if it is wrong. */
    public CompletableFuture<SaslExchange> logIn(InetAddress client, String user, String password) {
        ConfiguredUsers configured =
                mechanisms.contains(SaslExchange.PLAIN) ? servers.configured() : ConfiguredUsers.NONE;
        if (!acceptsPasswords()) {
            return refuse(client, new SaslAuthenticationException("The listener accepts no passwords"));
        }
        SaslExchange exchange =
                new SaslExchange(SaslExchange.PLAIN, new SaslServers(servers.users(), configured, null, null));
        return logIn(client, exchange, "\0" + user + "\0" + password);
    }

    /** As {@link #logIn}, with an OAuth token. */
    public CompletableFuture<SaslExchange> logInWithToken(InetAddress client, String token) {
        return acceptsTokens()
                ? logIn(
                        client,
                        new SaslExchange(SaslExchange.OAUTHBEARER, servers),
                        "n,,\1auth=Bearer " + token + "\1\1")
                : refuse(client, new SaslAuthenticationException("The listener accepts no OAuth tokens"));
    }

    private CompletableFuture<SaslExchange> logIn(InetAddress client, SaslExchange exchange, String message) {
        return evaluate(client, exchange, Utils.utf8(message))
                .thenApply(_ -> exchange)
                .exceptionallyCompose(failure -> refuse(client, ErrorMapping.cause(failure)));
    }

    private static CompletableFuture<SaslExchange> refuse(InetAddress client, Throwable failure) {
        AuditLog.loginFailed(
                client,
                "HTTP: "
                        + Objects.requireNonNullElse(failure.getCause(), failure)
                                .getMessage());
        CompletableFuture<SaslExchange> refused = new CompletableFuture<>();
        CompletableFuture.delayedExecutor(FAILURE_DELAY_MS, TimeUnit.MILLISECONDS)
                .execute(() -> refused.completeExceptionally(failure));
        return refused;
    }

    /** Counts a new connection until it has authenticated, or closes it if there are too many. */
    void accepted(Channel channel, InetAddress address) {
        if (!unauthenticated.tryAdd(channel, address)) {
            REFUSALS.info(
                    "Refused a connection from {}: {}", address, "too many connections have not authenticated yet");
            CloseReason.CONNECTION_LIMIT.mark(channel);
            var _ = channel.close();
        }
    }

    void authenticated(Channel channel) {
        unauthenticated.remove(channel);
    }

    /** Reserves the memory for a token of {@link #LARGE_BEARER_BYTES_MAX}, until {@link #endLargeLogin}. */
    boolean tryBeginLargeLogin(InetAddress client) {
        return largeLogins.tryAdd(Requester.at(client));
    }

    void endLargeLogin(InetAddress client) {
        largeLogins.remove(Requester.at(client));
    }

    /** The part of a service that clients may use before they have authenticated. */
    synchronized RequestService authenticationOnly(RequestService all) {
        Restricted present = restricted;
        if (present == null || !present.all.equals(all)) {
            present = new Restricted(all, new RequestService(all.dispatcher().only(AUTHENTICATION_APIS)));
            restricted = present;
        }
        return present.authentication;
    }

    /** As {@link #authenticationOnly}, for clients that send SASL tokens without a request header. */
    RequestService tokensOnly(RequestService all) {
        RequestDispatcher dispatcher = authenticationOnly(all).dispatcher();
        return new RequestService(new SaslTokenDecoder(dispatcher.registry()), dispatcher);
    }

    /**
     * Evaluates a client's token on the checking thread. If too many tokens are waiting the connection is closed:
     * clients then try again, which they would not do after an authentication error.
     */
    CompletableFuture<byte[]> evaluate(InetAddress client, SaslExchange exchange, byte[] token) {
        Object network = Requester.at(client);
        if (!queuedTokens.tryAdd(network)) {
            return CompletableFuture.failedFuture(
                    new ConnectionClosedException("too many clients authenticate at the same time"));
        }
        return exchange.evaluate(token, checks).whenComplete((_, _) -> queuedTokens.remove(network));
    }

    /** Stops reading the keys of the identity provider. */
    @Override
    public void close() {
        BearerTokens tokens = servers.bearerTokens();
        if (tokens != null) {
            tokens.close();
        }
    }
}
