package io.millrace.console;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.millrace.console.groups.LagSampler;
import io.millrace.console.view.ConsoleException;
import io.millrace.console.view.ConsoleSources;
import io.millrace.console.view.JsonObject;
import io.millrace.security.tls.ListenerTls;
import io.millrace.system.BlockingPool;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.AuthorizationException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * HTTP server of the console. It opens its port in the background, so that the broker does not wait for it, and creates the
 * pages at the first request. Requests run in a pool, a few at a time.
 */
public final class ConsoleServer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ConsoleServer.class);

    static final String API = "/api/";
    private static final Map<String, String> HEADERS = Map.of(
            "Content-Security-Policy",
                    "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self';"
                            + " base-uri 'none'; form-action 'none'; frame-ancestors 'none'",
            "X-Content-Type-Options", "nosniff",
            "Referrer-Policy", "no-referrer",
            "Cross-Origin-Resource-Policy", "same-origin",
            "Cache-Control", "no-store");

    private final InetSocketAddress configured;
    private final RequestGuard guard;
    private final ConsoleSources sources;
    private final ConsoleSecurity security;
    private final LagSampler lag;
    private final CompletableFuture<Optional<InetSocketAddress>> address = new CompletableFuture<>();
    private final ExecutorService threads = new BlockingPool("console", BlockingPool.MANY_TASKS);
    /** Guarded by this object, as the two fields below. */
    private @Nullable HttpServer server;

    private @Nullable ConsoleApi api;
    private boolean closed;

    /** An answer in the making. */
    private record Answer(int status, String type, String body) {
        static Answer json(int status, JsonObject json) {
            return new Answer(status, "application/json; charset=utf-8", json.toString());
        }

        static Answer error(int status, String message) {
            return json(status, new JsonObject().put("error", message));
        }
    }

    /** @param hostName the host in {@code console.listen} */
    public ConsoleServer(
            InetSocketAddress address,
            String hostName,
            ConsoleSources sources,
            ConsoleSecurity security,
            ProxySettings proxy) {
        this.configured = address;
        this.guard = new RequestGuard(hostName, security.tls() != null, proxy);
        this.sources = sources;
        this.security = security;
        this.lag = new LagSampler(sources);
    }

    /** Limits the connections, and the seconds for sending a request. The JDK reads this when its first HTTP server starts. */
    public static void limitConnections() {
        System.getProperties().putIfAbsent("jdk.httpserver.maxConnections", "256");
        System.getProperties().putIfAbsent("sun.net.httpserver.maxReqTime", "30");
    }

    /** Starts to open the port. Returns at once. */
    public void start() {
        threads.execute(this::listen);
    }

    /** Completes with the bound address, or without one if the port cannot be opened. */
    public CompletableFuture<Optional<InetSocketAddress>> address() {
        return address.copy();
    }

    private synchronized void listen() {
        if (closed) {
            return;
        }
        try {
            ListenerTls tls = security.tls();
            HttpServer opened = tls == null ? HttpServer.create(configured, 0) : ConsoleTls.server(configured, tls);
            opened.setExecutor(threads);
            opened.createContext("/", this::handle);
            opened.start();
            server = opened;
            threads.execute(lag);
            address.complete(Optional.of(opened.getAddress()));
        } catch (IOException e) {
            LOG.info(
                    "The broker runs without its console, because port {} is not available ({}). Set console.listen to"
                            + " another port, or to off",
                    configured.getPort(),
                    e.getMessage());
            address.complete(Optional.empty());
        }
    }

    private void handle(HttpExchange exchange) throws IOException {
        try (exchange) {
            Answer answer = answer(exchange);
            HEADERS.forEach(exchange.getResponseHeaders()::set);
            exchange.getResponseHeaders().set("Content-Type", answer.type());
            byte[] body = answer.body().getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(answer.status(), body.length);
            exchange.getResponseBody().write(body);
        }
    }

    private Answer answer(HttpExchange exchange) throws IOException {
        PublicUrl url = guard.proxy().url();
        String requested = exchange.getRequestURI().getPath();
        String path = url == null ? requested : url.withinConsole(requested);
        boolean change = exchange.getRequestMethod().equals("POST");
        if (!change && !exchange.getRequestMethod().equals("GET")) {
            return Answer.error(405, "Only GET and POST are allowed");
        }
        RequestGuard.Sender sender = RequestGuard.Sender.of(exchange.getRequestHeaders(), exchange.getProtocol());
        Optional<String> rejection = guard.rejection(sender, path.startsWith(API), change);
        if (rejection.isPresent()) {
            return Answer.error(403, rejection.get());
        }

        if (path.startsWith(API)) {
            InetAddress client =
                    guard.clientAddress(sender, exchange.getRemoteAddress().getAddress());
            return call(exchange, client, path.substring(API.length()), change);
        }
        StaticPages.Page page = change ? null : StaticPages.find(path, url == null ? "" : url.path());
        return page == null ? Answer.error(404, "There is no such page") : new Answer(200, page.type(), page.content());
    }

    private Answer call(HttpExchange exchange, InetAddress client, String name, boolean change) {
        try {
            JsonObject json = api().answer(exchange, client, name, change);
            return json == null ? Answer.error(404, "There is no such request") : Answer.json(200, json);
        } catch (AuthenticationException e) {
            exchange.getResponseHeaders().set("WWW-Authenticate", "Bearer");
            return Answer.error(401, String.valueOf(e.getMessage()));
        } catch (AuthorizationException e) {
            return Answer.error(403, e.getMessage() + " Ask an administrator for an ACL.");
        } catch (ConsoleException | ApiException e) {
            return Answer.error(400, String.valueOf(e.getMessage()));
        } catch (IOException e) {
            return Answer.error(503, String.valueOf(e.getMessage()));
        } catch (RuntimeException e) {
            LOG.error("The console cannot answer {}", name, e);
            return Answer.error(500, "This failed unexpectedly. The log of the broker has the details");
        }
    }

    private synchronized ConsoleApi api() throws IOException {
        if (closed) {
            throw new IOException("The broker is shutting down");
        }
        if (api == null) {
            api = new ConsoleApi(sources, security, lag.history(), threads);
        }
        return api;
    }

    @Override
    public void close() {
        synchronized (this) {
            closed = true;
            if (server != null) {
                server.stop(0);
            }
            if (api != null) {
                api.close();
            }
        }
        address.complete(Optional.empty());
        lag.close();
        threads.shutdown();
    }
}
