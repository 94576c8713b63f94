package io.millrace.benchmarks.compare;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.zip.CRC32C;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.FetchableTopicResponse;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.record.internal.MemoryRecords;

/**
 * Does only the work that no broker can avoid, with one thread per connection. It decodes no request and knows no partitions.
 *
 * <ul>
 *   <li>Produce: reads what has arrived, computes its checksum, appends it to one file, and sends fixed responses.
 *   <li>Fetch: sends 16 MB of a cached file with sendfile. The file was written batch by batch, as a log is.
 * </ul>
 */
public final class FloorServer {
    /** With more than one, each batch at durability=memory takes a write to the next of so many files, as with Kafka's log layout. */
    private static final int FILES = Integer.parseInt(Comparison.setting("FLOOR_FILES", "1"));

    private static final int BUFFER_BYTES = 2 << 20;
    private static final int READ_BYTES = 128 << 10;
    private static final int BATCHES_PER_FETCH = 1024;
    private static final int FETCHES_IN_FILE = 60;

    /** What happens before a produce request is acknowledged. Each mode has a port. */
    enum Mode {
        MEMORY(0),
        DISK(1),
        /** Two followers in the same process get the bytes from the file. */
        REPLICATED(2);

        private final int distance;

        Mode(int distance) {
            this.distance = distance;
        }

        int port(int firstPort) {
            return firstPort + distance;
        }
    }

    private final Path directory;
    private final int firstPort;

    private FloorServer(Path directory, int firstPort) {
        this.directory = directory;
        this.firstPort = firstPort;
    }

    /** Takes a directory and the first port. */
    public static void main(String[] args) throws Exception {
        var server = new FloorServer(Path.of(args[0]), Integer.parseInt(args[1]));
        try (var threads = new LoadThreads()) {
            for (Mode mode : Mode.values()) {
                threads.start(() -> server.listen(mode));
            }
        }
    }

    private void listen(Mode mode) throws IOException {
        try (var listener = ServerSocketChannel.open().bind(WireConnection.address(mode.port(firstPort)))) {
            while (true) {
                SocketChannel socket = listener.accept();
                Thread.ofPlatform().start(() -> serve(socket, mode));
            }
        }
    }

    private void serve(SocketChannel socket, Mode mode) {
        try (socket) {
            socket.setOption(StandardSocketOptions.TCP_NODELAY, true);
            socket.setOption(StandardSocketOptions.SO_SNDBUF, 256 << 10);
            ByteBuffer in = WireConnection.receiveBuffer(BUFFER_BYTES);
            if (!awaitFrame(socket, in)) {
                return;
            }
            if (in.getShort(Integer.BYTES) == ApiKeys.FETCH.id) {
                serveFetches(socket, in);
            } else if (mode == Mode.REPLICATED) {
                try (var first = new WireConnection(Mode.MEMORY.port(firstPort));
                        var second = new WireConnection(Mode.MEMORY.port(firstPort))) {
                    serveProduces(socket, in, false, List.of(first, second));
                }
            } else {
                serveProduces(socket, in, mode == Mode.DISK, List.of());
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Reads until the buffer has a whole frame. Returns false if the client has closed the connection. */
    private static boolean awaitFrame(SocketChannel socket, ByteBuffer in) throws IOException {
        while (!hasFrame(in, 0)) {
            // A large frame is read exactly to its end, so that no bytes have to be moved afterwards.
            int frameBytes = in.position() < Integer.BYTES ? 0 : Integer.BYTES + in.getInt(0);
            if (socket.read(in.limit(Math.max(frameBytes, READ_BYTES))) < 0) {
                return false;
            }
        }
        return true;
    }

    private static boolean hasFrame(ByteBuffer in, int at) {
        int bytes = in.position() - at - Integer.BYTES;
        return bytes >= 0 && bytes >= in.getInt(at);
    }

    private void serveProduces(SocketChannel socket, ByteBuffer in, boolean flush, List<WireConnection> followers)
            throws IOException {
        ByteBuffer response = WireConnection.response(new ProduceResponseData(), ProduceLoad.VERSION);
        ByteBuffer out = ByteBuffer.allocateDirect(READ_BYTES);
        CRC32C crc = new CRC32C();
        boolean byBatch = FILES > 1 && !flush && followers.isEmpty();
        try (var logs = new FloorLogs(directory, byBatch ? FILES : 1)) {
            while (awaitFrame(socket, in)) {
                int end = 0;
                int frames = 0;
                for (out.clear(); hasFrame(in, end); frames++) {
                    end += Integer.BYTES + in.getInt(end);
                    out.put(response.rewind());
                }
                crc.update(in.slice(0, end));
                for (int at = 0; at < end; ) {
                    int bytes = byBatch ? Integer.BYTES + in.getInt(at) : end;
                    logs.append(in.slice(at, bytes));
                    at += bytes;
                }
                if (flush) {
                    logs.last().force(false);
                }
                for (WireConnection follower : followers) {
                    follower.send(logs.last(), logs.lastSize() - end, end);
                }
                for (int i = 0; i < frames * followers.size(); i++) {
                    followers.get(i / frames).receiveFrame();
                }
                socket.write(out.putInt(Integer.BYTES, (int) crc.getValue())
                        .flip()); // as correlation id: the checksum must be used
                in.flip().position(end).compact();
            }
        }
    }

    private void serveFetches(SocketChannel socket, ByteBuffer in) throws IOException {
        var partition = new FetchResponseData.PartitionData().setRecords(MemoryRecords.EMPTY);
        var topic = new FetchableTopicResponse().setPartitions(List.of(partition));
        ByteBuffer head =
                WireConnection.response(new FetchResponseData().setResponses(List.of(topic)), FetchingConsumer.VERSION);
        try (FileChannel file = FileChannel.open(fetchedFile())) {
            int bytes = (int) (file.size() / FETCHES_IN_FILE);
            head.putInt(0, head.getInt(0) + bytes)
                    .putInt(head.limit() - Integer.BYTES, bytes); // the records are the last field
            for (long i = 0; awaitFrame(socket, in); i++) {
                in.clear();
                socket.write(head.rewind());
                WireConnection.transfer(file, i % FETCHES_IN_FILE * bytes, bytes, socket);
            }
        }
    }

    private synchronized Path fetchedFile() throws IOException {
        Path path = directory.resolve("fetched");
        if (!Files.exists(path)) {
            MemoryRecords batch = ProduceLoad.USUAL.batch();
            try (FileChannel file = FileChannel.open(path, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
                for (int i = 0; i < BATCHES_PER_FETCH * FETCHES_IN_FILE; i++) {
                    batch.writeFullyTo(file);
                }
            }
        }
        return path;
    }
}
