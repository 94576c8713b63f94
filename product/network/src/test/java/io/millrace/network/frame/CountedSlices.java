package io.millrace.network.frame;

import io.millrace.storage.LogSlice;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;

/** Creates log slices of one file and counts those that have not been released. */
final class CountedSlices implements AutoCloseable {
    private final FileChannel channel;
    private final List<IOException> failures = new CopyOnWriteArrayList<>();
    private final AtomicInteger held = new AtomicInteger();

    CountedSlices(Path file, byte[] contents) throws IOException {
        this(Files.write(file, contents));
    }

    /** Uses an existing file. */
    CountedSlices(Path file) throws IOException {
        channel = FileChannel.open(file);
    }

    LogSlice slice(long position, int size) {
        held.incrementAndGet();
        return new LogSlice(channel, position, size, position + size, held::decrementAndGet, failures::add);
    }

    /** Read failures that were reported to the log directory. */
    List<IOException> failures() {
        return failures;
    }

    int held() {
        return held.get();
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
