package io.millrace.storage;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.apache.kafka.common.network.TransferableChannel;
import org.apache.kafka.common.record.internal.DefaultRecordsSend;
import org.apache.kafka.common.record.internal.RecordsSend;
import org.apache.kafka.common.record.internal.TransferableRecords;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A range of a segment file, which a fetch sends with sendfile or copies. The file stays open until {@link #release}, even if the
 * segment is deleted. Has one owner at a time.
 */
public final class LogSlice implements TransferableRecords {
    private static final Logger LOG = LoggerFactory.getLogger(LogSlice.class);
    private static final int LOAD_BYTES = 256 << 10;
    private static final int PAGE_CHECK_INTERVAL_BYTES = 512 << 10;
    private static final LogSlice EMPTY = new LogSlice(null, 0, 0, 0, () -> {}, failure -> {});

    private final @Nullable FileChannel channel;
    private final long position;
    private final int size;
    private final long upperOffset;
    private final Runnable onRelease;
    private final Consumer<IOException> onFailure;
    private final AtomicBoolean released = new AtomicBoolean();

    /**
     * Makes a slice of an open file.
     *
     * @param upperOffset see {@link #upperOffset}
     * @param onRelease releases the file
     * @param onFailure receives failed reads
     */
    public LogSlice(
            @Nullable FileChannel channel,
            long position,
            int size,
            long upperOffset,
            Runnable onRelease,
            Consumer<IOException> onFailure) {
        this.channel = channel;
        this.position = position;
        this.size = size;
        this.upperOffset = upperOffset;
        this.onRelease = onRelease;
        this.onFailure = onFailure;
    }

    /** Returns a slice without records or file. */
    public static LogSlice empty() {
        return EMPTY;
    }

    /** Returns at most so many bytes, even if that cuts a batch. The result takes the place of this slice, and is released instead. */
    public LogSlice truncatedTo(int bytesMax) {
        return size <= bytesMax
                ? this
                : new LogSlice(channel, position, bytesMax, upperOffset, this::release, onFailure);
    }

    public boolean isEmpty() {
        return size == 0;
    }

    /** Returns the segment file. */
    public FileChannel channel() {
        if (channel == null) {
            throw new IllegalStateException("an empty slice has no file");
        }
        return channel;
    }

    /** Position of the slice in the file. */
    public long position() {
        return position;
    }

    /** All records are before this offset. The last one is usually directly before it. */
    public long upperOffset() {
        return upperOffset;
    }

    @Override
    public int sizeInBytes() {
        return size;
    }

    /** Reads from a position in the slice until the buffer is full or the slice ends. Returns the number of bytes. */
    public int copyTo(ByteBuffer target, int from) throws IOException {
        int length = Math.min(target.remaining(), size - from);
        int limit = target.limit();
        target.limit(target.position() + length);
        int done = 0;
        while (done < length) {
            int n = read(target, position + from + done);
            if (n < 0) {
                break;
            }
            done += n;
        }
        target.limit(limit);
        return done;
    }

    /**
     * Reads the slice into the page cache unless it is there, so that sending it does not wait for a disk.
     *
     * @return false if it was read, and that has failed or shown a damaged batch
     */
    public boolean load() {
        try {
            return isEmpty() || cachedBytes(size) == size || new SliceCheck(this, LOAD_BYTES).isIntactBefore(size);
        } catch (IOException e) {
            LOG.debug("Cannot read {} bytes at {}", size, position, e);
            return false;
        }
    }

    /**
     * Returns how many bytes of the file, from the start of this slice on, are in the page cache. May look behind the slice.
     *
     * <p>Maps the file, which reads nothing from the disk, and asks the operating system for a sample of the pages. To ask for all
     * of them would take a tenth of the time that sending takes, and pages are cached and evicted in larger ranges.
     */
    public int cachedBytes(int bytesMax) {
        try (Arena arena = Arena.ofConfined()) {
            int bytes = Math.clamp(channel().size() - position, 0, bytesMax);
            MemorySegment mapped = channel().map(FileChannel.MapMode.READ_ONLY, position, bytes, arena);
            int cached = 0;
            while (cached < bytes) {
                int next = cached == 0 ? 1 : cached + Math.min(PAGE_CHECK_INTERVAL_BYTES, bytes - cached);
                if (!mapped.asSlice(next - 1L, 1).isLoaded()) {
                    break;
                }
                cached = next;
            }
            return cached;
        } catch (IOException | UnsupportedOperationException e) {
            LOG.trace("Cannot map the file", e);
            return 0;
        }
    }

    private int read(ByteBuffer target, long at) throws IOException {
        try {
            return channel().read(target, at);
        } catch (IOException e) {
            onFailure.accept(e);
            throw e;
        }
    }

    /** Reports that the slice could not be read or has a damaged batch, so that its place is checked. */
    public void failedToRead(IOException failure) {
        onFailure.accept(failure);
    }

    @Override
    public int writeTo(TransferableChannel channel, int previouslyWritten, int remaining) throws IOException {
        return isEmpty() ? 0 : (int) channel.transferFrom(channel(), position + previouslyWritten, remaining);
    }

    @Override
    public RecordsSend<LogSlice> toSend() {
        return new DefaultRecordsSend<>(this);
    }

    /** Releases the file. Further calls have no effect. */
    public void release() {
        if (released.compareAndSet(false, true)) {
            onRelease.run();
        }
    }
}
