import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.random.RandomGenerator;
import java.util.zip.CRC32C;

/**
 * Measures the minimal cost of a broker's work on this machine, as a lower limit to compare brokers with. A server
 * process does only what no broker can avoid, with blocking calls, one thread per connection and no protocol:
 *
 * <ul>
 *   <li>produce: reads batches from sockets, computes their checksums, writes them to files, and responds with 64 bytes.
 *   <li>produce with 3 copies: also sends each batch from its file to two followers in the same process, which do the
 *       same.
 *   <li>fetch: sends a cached file with sendfile, 1 MiB for each request.
 * </ul>
 *
 * <p>The load is that of {@code Load.java}: 4 connections, 5 batches in flight (2 of 1 MiB) and 16 files. Prints the
 * same JSON lines, which its mode {@code table} reads.
 *
 * <pre>java benchmarks/Floor.java DIR [ROUNDS=3] [SECONDS=4]</pre>
 */
final class Floor {
    private static final int RESPONSE_BYTES = 64;
    private static final int MIB = 1 << 20;
    private static final int FILES_PER_CONNECTION = 4;
    private static final int WRITE_BYTES_MAX = 128 << 10; // for one call, as in the broker
    private static final int CRC_START = 21; // the checksum does not cover the first fields of a batch

    public static void main(String[] args) throws Exception {
        if (args.length == 0) {
            System.err.println("usage: java benchmarks/Floor.java DIR [ROUNDS=3] [SECONDS=4]");
            System.exit(2);
        }
        Path directory = Files.createDirectories(Path.of(args[0]));
        if (args.length > 1 && args[1].equals("serve")) {
            new Server(directory, new AtomicInteger()).run();
            return;
        }
        int rounds = args.length > 1 ? Integer.parseInt(args[1]) : 3;
        int seconds = args.length > 2 ? Integer.parseInt(args[2]) : 4;
        Process server = new ProcessBuilder(
                        ProcessHandle.current().info().command().orElseThrow(),
                        "-XX:+UseSerialGC",
                        "-Xmx256m",
                        "-cp",
                        System.getProperty("java.class.path"),
                        source(),
                        directory.toString(),
                        "serve")
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        try (var out = server.inputReader()) {
            int port = Integer.parseInt(out.readLine());
            Load copied = new Load(MIB, 2, 2);
            measure(server, port, "warm", new Load(16 << 10, 0, 5), 5);
            measure(server, port, "warm", copied, 3);
            for (int i = 0; i < rounds; i++) {
                System.out.println(measure(server, port, "floor:produce 16KB 16p", new Load(16 << 10, 0, 5), seconds));
                System.out.println(measure(server, port, "floor:produce 1MB 16p", new Load(MIB, 0, 2), seconds));
                System.out.println(measure(server, port, "floor:produce 1MB 16p, 3 copies", copied, seconds));
                System.out.println(measure(server, port, "floor:fetch x1", new Load(0, 0, 1), seconds));
            }
        } finally {
            server.destroy();
            server.waitFor();
        }
    }

    /** Path of this file, to run the server in another process. */
    private static String source() {
        return Path.of(System.getProperty("jdk.launcher.sourcefile", "benchmarks/Floor.java"))
                .toString();
    }

    /** @param batch bytes of each batch; 0 to fetch */
    private record Load(int batch, int followers, int inFlight) {}

    private static String measure(Process server, int port, String label, Load load, int seconds) throws Exception {
        AtomicLong moved = new AtomicLong();
        List<Client> clients = new ArrayList<>();
        for (int i = 0; i < (load.batch == 0 ? 1 : 4); i++) {
            Client client = new Client(port, load, moved);
            clients.add(client);
            client.start();
        }
        Thread.sleep(1000);
        double cpu = cpuSeconds(server.pid());
        long bytes = moved.get();
        long start = System.nanoTime();
        Thread.sleep(seconds * 1000L);
        bytes = moved.get() - bytes;
        double elapsed = (System.nanoTime() - start) / 1e9;
        cpu = cpuSeconds(server.pid()) - cpu;
        for (Client client : clients) {
            client.stopping = true;
        }
        for (Client client : clients) {
            client.join();
        }
        return String.format(
                Locale.ROOT,
                "{\"mode\": \"floor\", \"label\": \"%s\", \"mb_per_s\": %.1f, \"broker_cpu_s_per_gb\": %.3f}",
                label,
                bytes / 1e6 / elapsed,
                cpu / (bytes / 1e9));
    }

    private static double cpuSeconds(long pid) throws IOException {
        String stat = Files.readString(Path.of("/proc/" + pid + "/stat"));
        String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ");
        return (Long.parseLong(fields[11]) + Long.parseLong(fields[12])) / 100.0;
    }

    private static SocketChannel connect(int port, int batch, int followers) throws IOException {
        SocketChannel channel = SocketChannel.open(new InetSocketAddress("127.0.0.1", port));
        channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
        drain(channel, ByteBuffer.allocate(8).putInt(batch).putInt(followers).flip());
        return channel;
    }

    private static void fill(SocketChannel from, ByteBuffer into) throws IOException {
        while (into.hasRemaining()) {
            if (from.read(into) < 0) {
                throw new EOFException();
            }
        }
    }

    private static void drain(SocketChannel to, ByteBuffer from) throws IOException {
        while (from.hasRemaining()) {
            to.write(from);
        }
    }

    /** Keeps a fixed number of requests in flight. */
    private static final class Client extends Thread {
        private final SocketChannel channel;
        private final int batch;
        private final int inFlight;
        private final AtomicLong moved;
        private volatile boolean stopping;

