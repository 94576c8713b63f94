package io.millrace.console;

import com.sun.net.httpserver.HttpExchange;
import io.millrace.broker.api.LocalRequests;
import io.millrace.console.cluster.MoveQueue;
import io.millrace.console.groups.LagHistory;
import io.millrace.console.view.ConsoleException;
import io.millrace.console.view.ConsoleRequest;
import io.millrace.console.view.ConsoleSources;
import io.millrace.console.view.ConsoleView;
import io.millrace.console.view.JsonObject;
import io.millrace.security.acl.ClientAccess;
import java.io.IOException;
import java.net.InetAddress;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.Semaphore;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/** Answers the requests below {@code /api/} for their users. Created at the first one. Safe for any thread. */
final class ConsoleApi implements AutoCloseable {
    private static final int CONCURRENT_REQUESTS_MAX = 16;
    private static final int BODY_BYTES_MAX = 4 << 20;
    private static final int LOGIN_BYTES_MAX = 16 << 10;

    private final ConsoleSources sources;
    private final Executor blocking;
    private final ConsoleLogins logins;
    private final ConsoleRoutes routes;
    /** Taken after authentication, so that clients without a login cannot use them up. */
    private final Semaphore permits = new Semaphore(CONCURRENT_REQUESTS_MAX);

    private final ScheduledExecutorService eventLoop = Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().daemon().name("console-requests").factory());
    private final ScheduledThreadPoolExecutor background = new ScheduledThreadPoolExecutor(
            1, Thread.ofPlatform().daemon().name("console-background").factory());

    ConsoleApi(ConsoleSources sources, ConsoleSecurity security, LagHistory history, Executor blocking) {
        this.sources = sources;
        this.blocking = blocking;
        this.logins = new ConsoleLogins(security, sources.metadata()::image);
        this.routes = new ConsoleRoutes(history, new MoveQueue(background));
        background.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    }

    /** Returns null if there is no such request. */
    @Nullable
    JsonObject answer(HttpExchange exchange, InetAddress client, String name, boolean change)
            throws ConsoleException, IOException {
        if (change && name.equals("login")) {
            return logins.logIn(client, body(exchange, LOGIN_BYTES_MAX));
        }
        if (change && name.equals("logout")) {
            return logins.logOut(exchange);
        }
        ConsoleView view = view(logins.principal(exchange), client);
        if (!permits.tryAcquire()) {
            throw new IOException("The console has too many requests. Try again in a moment");
        }
        try {
            return change
                    ? routes.change(name, view, body(exchange, BODY_BYTES_MAX))
                    : routes.read(
                            name,
                            view,
                            ConsoleRequest.ofQuery(exchange.getRequestURI().getRawQuery()));
        } finally {
            permits.release();
        }
    }

    private ConsoleView view(KafkaPrincipal user, InetAddress client) {
        ClientAccess access =
                new ClientAccess(sources.network().authorizer(), user, client.getHostAddress()).withClientId("console");
        LocalRequests local = new LocalRequests(blocking, new LocalRequests.User(access, client, eventLoop));
        local.serve(sources.dispatcher());
        return new ConsoleView(sources, access, local);
    }

    private static ConsoleRequest body(HttpExchange exchange, int bytesMax) throws ConsoleException, IOException {
        byte[] body = exchange.getRequestBody().readNBytes(bytesMax + 1);
        if (body.length > bytesMax) {
            throw new ConsoleException("The request is larger than " + bytesMax + " bytes");
        }
        return new ConsoleRequest(JsonObject.parse(Utils.utf8(body)));
    }

    /** Interrupts no thread: that would close the segment file that it reads. */
    @Override
    public void close() {
        background.shutdown();
        eventLoop.shutdown();
    }
}
