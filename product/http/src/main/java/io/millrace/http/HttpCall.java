package io.millrace.http;

import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpUtil;
import java.io.IOException;
import java.net.InetAddress;
import java.net.URI;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.regex.MatchResult;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/** One HTTP request. Safe for any thread. Actions that depend on its futures can run on the event loop, and must not block. */
public final class HttpCall {
    private final Exchange exchange;
    private final String path;
    private final @Nullable MatchResult match;

    /** The parts of a request that routing does not change. */
    record Exchange(
            HttpRequest head, URI target, HttpConnection connection, IncomingBody body, CompletableFuture<?> ended) {}

    HttpCall(Exchange exchange, String path, @Nullable MatchResult match) {
        this.exchange = exchange;
        this.path = path;
        this.match = match;
    }

    /** The same request for routes that are mounted under a prefix. */
    public HttpCall at(String pathWithoutPrefix) {
        return new HttpCall(exchange, pathWithoutPrefix, null);
    }

    HttpCall routed(MatchResult route) {
        return new HttpCall(exchange, path, route);
    }

    HttpRequest head() {
        return exchange.head();
    }

    public String method() {
        return head().method().name();
    }

    /** Percent-encoded, and without the prefix under which the routes are mounted. */
    public String path() {
        return path;
    }

    /** Percent-encoded. */
    public @Nullable String query() {
        return exchange.target().getRawQuery();
    }

    /** A named group of the route's pattern, decoded. */
    public String parameter(String name) {
        String encoded =
                Objects.requireNonNull(match, "the request has not been routed").group(name);
        return URLDecoder.decode(encoded.replace("+", "%2B"), StandardCharsets.UTF_8);
    }

    public @Nullable String header(String name) {
        return head().headers().get(name);
    }

    /** The other end of the connection, which can be a proxy. */
    public InetAddress peer() {
        return exchange.connection().peer;
    }

    SSLSession tlsSession() {
        return Objects.requireNonNull(exchange.connection().tls, "the port has no TLS")
                .engine()
                .getSession();
    }

    /** The body as a stream. The port discards what has not been read at the end of the response. */
    public HttpBody body() {
        return exchange.body();
    }

    /** Reads the whole body. Fails with an {@link HttpRefusalException}: 413 above the limit, 503 without memory, 400 if it is malformed. */
    public CompletableFuture<byte[]> wholeBody(int bytesMax) {
        return exchange.body().whole(HttpUtil.getContentLength(head(), 0L), bytesMax);
    }

    /** Runs work that may block in the pool of the port. */
    public <T> CompletableFuture<T> blocking(Callable<T> work) {
        try {
            return CompletableFuture.supplyAsync(
                    () -> call(work), exchange.connection().port.threads());
        } catch (RejectedExecutionException e) {
            return CompletableFuture.failedFuture(new IOException("The broker is shutting down", e));
        }
    }

    /** Completes when the handler has answered, and the response is sent or the connection is closed. */
    public CompletableFuture<?> ended() {
        return exchange.ended().copy();
    }

    /** The exception with which a future of a request has failed, without the wrapper of dependent futures. */
    public static Throwable cause(Throwable failure) {
        return failure instanceof CompletionException
                ? Objects.requireNonNullElse(failure.getCause(), failure)
                : failure;
    }

    private static <T> T call(Callable<T> work) {
        try {
            return work.call();
        } catch (Exception e) {
            throw new CompletionException(e);
        }
    }
}
