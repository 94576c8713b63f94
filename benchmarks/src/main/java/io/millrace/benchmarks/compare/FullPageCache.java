package io.millrace.benchmarks.compare;

import com.sun.management.OperatingSystemMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Lets a load meet a full page cache, as after days of service: each page that a server takes was cached until then. The cached pages are the
 * holes of a sparse file.
 *
 * <p>Free memory gives no fair comparison in a virtual machine. That returns large free blocks to its host, and the first write to them can cost more
 * than all the work of a broker. It keeps small blocks, which last for a short round, but only for a server that writes small pieces.
 */
final class FullPageCache implements AutoCloseable {
    private static final Duration OBSERVATION = Duration.ofSeconds(20);
    private static final long EMULATED_BYTES_MAX = 16L << 30;

    /** Less cannot be measured. On a machine that starts write-back earlier, bursts include it. */
    private static final long BURST_BYTES_MIN = 512 << 20;

    /** At most this share of the emulated memory is freed beyond the growth of the page cache. */
    private static final int LEAD_SHARE = 5;

    enum Mode {
        /** The page cache is left as it is. */
        NO,
        /** All free memory is filled, so Linux evicts. */
        YES,
        /** Up to a quarter of the memory is {@link EvictedMemory}. For machines that empty a full page cache. */
        EMULATED;

        static Mode parse(String value) {
            return Stream.of(values())
                    .filter(mode -> mode.name().equalsIgnoreCase(value))
                    .findFirst()
                    .orElseThrow(() -> new IllegalArgumentException(
                            "--page-cache must be yes, no or emulated, not '" + value + "'"));
        }
    }

    private final FileChannel file;
    private final ByteBuffer buffer = ByteBuffer.allocateDirect(256 << 10);
    private @Nullable EvictedMemory emulation;
    private Mode mode;

    FullPageCache(Path directory, Mode mode) throws IOException {
        this.mode = mode;
        file = FileChannel.open(
                Files.createTempFile(Files.createDirectories(directory), "filler", ""),
                StandardOpenOption.READ,
                StandardOpenOption.WRITE,
                StandardOpenOption.DELETE_ON_CLOSE);
    }

    /** Changes to emulation if the machine does not keep a full page cache. */
    void probe() throws IOException, InterruptedException {
        if (mode == Mode.YES) {
            cache(memory("MemFree"));
            Thread.sleep(OBSERVATION);
            if (memory("MemFree") >= memory("MemTotal") / 4) {
                file.truncate(0);
                mode = Mode.EMULATED;
                System.err.println("This machine does not keep a full page cache, so one is emulated.");
            }
        }
    }

    /** Fills the page cache. The caller closes the result after its load. */
    LoadThreads fill() throws IOException {
        return fill(emulatedBytes() / LEAD_SHARE);
    }

    /**
     * As {@link #fill}, but the emulation frees no more than the page cache grows. A slow load would leave the rest unused. Every two seconds
     * Linux would report that to the host of a virtual machine, whose disk can then pause for 200 ms.
     */
    LoadThreads fillForSlowLoad() throws IOException {
        return fill(0);
    }

    private LoadThreads fill(long leadBytesMax) throws IOException {
        if (mode == Mode.YES) {
            cache(memory("MemFree"));
        }
        if (mode == Mode.EMULATED && emulation == null) {
            emulation = new EvictedMemory(emulatedBytes());
        }
        return emulation == null ? new LoadThreads() : emulation.fill(leadBytesMax);
    }

    /** Bytes that servers can write before Linux starts write-back, less a margin. Valid after {@link #fill} and a sync. */
    static long burstBytes() throws IOException {
        String threshold = Files.readAllLines(Path.of("/proc/vmstat")).stream()
                .filter(line -> line.startsWith("nr_dirty_background_threshold "))
                .findFirst()
                .orElseThrow();
        long bytes = Long.parseLong(threshold.replaceAll("\\D", "")) * EvictedMemory.PAGE_BYTES;
        return Math.max(BURST_BYTES_MIN, bytes * 4 / 5);
    }

    /** The JVM knows the limit of a container, unlike /proc/meminfo. */
    private static long emulatedBytes() {
        long total =
                ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class).getTotalMemorySize();
        return Math.min(total / 4, EMULATED_BYTES_MAX);
    }

    private static long memory(String key) throws IOException {
        return ServerProcesses.procBytes("meminfo", key);
    }

    private void cache(long bytes) throws IOException {
        long end = file.position() + bytes;
        file.write(ByteBuffer.allocate(1), end);
        while (file.position() < end) {
            file.read(buffer.clear());
        }
    }

    @Override
    public void close() throws IOException {
        if (emulation != null) {
            emulation.close();
        }
        file.close();
    }
}
