package io.millrace.broker.console;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.millrace.broker.console.ConsoleRoutes.Route;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * HTTP server of the console. It opens its port in the background, so that the broker does not wait for it, and creates the
 * rest at the first request. Requests run on virtual threads, a few at a time.
 */
public final class ConsoleServer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ConsoleServer.class);
    private static final int CONCURRENT_REQUESTS_MAX = 16;
    private static final int BODY_BYTES_MAX = 4 << 20;
    private static final String API = "/api/";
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
    private final ConsoleView view;
    private final Semaphore permits = new Semaphore(CONCURRENT_REQUESTS_MAX);
    private final CompletableFuture<Optional<InetSocketAddress>> address = new CompletableFuture<>();
    private final ExecutorService threads = Executors.newThreadPerTaskExecutor(
            Thread.ofVirtual().name("console").factory());
    /** Guarded by this object, as the two fields below. */
    private @Nullable HttpServer server;

    private @Nullable ConsoleRoutes routes;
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
    public ConsoleServer(InetSocketAddress address, String hostName, ConsoleView view) {
        this.configured = address;
        this.guard = new RequestGuard(hostName);
        this.view = view;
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
            HttpServer opened = HttpServer.create(configured, 0);
            opened.setExecutor(threads);
            opened.createContext("/", this::handle);
            opened.start();
            server = opened;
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
            Answer answer;
            if (permits.tryAcquire()) {
                try {
                    answer = answer(exchange);
                } finally {
                    permits.release();
                }
            } else {
                answer = Answer.error(503, "The console has too many requests. Try again in a moment");
            }
            HEADERS.forEach(exchange.getResponseHeaders()::set);
            exchange.getResponseHeaders().set("Content-Type", answer.type());
            byte[] body = answer.body().getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(answer.status(), body.length);
            exchange.getResponseBody().write(body);
        }
    }

    private Answer answer(HttpExchange exchange) throws IOException {
        String path = exchange.getRequestURI().getPath();
        boolean change = exchange.getRequestMethod().equals("POST");
        if (!change && !exchange.getRequestMethod().equals("GET")) {
            return Answer.error(405, "Only GET and POST are allowed");
        }
        Headers headers = exchange.getRequestHeaders();
        RequestGuard.Sender sender = new RequestGuard.Sender(
                headers.getFirst("Host"),
                headers.getFirst("Origin"),
                headers.getFirst("Sec-Fetch-Site"),
                headers.getFirst("Content-Type"));
        Optional<String> rejection = guard.rejection(sender, path.startsWith(API), change);
        if (rejection.isPresent()) {
            return Answer.error(403, rejection.get());
        }
        if (path.startsWith(API) && !view.network().authorizer().isUnrestricted(KafkaPrincipal.ANONYMOUS)) {
            return Answer.error(
                    403,
                    "The console is off, because ACLs restrict clients without a login, and it has none. Use the"
                            + " millrace command");
        }
        if (path.startsWith(API)) {
            return call(exchange, path.substring(API.length()), change);
        }
        StaticPages.Page page = change ? null : StaticPages.find(path);
        return page == null ? Answer.error(404, "There is no such page") : new Answer(200, page.type(), page.content());
    }

    private Answer call(HttpExchange exchange, String name, boolean change) throws IOException {
        Route route = routes().find(name, change);
        if (route == null) {
            return Answer.error(404, "There is no such request");
        }
        byte[] body = change ? exchange.getRequestBody().readNBytes(BODY_BYTES_MAX + 1) : new byte[0];
        if (body.length > BODY_BYTES_MAX) {
            return Answer.error(413, "The request is larger than 4 MiB");
        }
        try {
            ConsoleRequest request = change
                    ? new ConsoleRequest(JsonObject.parse(new String(body, StandardCharsets.UTF_8)))
                    : ConsoleRequest.ofQuery(exchange.getRequestURI().getRawQuery());
            return Answer.json(200, route.answer(request));
        } catch (ConsoleException e) {
            return Answer.error(400, String.valueOf(e.getMessage()));
        } catch (IOException e) {
            return Answer.error(503, String.valueOf(e.getMessage()));
        } catch (RuntimeException e) {
            LOG.error("The console cannot answer {}", name, e);
            return Answer.error(500, "This failed unexpectedly. The log of the broker has the details");
        }
    }

    private synchronized ConsoleRoutes routes() {
        ConsoleRoutes created = routes;
        if (created == null) {
            created = new ConsoleRoutes(view);
            routes = created;
        }
        return created;
    }

    @Override
    public void close() {
        synchronized (this) {
            closed = true;
            if (server != null) {
                server.stop(0);
            }
        }
        address.complete(Optional.empty());
        threads.shutdownNow();
    }
}
