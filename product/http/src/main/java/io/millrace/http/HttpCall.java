package io.millrace.http;

import com.sun.net.httpserver.HttpExchange;
import java.util.Objects;
import java.util.regex.MatchResult;
import org.jspecify.annotations.Nullable;

/**
 * One HTTP request.
 *
 * @param path decoded, without the prefix under which the routes are mounted
 * @param match of the route's pattern; null before routing
 */
public record HttpCall(
        HttpExchange exchange, String path, @Nullable MatchResult match) {
    HttpCall(HttpExchange exchange) {
        this(exchange, exchange.getRequestURI().getPath(), null);
    }

    /** The same request for routes that are mounted under a prefix. */
    public HttpCall at(String pathWithoutPrefix) {
        return new HttpCall(exchange, pathWithoutPrefix, null);
    }

    public String method() {
        return exchange.getRequestMethod();
    }

    /** A named group of the route's pattern. */
    public String parameter(String name) {
        return Objects.requireNonNull(match, "the request has not been routed").group(name);
    }
}
