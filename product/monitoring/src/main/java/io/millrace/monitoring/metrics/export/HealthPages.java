package io.millrace.monitoring.metrics.export;

import com.sun.net.httpserver.HttpExchange;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Supplier;

/**
 * Answers {@code /health/live} and {@code /health/ready}: 200 if there is nothing to report, otherwise 503 with one reason
 * a line.
 */
public record HealthPages(Supplier<List<String>> notLive, Supplier<List<String>> notReady) {
    private static final String LIVE = "/health/live";
    private static final String READY = "/health/ready";
    private static final int OK = 200;
    private static final int UNAVAILABLE = 503;

    public boolean has(String path) {
        return path.equals(LIVE) || path.equals(READY);
    }

    /** Answers a request for one of these pages. */
    public void send(HttpExchange exchange) throws IOException {
        boolean live = exchange.getRequestURI().getPath().equals(LIVE);
        List<String> reasons = live ? notLive.get() : notReady.get();
        String text = reasons.isEmpty() ? "ok" : String.join("\n", reasons);
        byte[] body = (text + '\n').getBytes(StandardCharsets.UTF_8);
        exchange.getResponseHeaders().set("Content-Type", "text/plain; charset=utf-8");
        exchange.sendResponseHeaders(reasons.isEmpty() ? OK : UNAVAILABLE, body.length);
        exchange.getResponseBody().write(body);
    }
}
