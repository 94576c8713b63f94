package io.millrace.benchmarks.compare;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;

/** Measures many streams of server-sent events at a broker with a heap of 256 MB. Fails unless each stream gets each record. */
final class OpenStreams implements AutoCloseable {
    private static final int PARTITIONS = 4;
    private static final int READ_TIMEOUT_MS = 120_000;

    private final List<Socket> streams = new ArrayList<>();
    private final byte[] buffer = new byte[4096];
    private final int httpPort;

    OpenStreams(int httpPort) {
        this.httpPort = httpPort;
    }

    /** @param program listens on the HTTP port */
    void measure(BrokerProgram program, ResultTable results, String column) throws Exception {
        try (var cluster = new MeasuredCluster(program, Options.number("port"), 1)) {
            cluster.processes().setEnvironment("MILLRACE_JAVA_OPTS", "-Xmx256m");
            cluster.start();
            String path = "/v1/topics/" + cluster.createTopic(PARTITIONS, true).name() + "/records";
            cluster.processes().await("the HTTP port", () -> {
                post(path, "record-0");
                return true;
            });
            while (streams.size() < Options.number("streams")) {
                streams.add(request("GET " + path + "?from=beginning", "Accept: text/event-stream", ""));
                readUntil(streams.getLast(), "record-0");
            }
            String row = streams.size() + " open streams with -Xmx256m: ";
            results.add(row + "live heap, MB", column, cluster.processes().heapMb());
            for (int round = 1; round <= Options.number("rounds"); round++) {
                long start = System.nanoTime();
                post(path, "record-" + round);
                for (Socket stream : streams) {
                    readUntil(stream, "record-" + round);
                }
                results.add(row + "ms until all have a record", column, (System.nanoTime() - start) / 1e6);
            }
        }
    }

    private void post(String path, String value) throws IOException {
        try (Socket socket = request("POST " + path, "Content-Length: " + value.length(), value)) {
            readUntil(socket, "200 OK");
        }
    }

    private Socket request(String methodAndPath, String header, String body) throws IOException {
        var socket = new Socket(InetAddress.getLoopbackAddress(), httpPort);
        socket.setSoTimeout(READ_TIMEOUT_MS);
        String head = methodAndPath + " HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n" + header;
        socket.getOutputStream().write((head + "\r\n\r\n" + body).getBytes(US_ASCII));
        return socket;
    }

    private void readUntil(Socket socket, String expected) throws IOException {
        var text = new StringBuilder();
        long deadlineMs = System.currentTimeMillis() + READ_TIMEOUT_MS;
        while (text.indexOf(expected) < 0) {
            int length = socket.getInputStream().read(buffer);
            if (length < 0 || System.currentTimeMillis() > deadlineMs) {
                throw new IOException(
                        "With " + streams.size() + " streams, a response lacks '" + expected + "':\n" + text);
            }
            text.append(new String(buffer, 0, length, US_ASCII));
        }
    }

    @Override
    public void close() throws IOException {
        for (Socket stream : streams) {
            stream.close();
        }
    }
}
