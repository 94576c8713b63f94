package io.millrace.compat.standby;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;

/** Stands for the host name of the bootstrap servers: a port on loopback that passes each new connection to the broker that it now points to. */
final class HostName implements AutoCloseable {
    private final ServerSocket server = new ServerSocket(0, 100, InetAddress.getLoopbackAddress());
    private volatile int port;

    HostName(Region region) throws IOException {
        pointTo(region);
        Thread.ofVirtual().start(this::accept);
    }

    String address() {
        return "127.0.0.1:" + server.getLocalPort();
    }

    void pointTo(Region region) {
        port = region.cluster().broker(0).port();
    }

    private void accept() {
        try {
            while (true) {
                Socket client = server.accept();
                Thread.ofVirtual().start(() -> serve(client));
            }
        } catch (IOException e) {
            System.out.println("The host name has ended: " + e);
        }
    }

    private void serve(Socket client) {
        try (client;
                var broker = new Socket(InetAddress.getLoopbackAddress(), port)) {
            Thread.ofVirtual().start(() -> pass(client, broker));
            pass(broker, client);
        } catch (IOException e) {
            System.out.println("The host name leads nowhere: " + e);
        }
    }

    private static void pass(Socket from, Socket to) {
        try (to) {
            from.getInputStream().transferTo(to.getOutputStream());
        } catch (IOException e) {
            System.out.println("A connection to the host name has ended: " + e);
        }
    }

    @Override
    public void close() throws IOException {
        server.close();
    }
}
