package io.millrace.http;

import com.sun.net.httpserver.HttpServer;
import io.millrace.security.tls.ListenerTls;
import io.millrace.system.BlockingPool;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import org.jspecify.annotations.Nullable;

/** One HTTP or HTTPS port, and the pool in which its requests run. Safe for any thread. */
public final class HttpPort implements AutoCloseable {
    private final ExecutorService threads;
    /** Guarded by this object. */
    private @Nullable HttpServer server;

    /** @param name of the threads */
    public HttpPort(String name) {
        this.threads = new BlockingPool(name, BlockingPool.MANY_TASKS);
    }

    /** Limits the connections, and the seconds for sending a request. The JDK reads this when its first HTTP server starts. */
    public static void limitConnections() {
        System.getProperties().putIfAbsent("jdk.httpserver.maxConnections", "256");
        System.getProperties().putIfAbsent("sun.net.httpserver.maxReqTime", "30");
    }

    /** Runs tasks that may block, until the port is closed. */
    public Executor threads() {
        return threads;
    }

    /**
     * Opens the port and returns its address. To be called once, before {@link #close}.
     *
     * @param tls null for plain HTTP
     */
    public synchronized InetSocketAddress listen(
            InetSocketAddress address, @Nullable ListenerTls tls, HttpRoutes.Handler handler) throws IOException {
        HttpServer opened = tls == null ? HttpServer.create(address, 0) : HttpTls.server(address, tls);
        opened.setExecutor(threads);
        opened.createContext("/", exchange -> {
            try (exchange) {
                handler.answer(new HttpCall(exchange)).send(exchange);
            }
        });
        opened.start();
        server = opened;
        return opened.getAddress();
    }

    /** Interrupts no thread: that would close the segment file that it reads. */
    @Override
    public synchronized void close() {
        if (server != null) {
            server.stop(0);
        }
        threads.shutdown();
    }
}
