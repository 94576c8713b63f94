import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.util.ArrayList;
import java.util.List;
import javax.net.SocketFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/**
 * Measures the broker's memory for connections that have sent one request and then stay idle.
 *
 * <pre>
 * IdleConnections.java idle --port PORT --pid PID [--connections 10000] [--trust CA.pem]
 * </pre>
 *
 * The connections go to the loopback address, with TLS if {@code --trust} is given. At the end, each must answer again.
 */
final class IdleConnections {
    /** ApiVersions, version 0, with its size. */
    private static final byte[] REQUEST = {0, 0, 0, 10, 0, 18, 0, 0, 0, 0, 0, 1, 0, 0};

    public static void main(String[] args) throws Exception {
        BenchmarkOptions options = BenchmarkOptions.parse(args);
        SocketFactory factory =
                options.has("trust") ? tls(Path.of(options.text("trust", ""))) : SocketFactory.getDefault();
        int pid = options.number("pid", 0);
        int port = options.number("port", 9092);
        int count = options.number("connections", 10_000);
        connect(factory, port).close();
        long before = liveHeapBytes(pid);
        ProcessUsage.addTo(new BenchmarkResult("before", options), pid, 0).print();
        List<Socket> sockets = new ArrayList<>();
        while (sockets.size() < count) {
            sockets.add(connect(factory, port));
        }
        var result = new BenchmarkResult("idle", options)
                .put("connections", count)
                .put("heap_bytes_each", (liveHeapBytes(pid) - before) / count);
        ProcessUsage.addTo(result, pid, 3);
        for (Socket socket : sockets) {
            try (socket) {
                exchange(socket);
            }
        }
        result.print();
    }

    private static Socket connect(SocketFactory factory, int port) throws IOException {
        Socket socket = factory.createSocket(InetAddress.getLoopbackAddress(), port);
        socket.setTcpNoDelay(true);
        socket.setSoTimeout(30_000);
        exchange(socket);
        return socket;
    }

    private static void exchange(Socket socket) throws IOException {
        socket.getOutputStream().write(REQUEST);
        var in = new DataInputStream(socket.getInputStream());
        in.readFully(new byte[in.readInt()]);
    }

    private static SocketFactory tls(Path authority) throws Exception {
        KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
        store.load(null, null);
        try (var in = Files.newInputStream(authority)) {
            store.setCertificateEntry(
                    "authority", CertificateFactory.getInstance("X.509").generateCertificate(in));
        }
        var trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(store);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, trust.getTrustManagers(), null);
        return context.getSocketFactory();
    }

    /** The total of a class histogram, which collects the garbage first. */
    private static long liveHeapBytes(int pid) throws IOException {
        String jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
        try (var output = new ProcessBuilder(jcmd, Integer.toString(pid), "GC.class_histogram")
                .start()
                .inputReader()) {
            String total = output.lines()
                    .filter(line -> line.startsWith("Total"))
                    .findFirst()
                    .orElseThrow();
            return Long.parseLong(total.split(" +")[2]);
        }
    }
}
