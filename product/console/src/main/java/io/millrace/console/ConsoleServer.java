package io.millrace.console;

import io.millrace.console.gateway.ConsoleSources;
import io.millrace.console.gateway.LagSampler;
import io.millrace.console.view.ConsoleException;
import io.millrace.console.view.JsonObject;
import io.millrace.http.HttpAnswer;
import io.millrace.http.HttpCall;
import io.millrace.http.HttpLogins;
import io.millrace.http.HttpPort;
import io.millrace.http.HttpRefusalException;
import io.millrace.http.HttpRoutes;
import io.millrace.http.PublicUrl;
import io.millrace.http.RequestGuard;
import io.millrace.insight.change.InvalidChangeException;
import io.millrace.network.user.ThrottledException;
import io.millrace.security.admission.OverBudgetException;
import io.millrace.security.oidc.OidcClient;
import io.millrace.security.oidc.OidcRefusalException;
import io.millrace.security.tls.ListenerTls;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * HTTP server of the console, of the schema registry below {@code /registry}, and of the HTTP API below {@code /v1}. It opens its port in the
 * background, so that the broker does not wait for it, and creates the pages at the first request. Requests run in a pool, a few at a time.
 */
public final class ConsoleServer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ConsoleServer.class);

    private static final String API = ConsoleApi.PATH;

    /** The path of the schema registry. */
    public static final String REGISTRY = "/registry";

    private static final Map<String, String> HEADERS = Map.of(
            "Content-Security-Policy",
                    "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self';"
                            + " base-uri 'none'; form-action 'none'; frame-ancestors 'none'",
            "X-Content-Type-Options", "nosniff",
            "Referrer-Policy", "no-referrer",
            "Cross-Origin-Resource-Policy", "same-origin",
            "Cache-Control", "no-store");

    private final RequestGuard guard;
    private final ConsoleSources sources;
    private final @Nullable ListenerTls tls;
    private final HttpLogins logins;
    private final HttpRoutes.Handler registry;
    private final HttpRoutes.Handler rest;
    private final HttpRoutes routes = new HttpRoutes()
            .on(HttpRoutes.ANY_METHOD, API + ".*", this::call)
            .on("GET", ".*", call -> call.blocking(() -> page(call)))
            .on("POST", ".*", _ -> noPage().now());

    private final LagSampler lag;
    private final CompletableFuture<Optional<InetSocketAddress>> address = new CompletableFuture<>();
    private final HttpPort port;
    private volatile Optional<OidcClient> signOn = Optional.empty();
    /** Guarded by this object, as the field below. */
    private @Nullable ConsoleApi api;

    private boolean closed;

    /** @param tls null for plain HTTP */
    public ConsoleServer(
            HttpPort port,
            RequestGuard guard,
            ConsoleSources sources,
            @Nullable ListenerTls tls,
            HttpLogins logins,
            HttpRoutes.Handler registry,
            HttpRoutes.Handler rest) {
        this.rest = rest;
        this.registry = registry;
        this.port = port;
        this.guard = guard;
        this.sources = sources;
        this.tls = tls;
        this.logins = logins;
        this.lag = new LagSampler(sources);
    }

    /**
     * Starts to open the port. Returns at once.
     *
     * @param withPages false to serve only the schema registry and the HTTP API
     * @param singleSignOn the identity provider at which people can log in
     */
    public void start(boolean withPages, Optional<OidcClient> singleSignOn) {
        signOn = singleSignOn;
        port.threads().execute(() -> listen(withPages));
    }

    /** Completes with the bound address, or without one if the port cannot be opened. */
    public CompletableFuture<Optional<InetSocketAddress>> address() {
        return address.copy();
    }

    /** The routes of the pages and of their requests, without those of the schema registry and the HTTP API. */
    public List<String> routeNames() throws IOException {
        return Stream.concat(routes.names().stream(), api().routeNames().stream())
                .toList();
    }

    private synchronized void listen(boolean withPages) {
        if (closed) {
            return;
        }
        try {
            HttpRoutes.Handler pages = withPages
                    ? this::guarded
                    : _ -> error(
                                    404,
                                    "The console is off: its login needs SCRAM or PLAIN in sasl.enabled.mechanisms, or oidc.issuer")
                            .now();
            HttpRoutes services = new HttpRoutes()
                    .on(HttpRoutes.ANY_METHOD, "/v1(/.*)?", rest)
                    .mount(REGISTRY, registry)
                    .mount("", call -> pages.answer(call).thenApply(ConsoleServer::withHeaders));
            InetSocketAddress bound = port.listen(tls, call -> services.answer(call.at(withinConsole(call.path()))));
            if (withPages) {
                port.threads().execute(lag);
            }
            address.complete(Optional.of(bound));
        } catch (IOException e) {
            LOG.info(
                    "The broker runs without its console and /registry, because port {} is not available ({}). Set console.listen to"
                            + " another port, or to off",
                    port.configuredAddress().getPort(),
                    e.getMessage());
            address.complete(Optional.empty());
        }
    }

    private static HttpAnswer withHeaders(HttpAnswer answer) {
        return answer.with(HEADERS)
                .orIfBusy(refusal -> HttpAnswer.refusal(refusal).with(HEADERS));
    }

    private String withinConsole(String path) {
        PublicUrl url = guard.proxy().url();
        return url == null ? path : url.withinConsole(path);
    }

    private CompletableFuture<HttpAnswer> guarded(HttpCall call) {
        boolean change = call.method().equals("POST");
        if (!change && !call.method().equals("GET")) {
            return error(405, "Only GET, HEAD and POST are allowed")
                    .allowing(List.of("GET", "POST"))
                    .now();
        }
        Optional<String> rejection =
                guard.rejection(RequestGuard.Sender.of(call), call.path().startsWith(API), change);
        return rejection.isPresent() ? error(403, rejection.get()).now() : routes.answer(call);
    }

    private HttpAnswer page(HttpCall call) throws IOException {
        PublicUrl url = guard.proxy().url();
        StaticPages.Page page = StaticPages.find(call.path(), url == null ? "" : url.path());
        return page == null ? noPage() : new HttpAnswer(200, page.type(), Utils.utf8(page.content()));
    }

    private static HttpAnswer noPage() {
        return error(404, "There is no such page");
    }

    private CompletableFuture<HttpAnswer> call(HttpCall call) {
        return call.blocking(this::api)
                .thenCompose(created -> created.answer(call))
                .exceptionally(failure -> failed(call.path(), HttpCall.cause(failure)));
    }

    private static HttpAnswer failed(String name, Throwable failure) {
        String message = failure.getMessage();
        return switch (failure) {
            case AuthenticationException _, OidcRefusalException _ ->
                error(401, message).with(Map.of("WWW-Authenticate", "Bearer"));
            case AuthorizationException _ -> error(403, message + " Ask an administrator for an ACL.");
            case ConsoleException _, InvalidChangeException _, ApiException _ -> error(400, message);
            case ThrottledException e -> error(429, message).with(Map.of("Retry-After", Long.toString(e.seconds())));
            case OverBudgetException e -> HttpAnswer.refusal(e);
            case HttpRefusalException e -> error(e.status(), message);
            case IOException _ -> error(503, message);
            default -> {
                LOG.error("The console cannot answer {}", name, failure);
                yield error(500, "This failed unexpectedly. The log of the broker has the details");
            }
        };
    }

    private static HttpAnswer error(int status, @Nullable String message) {
        return ConsoleApi.json(status, new JsonObject().put("error", String.valueOf(message)));
    }

    private synchronized ConsoleApi api() throws IOException {
        if (closed) {
            throw new IOException("The broker is shutting down");
        }
        if (api == null) {
            api = new ConsoleApi(sources, guard, logins, signOn, lag.history(), port.threads());
        }
        return api;
    }

    @Override
    public void close() {
        synchronized (this) {
            closed = true;
            port.close();
            if (api != null) {
                api.close();
            }
        }
        address.complete(Optional.empty());
        lag.close();
    }
}
