package io.millrace.console;

import io.millrace.console.gateway.ConsoleSources;
import io.millrace.console.gateway.UserGateway;
import io.millrace.console.groups.LagHistory;
import io.millrace.console.view.ConsoleException;
import io.millrace.console.view.ConsoleRequest;
import io.millrace.console.view.JsonObject;
import io.millrace.http.HttpCall;
import io.millrace.http.HttpLogins;
import java.io.IOException;
import java.net.InetAddress;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/** Answers the requests below {@code /api/} for their users. Created at the first one. Safe for any thread. */
final class ConsoleApi implements AutoCloseable {
    static final String BUSY = "The console has too many requests. Try again in a moment";

    private static final int CONCURRENT_REQUESTS_MAX = 16;
    private static final int BODY_BYTES_MAX = 4 << 20;
    private static final int LOGIN_BYTES_MAX = 16 << 10;

    private final ConsoleSources sources;
    private final Executor blocking;
    private final HttpLogins logins;

    private final ConsoleRoutes routes;
    /** Taken after authentication, so that clients without a login cannot use them up. No request waits for a quota while it holds one. */
    private final Semaphore permits = new Semaphore(CONCURRENT_REQUESTS_MAX);

    private final ScheduledExecutorService eventLoop = Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().daemon().name("console-requests").factory());

    ConsoleApi(ConsoleSources sources, HttpLogins logins, LagHistory history, Executor blocking) {
        this.sources = sources;
        this.blocking = blocking;
        this.logins = logins;
        this.routes = new ConsoleRoutes(history);
    }

    /** Completes with null if there is no such request. */
    CompletableFuture<@Nullable JsonObject> answer(HttpCall call, InetAddress client, String name) {
        boolean change = call.method().equals("POST");
        if (change && name.equals("login")) {
            return call.wholeBody(LOGIN_BYTES_MAX).thenCompose(body -> call.blocking(() -> logIn(client, parse(body))));
        }
        if (change && name.equals("logout")) {
            logins.logOut(call);
            return CompletableFuture.completedFuture(new JsonObject());
        }
        return call.blocking(() -> logins.principal(call))
                .thenCompose(
                        user -> serve(call, name, change, new UserGateway(sources, blocking, eventLoop, user, client)));
    }

    private CompletableFuture<@Nullable JsonObject> serve(
            HttpCall call, String name, boolean change, UserGateway gateway) {
        if (!permits.tryAcquire()) {
            return CompletableFuture.failedFuture(new IOException(BUSY));
        }
        return call.wholeBody(BODY_BYTES_MAX)
                .thenCompose(body -> call.blocking(() -> {
                    ConsoleRequest request = change ? parse(body) : ConsoleRequest.ofQuery(call.query());
                    return gateway.serve(
                            view -> change ? routes.change(name, view, request) : routes.read(name, view, request));
                }))
                .whenComplete((_, _) -> permits.release());
    }

    private JsonObject logIn(InetAddress client, ConsoleRequest request) throws ConsoleException, IOException {
        if (!logins.areRequired()) {
            throw new ConsoleException("This broker has no login with passwords. Reload the page");
        }
        return new JsonObject().put("token", logins.logIn(client, request.text("user"), request.text("password")));
    }

    private static ConsoleRequest parse(byte[] body) throws ConsoleException {
        return new ConsoleRequest(JsonObject.parse(Utils.utf8(body)));
    }

    /** Interrupts no thread: that would close the segment file that it reads. */
    @Override
    public void close() {

        eventLoop.shutdown();
    }
}
