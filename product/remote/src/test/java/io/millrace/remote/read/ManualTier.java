package io.millrace.remote.read;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.remote.RemoteLog;
import io.millrace.remote.RemoteSettings;
import io.millrace.remote.log.ManifestPages;
import io.millrace.remote.log.ObjectNames;
import io.millrace.remote.log.RemoteLogWriter;
import io.millrace.remote.log.RemoteSegment;
import io.millrace.remote.store.FaultyObjectStore;
import io.millrace.remote.store.MemoryObjectStore;
import io.millrace.storage.LogSlice;
import io.millrace.storage.PartitionLog;
import io.millrace.storage.SealedRange;
import io.millrace.storage.disk.Disk;
import io.millrace.storage.disk.FileRangeInput;
import io.millrace.storage.partition.RelocatableLog;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.PriorityBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/** Tiered storage in which nothing happens by itself: the test uploads, evicts, runs the downloads and moves the clock. */
public final class ManualTier {
    public static final int FETCH_WAIT_MS = 60_000;

    public final MemoryObjectStore objects = new MemoryObjectStore(() -> 0);
    public final FaultyObjectStore store = new FaultyObjectStore(objects, 1);

    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
    private final Queue<Timed> timers = new PriorityBlockingQueue<>(1, Comparator.comparingLong(Timed::dueMs));
    private final AtomicLong nowMs = new AtomicLong();
    private volatile RemoteSettings settings = settings(1 << 30, Long.MAX_VALUE);

    private record Timed(long dueMs, Runnable task) {}

    private static RemoteSettings settings(long cacheBytes, long bytesPerSecond) {
        return new RemoteSettings(1, Long.MAX_VALUE, 1, 0, 0, bytesPerSecond, 10, FETCH_WAIT_MS, 60_000, cacheBytes);
    }

    public void limit(long cacheBytes, long bytesPerSecond) {
        settings = settings(cacheBytes, bytesPerSecond);
    }

    public TieredReads open(Supplier<ClusterImage> image, Disk disk, Path... logDirs) {
        return new TieredReads(new ReadEnvironment(
                store,
                image,
                () -> settings,
                new ReadEnvironment.Space(disk, List.of(logDirs), 0, 8 << 20),
                new ReadEnvironment.Threads(
                        tasks::add,
                        tasks::add,
                        (delayMs, task) -> timers.add(new Timed(nowMs.get() + delayMs, task)),
                        () -> TimeUnit.MILLISECONDS.toNanos(nowMs.get()))));
    }

    public boolean hasTasks() {
        return !tasks.isEmpty();
    }

    /** Runs lookups and downloads until there are none. */
    public void run() {
        while (runOne()) {
            // A task may add others.
        }
    }

    public boolean runOne() {
        Runnable task = tasks.poll();
        if (task != null) {
            task.run();
        }
        return task != null;
    }

    /** Moves the clock, and runs the timers that are due, but not the tasks that they start. */
    public void advance(long ms) {
        long endMs = nowMs.addAndGet(ms);
        while (!timers.isEmpty() && timers.element().dueMs() <= endMs) {
            timers.remove().task().run();
        }
    }

    /** Uploads the sealed segments of a log that end at or before an offset, and returns the pointer to them. */
    public RemoteLog upload(PartitionLog log, long toOffset) throws IOException {
        var writer =
                new RemoteLogWriter(objects, new ObjectNames(log.partition().topicPartition() + "/", 0, 0));
        List<RemoteSegment> segments = new ArrayList<>();
        for (long offset = log.logStartOffset();
                offset < toOffset;
                offset = segments.getLast().endOffset()) {
            SealedRange range = log.sealedRange(offset, log.end().offset()).orElseThrow();
            LogSlice batches = range.batches();
            long end = batches.position() + batches.sizeInBytes();
            var segment = new RemoteLogWriter.NewSegment(
                    offset,
                    range.endOffset(),
                    batches.sizeInBytes(),
                    () -> new FileRangeInput(batches.channel()::read, batches.position(), end),
                    range.aborted(),
                    range.snapshot());
            segments.add(writer.write(segment, 0));
            batches.release();
        }
        return writer.append(RemoteLog.NONE, segments, ManifestPages.of(objects));
    }

    /** Evicts the segments before an offset from a log that knows its remote range. */
    public static void evict(PartitionLog log, long offset) {
        ((RelocatableLog) log).current().evict(offset).join();
    }

    /** Returns the first key with a suffix. */
    public String key(String suffix) {
        return objects.keys().stream()
                .filter(key -> key.endsWith(suffix))
                .findFirst()
                .orElseThrow();
    }

    public byte[] bytes(String key) throws IOException {
        try (InputStream in = objects.get(key, 0, Integer.MAX_VALUE)) {
            return in.readAllBytes();
        }
    }

    /** Changes one bit in the middle of an object. A second call repairs it. */
    public void flipBit(String key) throws IOException {
        byte[] bytes = bytes(key);
        bytes[bytes.length / 2] ^= 1;
        objects.put(key, bytes);
    }
}
