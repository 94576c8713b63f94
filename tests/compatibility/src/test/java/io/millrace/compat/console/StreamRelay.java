package io.millrace.compat.console;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;

/** Passes the connections of a client on to a port on loopback, one at a time, and only when the test asks for the next one. */
final class StreamRelay implements AutoCloseable {
    private static final int PATIENCE_MS = 180_000;

    private final ServerSocket listener = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
    private final int target;
    private int requests;

    StreamRelay(int target) throws IOException {
        this.target = target;
        listener.setSoTimeout(PATIENCE_MS);
    }

    int port() {
        return listener.getLocalPort();
    }

    /** Passes on the next request, and its response up to the end of the first event that contains a text. Then closes the connection. */
    void serveUntil(String text) throws IOException {
        try (Socket client = listener.accept();
                var broker = new Socket(InetAddress.getLoopbackAddress(), target)) {
            String request = copyUntil(client, broker, "\r\n\r\n");
            if (requests++ > 0) {
                assertThat(request).as("a request that resumes the stream").containsIgnoringCase("Last-Event-ID");
            }
            copyUntil(broker, client, text);
            copyUntil(broker, client, "\n\n");
        }
    }

    private static String copyUntil(Socket from, Socket to, String end) throws IOException {
        from.setSoTimeout(PATIENCE_MS);
        var seen = new StringBuilder();
        long deadlineNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(PATIENCE_MS);
        while (!seen.toString().endsWith(end)) {
            int next = from.getInputStream().read();
            if (next < 0 || System.nanoTime() - deadlineNanos > 0) {
                throw new EOFException("Expected " + end + " after: " + seen);
            }
            seen.append((char) next);
        }
        to.getOutputStream().write(seen.toString().getBytes(StandardCharsets.ISO_8859_1));
        return seen.toString();
    }

    @Override
    public void close() throws IOException {
        listener.close();
    }
}
