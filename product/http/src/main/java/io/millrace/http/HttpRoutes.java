package io.millrace.http;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Passes a request to the first route with its method and path. Safe for any thread once all routes are added. */
public final class HttpRoutes {
    private final List<Route> routes = new ArrayList<>();

    /** Answers requests. It may block. If it throws, the connection is closed. */
    public interface Handler {
        HttpAnswer answer(HttpCall call) throws IOException;
    }

    private record Route(String method, Pattern path, Handler handler) {}

    /** @param path a regular expression for the whole path. Its named groups are the {@link HttpCall#parameter}s */
    public HttpRoutes on(String method, String path, Handler handler) {
        routes.add(new Route(method, Pattern.compile(path, Pattern.DOTALL), handler));
        return this;
    }

    /** Answers with 404 if no route has the path, and with 405 if none of them has the method. */
    public HttpAnswer answer(HttpCall call) throws IOException {
        Set<String> allowed = new TreeSet<>();
        for (Route route : routes) {
            Matcher path = route.path().matcher(call.path());
            if (path.matches()) {
                if (route.method().equals(call.method())) {
                    return route.handler().answer(new HttpCall(call.exchange(), call.path(), path));
                }
                allowed.add(route.method());
            }
        }
        return allowed.isEmpty()
                ? new HttpAnswer(404)
                : new HttpAnswer(405).with(Map.of("Allow", String.join(", ", allowed)));
    }
}