        Client(int port, Load load, AtomicLong moved) throws IOException {
            this.batch = load.batch;
            this.inFlight = load.inFlight;
            this.moved = moved;
            channel = connect(port, load.batch, load.followers);
        }

        @Override
        public void run() {
            ByteBuffer request = ByteBuffer.allocateDirect(batch == 0 ? RESPONSE_BYTES : batch);
            byte[] random = new byte[request.capacity()];
            RandomGenerator.getDefault().nextBytes(random);
            request.put(random);
            ByteBuffer response = ByteBuffer.allocateDirect(batch == 0 ? MIB : RESPONSE_BYTES);
            try (channel) {
                int pending = 0;
                while (!stopping || pending > 0) {
                    while (!stopping && pending < inFlight) {
                        drain(channel, request.rewind());
                        pending++;
                    }
                    fill(channel, response.clear());
                    pending--;
                    moved.addAndGet(batch == 0 ? MIB : batch);
                }
            } catch (IOException e) {
                throw new java.io.UncheckedIOException(e);
            }
        }
    }

    /** The measured process. */
    private record Server(Path directory, AtomicInteger files) {
        void run() throws IOException {
            writeFetchedFile();
            try (ServerSocketChannel listener =
                    ServerSocketChannel.open().bind(new InetSocketAddress("127.0.0.1", 0))) {
                System.out.println(listener.socket().getLocalPort());
                while (true) {
                    SocketChannel channel = listener.accept();
                    channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
                    channel.setOption(StandardSocketOptions.SO_SNDBUF, 256 << 10); // as in the broker
                    Thread.ofPlatform().daemon().start(() -> serve(channel));
                }
            }
        }

        private void serve(SocketChannel channel) {
            try (channel) {
                ByteBuffer handshake = ByteBuffer.allocate(8);
                fill(channel, handshake);
                int batch = handshake.getInt(0);
                if (batch == 0) {
                    send(channel);
                } else {
                    receive(channel, batch, handshake.getInt(4));
                }
            } catch (EOFException e) {
                // the client has closed the connection
            } catch (IOException e) {
                e.printStackTrace();
            }
        }

        private void receive(SocketChannel channel, int batch, int followers) throws IOException {
            ByteBuffer in = ByteBuffer.allocateDirect(batch);
            ByteBuffer response = ByteBuffer.allocateDirect(RESPONSE_BYTES);
            CRC32C crc = new CRC32C();
            List<FileChannel> logs = new ArrayList<>();
            List<SocketChannel> copies = new ArrayList<>();
            try {
                for (int i = 0; i < FILES_PER_CONNECTION; i++) {
                    logs.add(FileChannel.open(
                            directory.resolve("floor-" + files.getAndIncrement() + ".log"),
                            StandardOpenOption.CREATE,
                            StandardOpenOption.READ,
                            StandardOpenOption.WRITE,
                            StandardOpenOption.DELETE_ON_CLOSE));
                }
                for (int i = 0; i < followers; i++) {
                    copies.add(connect(((InetSocketAddress) channel.getLocalAddress()).getPort(), batch, 0));
                }
                for (int next = 0; ; next = (next + 1) % FILES_PER_CONNECTION) {
                    fill(channel, in.clear());
                    crc.reset();
                    crc.update(in.flip().position(CRC_START));
                    append(logs.get(next), in.rewind());
                    for (SocketChannel copy : copies) {
                        send(logs.get(next), logs.get(next).position() - batch, batch, copy);
                    }
                    for (SocketChannel copy : copies) {
                        fill(copy, response.clear());
                    }
                    drain(channel, response.clear().putLong(0, crc.getValue()));
                }
            } finally {
                for (FileChannel log : logs) {
                    log.close();
                }
                for (SocketChannel copy : copies) {
                    copy.close();
                }
            }
        }

        private static void append(FileChannel log, ByteBuffer batch) throws IOException {
            int end = batch.limit();
            while (batch.position() < end) {
                log.write(batch.limit(Math.min(end, batch.position() + WRITE_BYTES_MAX)));
            }
        }

        private static void send(FileChannel file, long from, int bytes, SocketChannel to) throws IOException {
            for (int sent = 0; sent < bytes; ) {
                sent += (int) file.transferTo(from + sent, bytes - sent, to);
            }
        }

        private void send(SocketChannel channel) throws IOException {
            try (FileChannel file = FileChannel.open(fetchedFile(), StandardOpenOption.READ)) {
                ByteBuffer request = ByteBuffer.allocateDirect(RESPONSE_BYTES);
                for (long at = 0; ; at = (at + MIB) % file.size()) {
                    fill(channel, request.clear());
                    send(file, at, MIB, channel);
                }
            }
        }

        private Path fetchedFile() {
            return directory.resolve("floor-fetched.log");
        }

        /** Writes the file for fetches, 512 MiB, which then is in the page cache. */
        private void writeFetchedFile() throws IOException {
            fetchedFile().toFile().deleteOnExit();
            try (FileChannel file = FileChannel.open(
                    fetchedFile(),
                    StandardOpenOption.CREATE,
                    StandardOpenOption.TRUNCATE_EXISTING,
                    StandardOpenOption.WRITE)) {
                ByteBuffer zeros = ByteBuffer.allocateDirect(MIB);
                for (int i = 0; i < 512; i++) {
                    for (zeros.rewind(); zeros.hasRemaining(); ) {
                        file.write(zeros);
                    }
                }
            }
        }
    }
}
