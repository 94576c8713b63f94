package io.millrace.compat.console;

import static org.awaitility.Awaitility.await;

import io.millrace.compat.ForkedCommand;
import io.millrace.compat.JavaClients;
import io.millrace.compat.Prerequisite;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;

/** An nginx in one process, with one server on loopback. All its files are in one folder. */
final class Nginx implements AutoCloseable {
    private static final Path DEBIAN_PROGRAM = Path.of("/usr/sbin/nginx");

    private final ForkedCommand.Running nginx;

    Nginx(Path folder, int port, String locations) throws IOException {
        this(folder, port, "", locations);
    }

    Nginx(Path folder, int port, String upstreams, String locations) throws IOException {
        boolean isOnPath = Prerequisite.isOnPath("nginx");
        if (!isOnPath) {
            Prerequisite.file(DEBIAN_PROGRAM, "nginx");
        }
        Path config = Files.writeString(folder.resolve("nginx.conf"), config(port, upstreams, locations));
        String program = isOnPath ? "nginx" : DEBIAN_PROGRAM.toString();
        nginx = ForkedCommand.of(program, "-p", folder.toString(), "-c", config.toString(), "-e", "stderr")
                .start();
        await("nginx")
                .atMost(JavaClients.LIMIT)
                .ignoreExceptions()
                .failFast(() -> {
                    if (!nginx.process().isAlive()) {
                        nginx.result(JavaClients.LIMIT).assertSucceeded();
                    }
                })
                .untilAsserted(() -> new Socket(InetAddress.getLoopbackAddress(), port).close());
    }

    private static String config(int port, String upstreams, String locations) {
        return """
        daemon off;
        master_process off;
        pid nginx.pid;
        events {}
        http {
          access_log off;
          client_body_temp_path body;
          proxy_temp_path proxy;
          fastcgi_temp_path fastcgi;
          scgi_temp_path scgi;
          uwsgi_temp_path uwsgi;
          %s
          server {
            listen 127.0.0.1:%d;
            %s
          }
        }
        """.formatted(upstreams, port, locations);
    }

    @Override
    public void close() {
        nginx.process().destroy();
        nginx.result(JavaClients.LIMIT);
    }

    /** Sends a POST as a page of an origin would, and returns the status of the response. */
    static int status(String url, String origin) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create(url))
                .headers("Origin", origin, "Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString("{}"))
                .build();
        try (HttpClient http =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
            return http.send(request, HttpResponse.BodyHandlers.discarding()).statusCode();
        }
    }
}
