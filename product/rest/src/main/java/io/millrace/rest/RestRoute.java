package io.millrace.rest;

import io.millrace.http.HttpAnswer;
import io.millrace.http.HttpCall;
import java.io.IOException;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;

/**
 * One method on one path. Routes outside {@code /v1} are served on {@code http.listen} only.
 *
 * @param path as in OpenAPI: {@code /v1/topics/{topic}/records}
 * @param query the names of its query parameters. Others are refused
 * @param errors encodes errors, also those of the login
 */
public record RestRoute(
        String method,
        String path,
        Set<String> query,
        Handler handler,
        BiFunction<HttpCall, RestException, HttpAnswer> errors) {
    /** Starts on the event loop, after the login, and must not block. {@link RestException#of} converts what it throws or fails with. */
    public interface Handler {
        CompletableFuture<HttpAnswer> answer(RestCall call) throws IOException;
    }

    public RestRoute(String method, String path, Set<String> query, Handler handler) {
        this(method, path, query, handler, (_, error) -> error.answer());
    }

    String pattern() {
        return path.replace(".", "\\.").replaceAll("\\{(\\w+)}", "(?<$1>[^/]+)") + "/?";
    }
}
