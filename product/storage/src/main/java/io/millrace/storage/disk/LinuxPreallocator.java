package io.millrace.storage.disk;

import com.sun.jna.Library;
import com.sun.jna.Native;
import com.sun.jna.Pointer;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Preallocates with fallocate(2), which Java does not offer. */
record LinuxPreallocator(int cacheBlockBytes) implements Preallocator {
    private static final Logger LOG = LoggerFactory.getLogger(LinuxPreallocator.class);
    private static final int STEP_BYTES = 1 << 20;
    private static final int CACHE_BLOCK_BYTES = 256 << 10;
    private static final int O_WRONLY = 1;
    private static final int O_CLOEXEC = 0x80000;
    private static final int PROT_READ = 1;
    private static final int MAP_PRIVATE = 2;
    private static final int MAP_ANONYMOUS = 0x20;
    private static final long MAP_FAILED = -1;

    /**
     * The file systems that gain, each with the first version of Linux in which its writes create large blocks of page cache (large
     * folios). Copy-on-write file systems cannot use preallocated space well.
     */
    private static final Map<String, Integer> LARGE_BLOCKS_SINCE = Map.of("ext4", version(6, 16), "xfs", version(6, 6));

    /** The functions of the C library. JNA implements them. */
    public interface Libc extends Library {
        int open(String path, int flags);

        int fallocate(int file, int mode, long offset, long length);

        int close(int file);

        long mmap(long address, long length, int protection, int flags, int file, long offset);

        String strerror(int error);
    }

    private record Loaded(Libc libc, ByteBuffer zeros) {}

    /** Loads JNA at the first use and on a thread of its own, because no append should wait for that. */
    private static final class Loading {
        static final CompletableFuture<Optional<Loaded>> RESULT = CompletableFuture.supplyAsync(
                Loading::load,
                task -> Thread.ofPlatform().daemon().name("libc-loader").start(task));

        private static Optional<Loaded> load() {
            try {
                Libc libc = Native.load(Libc.class);
                return Optional.of(new Loaded(libc, zeros(libc).asReadOnlyBuffer()));
            } catch (LinkageError | RuntimeException e) {
                LOG.warn("Segments are not preallocated, so appends take longer: cannot load JNA: {}", e.getMessage());
                return Optional.empty();
            }
        }

        /**
         * Linux backs all pages of a mapping that was never written with the same page of zeros. A copy from it therefore takes one page of the
         * processor's cache instead of a whole block.
         */
        private static ByteBuffer zeros(Libc libc) {
            long address = libc.mmap(0, CACHE_BLOCK_BYTES, PROT_READ, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
            return address == MAP_FAILED
                    ? ByteBuffer.allocateDirect(CACHE_BLOCK_BYTES)
                    : new Pointer(address).getByteBuffer(0, CACHE_BLOCK_BYTES);
        }
    }

    /**
     * Returns the preallocator for a file system, if it gains from one.
     *
     * @param osVersion such as "6.12.48+deb13-amd64"
     */
    static Optional<Preallocator> of(String osName, String osVersion, String fileSystem) {
        Integer largeBlocksSince = LARGE_BLOCKS_SINCE.get(fileSystem);
        if (!osName.equals("Linux") || largeBlocksSince == null) {
            return Optional.empty();
        }
        Matcher numbers = Pattern.compile("(\\d{1,3})\\.(\\d{1,3})").matcher(osVersion);
        boolean hasLargeBlocks = numbers.lookingAt()
                && version(Integer.parseInt(numbers.group(1)), Integer.parseInt(numbers.group(2))) >= largeBlocksSince;
        return Optional.of(new LinuxPreallocator(hasLargeBlocks ? CACHE_BLOCK_BYTES : 0));
    }

    private static int version(int major, int minor) {
        return major * 1000 + minor;
    }

    @Override
    public int stepBytes() {
        return STEP_BYTES;
    }

    @Override
    public boolean isReady() {
        return loaded().isPresent();
    }

    private static Optional<Loaded> loaded() {
        return Loading.RESULT.getNow(Optional.empty());
    }

    @Override
    public boolean isDiskCongested() {
        return WriteBackQueue.isLong(Path.of("/proc/meminfo"));
    }

    @Override
    public ByteBuffer zeroBlock() {
        return loaded().orElseThrow().zeros().slice(0, cacheBlockBytes);
    }

    @Override
    public void extend(Path file, long from, long to) throws IOException {
        Libc libc = loaded().orElseThrow().libc();
        int descriptor = libc.open(file.toString(), O_WRONLY | O_CLOEXEC);
        if (descriptor < 0) {
            throw lastError(libc, file);
        }
        try {
            if (libc.fallocate(descriptor, 0, from, to - from) < 0) {
                throw lastError(libc, file);
            }
        } finally {
            libc.close(descriptor);
        }
    }

    private static IOException lastError(Libc libc, Path file) {
        return new IOException(file + ": " + libc.strerror(Native.getLastError()));
    }
}
