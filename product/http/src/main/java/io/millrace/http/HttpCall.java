package io.millrace.http;

import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpUtil;
import java.io.IOException;
import java.net.InetAddress;
import java.net.URI;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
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
            HttpRequest head,
            URI target,
            HttpConnection connection,
            IncomingBody body,
            CompletableFuture<?> ended,
            CompletableFuture<?> abandoned) {}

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

    /** GET also for HEAD. The port then sends the response without its body. */
    public String method() {
        HttpMethod method = head().method();
        return (method.equals(HttpMethod.HEAD) ? HttpMethod.GET : method).name();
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

    /** All headers in their order. A character of a value stands for one byte. */
    public Iterable<Map.Entry<String, String>> headers() {
        return head().headers();
    }

    /** The declared size of the body; -1 if it is chunked. */
    public long bodyBytes() {
        return HttpUtil.isTransferEncodingChunked(head()) ? -1 : HttpUtil.getContentLength(head(), 0L);
    }

    /** The thread of the connection. It rejects tasks when the port is closed. */
    public ScheduledExecutorService eventLoop() {
        return exchange.connection().channel.eventLoop();
    }

    /** The pool of the port, for work that may block. */
    public Executor threads() {
        return exchange.connection().port.threads();
    }

    /**
     * Declares a stream or a long poll, once and after the login. Until the request has ended, its connection counts for the
     * {@link ConnectionBudget} instead of the much lower limit of the port.
     *
     * @throws HttpRefusalException with 503 if the budget is used up
     */
    public void park() throws HttpRefusalException {
        exchange.connection().park(exchange.ended());
    }

    /** Completes if the client closes its side during this request. A body that is not read delays this. The handler must still answer. */
    public CompletableFuture<?> abandoned() {
        return exchange.abandoned().copy();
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
        return exchange.body().whole(bodyBytes(), bytesMax, false);
    }

    /** As {@link #wholeBody}, for a handler that has reserved the memory in a budget of its own. */
    public CompletableFuture<byte[]> reservedBody(int bytesMax) {
        return exchange.body().whole(bodyBytes(), bytesMax, true);
    }

    /** Runs work that may block in the pool of the port. */
    public <T> CompletableFuture<T> blocking(Callable<T> work) {
        try {
            return CompletableFuture.supplyAsync(() -> call(work), threads());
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
