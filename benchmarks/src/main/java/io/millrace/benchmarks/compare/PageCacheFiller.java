package io.millrace.benchmarks.compare;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;

/**
 * Keeps the page cache full, as it is after days of service, by reading the holes of a sparse file. A virtual machine may return free memory to its
 * host, and the first write to such a page costs more than all the work of a broker.
 */
final class PageCacheFiller implements AutoCloseable {
    private static final Duration OBSERVATION = Duration.ofSeconds(20);

    private final FileChannel file;
    private final ByteBuffer buffer = ByteBuffer.allocateDirect(256 << 10);
    private boolean staysFull;

    /** @param enabled false to leave the page cache as it is */
    PageCacheFiller(Path directory, boolean enabled) throws IOException {
        staysFull = enabled;
        file = FileChannel.open(
                Files.createTempFile(Files.createDirectories(directory), "filler", ""),
                StandardOpenOption.READ,
                StandardOpenOption.WRITE,
                StandardOpenOption.DELETE_ON_CLOSE);
    }

    /** Does nothing on a machine that empties a full page cache by itself: that would pause its disk during the measurement. */
    void fill() throws IOException, InterruptedException {
        if (!staysFull) {
            return;
        }
        boolean first = file.position() == 0;
        read(freeBytes());
        if (first) {
            Thread.sleep(OBSERVATION);
            staysFull = freeBytes() < ServerProcesses.procBytes("meminfo", "MemTotal") / 4;
        }
    }

    boolean staysFull() {
        return staysFull;
    }

    private static long freeBytes() throws IOException {
        return ServerProcesses.procBytes("meminfo", "MemFree");
    }

    private void read(long bytes) throws IOException {
        long end = file.position() + bytes;
        file.write(ByteBuffer.allocate(1), end);
        while (file.position() < end) {
            file.read(buffer.clear());
        }
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
