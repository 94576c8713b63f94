package io.millrace.benchmarks.compare;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.io.IOException;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/**
 * Emulates a full page cache: holds memory, and frees as much of it as the machine takes. A server then gets pages that were in use a moment
 * ago, as when Linux evicts old ones. Used by one thread at a time.
 */
final class EvictedMemory implements AutoCloseable {
    static final int PAGE_BYTES = (int) call(link("getpagesize", FunctionDescriptor.of(JAVA_INT)));

    private static final Duration INTERVAL = Duration.ofMillis(10);
    private static final int HUGE_PAGE_BYTES = 2 << 20;
    private static final int MADV_DONTNEED = 4;
    private static final int MADV_HUGEPAGE = 14;

    private final MethodHandle madvise = link("madvise", FunctionDescriptor.of(JAVA_INT, ADDRESS, JAVA_LONG, JAVA_INT));
    private final long capacity;
    private final MemorySegment start;
    private long held;

    /** Takes no memory before {@link #fill}. */
    EvictedMemory(long bytes) {
        capacity = wholePages(bytes);
        // Unlike Arena.allocate, this does not write to the memory.
        MemorySegment allocation = ((MemorySegment) call(
                link("aligned_alloc", FunctionDescriptor.of(ADDRESS, JAVA_LONG, JAVA_LONG)),
                (long) HUGE_PAGE_BYTES,
                capacity));
        if (allocation.address() == 0) {
            throw new IllegalStateException("Cannot reserve " + capacity + " bytes of memory");
        }
        start = allocation.reinterpret(capacity);
        if (!advise(0, capacity, MADV_HUGEPAGE)) {
            System.err.println("Linux has no huge pages here, so an emulated page cache takes more CPU from the loads");
        }
    }

    /**
     * Takes all its memory, and evicts until the result is closed.
     *
     * @param leadBytesMax how much may be freed beyond the growth of the page cache
     */
    LoadThreads fill(long leadBytesMax) throws IOException {
        takeAll();
        long sum = held + cachedBytes();
        long freeAtStart = largeFreeBytes();
        var eviction = new LoadThreads();
        eviction.start(() -> {
            long freeMax = freeAtStart;
            while (eviction.isRunning()) {
                long free = largeFreeBytes();
                freeMax = Math.max(freeMax, free);
                shrinkTo(keptBytes(held - (freeMax - free), sum - cachedBytes(), leadBytesMax));
                Thread.sleep(INTERVAL);
            }
        });
        return eviction;
    }

    /**
     * Returns how much to keep. Negative if the page cache has grown by more than the capacity.
     *
     * @param unneeded what is left after the free memory is restored
     * @param uncached the capacity less the growth of the page cache
     */
    static long keptBytes(long unneeded, long uncached, long leadBytesMax) {
        return uncached < 0 ? uncached : Math.max(unneeded, Math.max(0, uncached - leadBytesMax));
    }

    void takeAll() {
        start.asSlice(held).fill((byte) 1);
        held = capacity;
    }

    private static long cachedBytes() throws IOException {
        return ServerProcesses.procBytes("meminfo", "Cached");
    }

    /**
     * The free memory that a virtual machine returns to its host. Linux uses the last freed block first, so no server gets returned memory while this
     * does not fall. The growth of the page cache is no measure for that: hundreds of MB of what is freed stay in lists of each CPU.
     */
    private static long largeFreeBytes() throws IOException {
        long bytes = 0;
        for (String zone : Files.readAllLines(Path.of("/proc/buddyinfo"))) {
            // "Node 0, zone Normal", and the number of free blocks of 1, 2, 4, ... pages
            String[] fields = zone.strip().split(" +", -1);
            long block = PAGE_BYTES;
            for (int field = 4; field < fields.length; field++, block *= 2) {
                bytes += block < HUGE_PAGE_BYTES ? 0 : block * Long.parseLong(fields[field]);
            }
        }
        return bytes;
    }

    void shrinkTo(long bytes) throws IOException {
        if (bytes < 0) {
            throw new IOException("A round has written more than the " + (capacity >> 20)
                    + " MB of the emulated page cache. Lower --seconds, or use --page-cache no");
        }
        long kept = wholePages(bytes);
        if (kept < held) {
            if (!advise(kept, held - kept, MADV_DONTNEED)) {
                throw new IOException("Cannot free " + (held - kept) + " bytes: madvise has failed");
            }
            held = kept;
        }
    }

    private static long wholePages(long bytes) {
        return bytes - bytes % HUGE_PAGE_BYTES;
    }

    private boolean advise(long from, long bytes, int advice) {
        return (int) call(madvise, start.asSlice(from), bytes, advice) == 0;
    }

    private static MethodHandle link(String name, FunctionDescriptor signature) {
        Linker linker = Linker.nativeLinker();
        return linker.downcallHandle(linker.defaultLookup().findOrThrow(name), signature);
    }

    private static Object call(MethodHandle function, Object... arguments) {
        try {
            return function.invokeWithArguments(arguments);
        } catch (Throwable e) {
            throw new IllegalStateException("Cannot call the C library", e);
        }
    }

    @Override
    public void close() {
        call(link("free", FunctionDescriptor.ofVoid(ADDRESS)), start);
    }
}
