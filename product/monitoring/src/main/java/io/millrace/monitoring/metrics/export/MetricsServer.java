package io.millrace.monitoring.metrics.export;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.millrace.monitoring.metrics.BrokerHealth;
import io.millrace.monitoring.metrics.BrokerMetrics;
import io.millrace.monitoring.metrics.MetricFamily;
import io.millrace.system.BlockingPool;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * HTTP server for {@code GET /metrics}, {@code /health/live} and {@code /health/ready}. Requests run in a pool, a
 * few at a time.
 */
public final class MetricsServer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(MetricsServer.class);
    static final String PATH = "/metrics";
    private static final int CONCURRENT_REQUESTS_MAX = 4;
    private static final int OK = 200;
    private static final int NOT_FOUND = 404;
    private static final int METHOD_NOT_ALLOWED = 405;
    private static final int UNAVAILABLE = 503;

    private final HttpServer server;
    private final ExecutorService threads;
    private final Semaphore permits = new Semaphore(CONCURRENT_REQUESTS_MAX);
    private final Supplier<List<MetricFamily>> metrics;
    private final HealthPages health;
    private @Nullable PrometheusExposition exposition;

    private MetricsServer(
            HttpServer server, ExecutorService threads, Supplier<List<MetricFamily>> metrics, HealthPages health) {
        this.server = server;
        this.threads = threads;
        this.metrics = metrics;
        this.health = health;
    }

    /** @throws IOException if the server cannot listen on the address */
    public static MetricsServer start(InetSocketAddress address, BrokerMetrics metrics, BrokerHealth health)
            throws IOException {
        return start(address, metrics::collect, new HealthPages(health::notLive, health::notReady));
    }

    static MetricsServer start(InetSocketAddress address, Supplier<List<MetricFamily>> metrics, HealthPages health)
            throws IOException {
        HttpServer server;
        try {
            server = HttpServer.create(address, 0);
        } catch (IOException e) {
            throw new IOException("Cannot listen on " + address + " for metrics. Check metrics.listen", e);
        }
        ExecutorService threads = new BlockingPool("metrics", BlockingPool.MANY_TASKS);
        MetricsServer started = new MetricsServer(server, threads, metrics, health);
        server.setExecutor(threads);
        server.createContext("/", started::handle);
        server.start();
        return started;
    }

    public InetSocketAddress address() {
        return server.getAddress();
    }

    private void handle(HttpExchange exchange) throws IOException {
        try (exchange) {
            String path = exchange.getRequestURI().getPath();
            if (!path.equals(PATH) && !health.has(path)) {
                exchange.sendResponseHeaders(NOT_FOUND, -1);
            } else if (!exchange.getRequestMethod().equals("GET")) {
                exchange.getResponseHeaders().set("Allow", "GET");
                exchange.sendResponseHeaders(METHOD_NOT_ALLOWED, -1);
            } else if (health.has(path)) {
                health.send(exchange); // needs no permit: slow scrapes must not make the broker look dead
            } else if (!permits.tryAcquire()) {
                exchange.sendResponseHeaders(UNAVAILABLE, -1);
            } else {
                try {
                    sendMetrics(exchange);
                } catch (RuntimeException e) {
                    LOG.error("Cannot answer a scrape", e);
                    exchange.sendResponseHeaders(UNAVAILABLE, -1);
                } finally {
                    permits.release();
                }
            }
        }
    }

    private void sendMetrics(HttpExchange exchange) throws IOException {
        byte[] body = exposition().scrape();
        exchange.getResponseHeaders().set("Content-Type", PrometheusExposition.CONTENT_TYPE);
        exchange.sendResponseHeaders(OK, body.length);
        exchange.getResponseBody().write(body);
    }

    /** Loads Micrometer at the first scrape, so that the broker starts without it. */
    private synchronized PrometheusExposition exposition() {
        if (exposition == null) {
            exposition = new PrometheusExposition(metrics);
        }
        return exposition;
    }

    @Override
    public synchronized void close() {
        server.stop(0);
        threads.shutdownNow();
        if (exposition != null) {
            exposition.close();
        }
    }
}
