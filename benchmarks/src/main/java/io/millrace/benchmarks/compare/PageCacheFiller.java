package io.millrace.benchmarks.compare;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * Keeps the page cache full, as it is after days of service, by reading the holes of a sparse file. A virtual machine may return free memory to its
 * host, and the first write to such a page costs more than all the work of a broker.
 */
final class PageCacheFiller implements AutoCloseable {
    private final FileChannel file;
    private final ByteBuffer buffer = ByteBuffer.allocateDirect(256 << 10);

    PageCacheFiller(Path directory) throws IOException {
        file = FileChannel.open(
                Files.createTempFile(Files.createDirectories(directory), "filler", ""),
                StandardOpenOption.READ,
                StandardOpenOption.WRITE,
                StandardOpenOption.DELETE_ON_CLOSE);
    }

    void fill() throws IOException {
        long end = file.position() + ServerProcesses.procBytes("meminfo", "MemFree");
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
