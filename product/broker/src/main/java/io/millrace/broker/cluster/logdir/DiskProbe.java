package io.millrace.broker.cluster.logdir;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects disks that stall: their writes neither fail nor return. A thread of its own writes eight bytes to each log
 * directory once a second.
 */
public final class DiskProbe implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(DiskProbe.class);
    private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final String FILE = "pulse";

    /** Writes a small file in place. May block. */
    interface Writer {
        void writeTo(Path file) throws IOException;
    }

    private final LogDirStatus logDirs;
    private final Writer writer;
    private final long writeNanosMax;
    private final Thread thread;
    /** Start of the present write, if there is one. */
    private volatile OptionalLong writingSince = OptionalLong.empty();

    private volatile boolean closed;

    /** @param writeNanosMax a write that takes longer means that the disk stalls */
    public DiskProbe(LogDirStatus logDirs, Writer writer, long writeNanosMax) {
        this.logDirs = logDirs;
        this.writer = writer;
        this.writeNanosMax = writeNanosMax;
        thread = Thread.ofPlatform().name("disk-probe").daemon().start(this::run);
    }

    /** Safe for any thread. */
    public boolean isStalled() {
        OptionalLong since = writingSince;
        return since.isPresent() && System.nanoTime() - since.getAsLong() >= writeNanosMax;
    }

    /** Returns the time before which the disks cannot count as stalled. Safe for any thread. */
    public long nanosUntilStalled() {
        OptionalLong since = writingSince;
        return since.isEmpty() ? writeNanosMax : Math.max(0, writeNanosMax - (System.nanoTime() - since.getAsLong()));
    }

    private void run() {
        while (!closed) {
            for (Path directory : logDirs.directories()) {
                if (!logDirs.failed().contains(directory)) {
                    probe(directory);
                }
            }
            LockSupport.parkNanos(INTERVAL_NANOS);
        }
    }

    private void probe(Path directory) {
        writingSince = OptionalLong.of(System.nanoTime());
        try {
            writer.writeTo(directory.resolve(FILE));
        } catch (IOException e) {
            LOG.debug("The probe of {} failed. The logs in it handle failed and full disks", directory, e);
        }
        if (isStalled()) {
            LOG.warn("The disk of {} no longer stalls", directory);
        }
        writingSince = OptionalLong.empty();
    }

    /** @param force whether the bytes must reach the disk, as acknowledged records do with {@code durability=disk} */
    public static Writer writer(boolean force) {
        return file -> {
            try (FileChannel channel = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
                channel.write(ByteBuffer.allocate(Long.BYTES).putLong(0, System.currentTimeMillis()), 0);
                if (force) {
                    channel.force(false);
                }
            }
        };
    }

    /** Does not wait for the present write. */
    @Override
    public void close() {
        closed = true;
        LockSupport.unpark(thread);
    }
}
