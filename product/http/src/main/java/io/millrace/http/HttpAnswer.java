package io.millrace.http;

import com.sun.net.httpserver.HttpExchange;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;

/** The response to an HTTP request. */
public final class HttpAnswer {
    private final int status;
    private final byte[] body;
    private final Map<String, String> headers = new HashMap<>();

    /** A response without a body. */
    public HttpAnswer(int status) {
        this.status = status;
        this.body = new byte[0];
    }

    public HttpAnswer(int status, String contentType, byte[] body) {
        this.status = status;
        this.body = body;
        headers.put("Content-Type", contentType);
    }

    /** Adds headers, and returns this response. */
    public HttpAnswer with(Map<String, String> more) {
        headers.putAll(more);
        return this;
    }

    void send(HttpExchange exchange) throws IOException {
        headers.forEach(exchange.getResponseHeaders()::set);
        if (body.length == 0) {
            exchange.sendResponseHeaders(status, -1);
        } else {
            exchange.sendResponseHeaders(status, body.length);
            exchange.getResponseBody().write(body);
        }
    }
}
