package io.millrace.storage.log;

import io.millrace.storage.FlushTimes;
import io.millrace.storage.LogStore;
import io.millrace.storage.LogStoreConfig;
import io.millrace.storage.disk.Disk;
import io.millrace.storage.disk.DiskFault;
import io.millrace.storage.disk.OpenFiles;
import io.millrace.storage.disk.Preallocator;
import io.millrace.storage.log.LogState.Refusal;
import io.millrace.storage.segment.IndexWriteException;
import io.millrace.storage.work.BackgroundRate;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The state of one log directory that all of its workers share: paths, disk, configuration, free space, the logs assigned to it,
 * and whether it is online. The first failure of its disk takes it offline until the broker restarts, because the contents of a
 * file are unknown after a failed flush. Safe for any thread.
 */
public final class Volume {
    private static final Logger LOG = LoggerFactory.getLogger(Volume.class);
    private static final long WARNING_INTERVAL_MS = 1_000;
    private static final long MAX_DEFAULT_RESERVE_BYTES = 1 << 30;

    private static final long MAX_METADATA_RESERVE_BYTES = 256 << 20;
    private static final long ROLL_BYTES = 128 << 10;

    /** Name of the directory that has the logs. */
    public static final String TOPICS = "topics";

    public static final String JOURNAL = "journal";

    /** Name of the file that {@link Checkpoint} describes. */
    public static final String CHECKPOINT = "checkpoint";

    private final Path path;
    private final Disk disk;
    private final OpenFiles openFiles;
    private final LogStoreConfig config;
    private final Executor helpers;
    private final LogDirectoryNames names;
    private final CleanedOffsets cleanedOffsets;
    private final CheckpointFile checkpointFile;
    private final Optional<Preallocator> preallocator;
    private final Map<String, TopicIdPartition> assigned = new ConcurrentHashMap<>();
    private final Queue<LogState> changedLogs = new ConcurrentLinkedQueue<>();
    private volatile long producerIdExpirationMs;

    private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
    private final AtomicReference<@Nullable Consumer<Throwable>> onFailure = new AtomicReference<>();
    private final AtomicLong lastTemporaryFailureMs = new AtomicLong();

    private final AtomicLong appendedBytes = new AtomicLong();
    private final FlushTimes flushTimes = new FlushTimes();
    private volatile DamageReports damageReports = DamageReports.NONE;
    private volatile Space space = Space.ENOUGH;
    private volatile long totalBytes;
    /** Free bytes above the reserve at the last check, less the bytes written since. */
    private final AtomicLong remainingSpace = new AtomicLong();

    private enum Space {
        ENOUGH,

        /** Only the reserve is free. */
        SHORT,

        /** Only the part of the reserve for the metadata is free. */
        OUT
    }

    /** Opens a log directory that the caller has locked. */
    public Volume(Path path, OpenFiles openFiles, LogStoreConfig config, Executor helpers) throws IOException {
        this.path = path;
        this.disk = openFiles.disk();
        this.openFiles = openFiles;
        this.config = config;
        this.helpers = helpers;
        this.checkpointFile = new CheckpointFile(path);
        this.producerIdExpirationMs = config.producerIdExpirationMs();
        disk.createDirectories(topics());
        disk.createDirectories(journal());
        syncNames();
        boolean ignoresCase = disk.exists(path.resolve(TOPICS.toUpperCase(Locale.ROOT)));
        this.names = new LogDirectoryNames(ignoresCase, disk.list(topics()));
        this.cleanedOffsets = CleanedOffsets.in(disk, path);
        this.preallocator = config.preallocates() ? disk.preallocator(path) : Optional.empty();
    }

    /**
     * Makes all file names durable. A killed process can leave changed names in the page cache only (renamed checkpoints, new
     * logs, deleted journals), and recovery relies on them.
     */
    private void syncNames() throws IOException {
        disk.syncDirectory(path);
        disk.syncDirectory(topics());
        disk.syncDirectory(journal());
    }

    public Path path() {
        return path;
    }

    public Path topics() {
        return path.resolve(TOPICS);
    }

    public Path pathOf(TopicIdPartition partition) {
        return topics().resolve(names.directoryOf(LogNames.of(partition)));
    }

    /** Lets other logs use the path of a log whose directory is durably gone. */
    public void releasePath(Path logPath) {
        names.release(String.valueOf(logPath.getFileName()));
    }

    public Path journal() {
        return path.resolve(JOURNAL);
    }

    public CheckpointFile checkpointFile() {
        return checkpointFile;
    }

    /** Returns a new path for a deleted log. */
    public Path newDeletedPath(Path logPath) {
        return topics().resolve(LogNames.ofDeleted(String.valueOf(logPath.getFileName())));
    }

    /** Returns a new path for the future log of a move. */
    public Path newFutureLogPath(TopicIdPartition partition) {
        return topics().resolve(LogNames.ofFutureLog(partition.topicPartition()));
    }

    public Disk disk() {
        return disk;
    }

    public OpenFiles openFiles() {
        return openFiles;
    }

    public LogStoreConfig config() {
        return config;
    }

    public long producerIdExpirationMs() {
        return producerIdExpirationMs;
    }

    public void expireProducersAfter(long idleMs) {
        producerIdExpirationMs = idleMs;
    }

    /** Runs blocking work in parallel. */
    public Executor helpers() {
        return helpers;
    }

    public long nowMs() {
        return config.clock().millis();
    }

    /** The time of day for decisions that delete for good. */
    public long expiryMs() {
        return config.clock().expiryMs();
    }

    /** Monotonic time for durations. */
    public long steadyMs() {
        return config.clock().steadyMs();
    }

    public CleanedOffsets cleanedOffsets() {
        return cleanedOffsets;
    }

    /** The logs of this directory, also those without files yet, by {@link LogNames#of}. */
    public Map<String, TopicIdPartition> assigned() {
        return assigned;
    }

    /** The open logs that have changed since their last checkpoint. */
    public Queue<LogState> changedLogs() {
        return changedLogs;
    }

    public boolean has(TopicIdPartition partition) {
        return partition.equals(assigned.get(LogNames.of(partition)));
    }

    public boolean isOnline() {
        return failure.get() == null;
    }

    /** Sets the listener that is called once when the directory goes offline, or now if it is offline already. */
    public void onFailure(Consumer<Throwable> listener) {
        onFailure.set(listener);
        Throwable cause = failure.get();
        if (cause != null) {
            reportFailure(cause);
        }
    }

    private void reportFailure(Throwable cause) {
        Consumer<Throwable> listener = onFailure.getAndSet(null);
        if (listener != null) {
            listener.accept(cause);
        }
    }

    /** Takes the directory offline until the broker restarts. */
    public void fail(Throwable cause) {
        if (failure.compareAndSet(null, cause)) {
            LOG.error("The log directory {} has failed and is offline until the broker is restarted", path, cause);
            if (cause instanceof NoSuchFileException missing) {
                LOG.warn(
                        "{} has vanished. Check that the disk is mounted, and that no other program deletes files."
                                + " Then restart the broker, which repairs its logs from other replicas",
                        missing.getFile());
            }
            reportFailure(cause);
        }
    }

    /** Handles a failed read: takes the directory offline if the disk has failed. */
    public void failedToRead(IOException cause) {
        if (DiskFault.of(cause) == DiskFault.DISK_FAILED && !(cause instanceof NoSuchFileException)) {
            fail(cause);
        }
    }

    public void reportDamageTo(DamageReports receiver) {
        damageReports = receiver;
    }

    /** See {@link DamageReports#suspect}. */
    public CompletableFuture<Void> suspect(
            TopicIdPartition log, long fromOffset, long toOffset, DamageReports.Evidence evidence) {
        return damageReports.suspect(log, fromOffset, toOffset, evidence);
    }

    /**
     * Handles a failed read of a segment or its indexes, or an invalid batch in it. A check finds out whether that range is damaged, or the
     * disk has failed.
     *
     * @param toOffset the last offset that the reader needed
     */
    public void failedToRead(TopicIdPartition log, long fromOffset, long toOffset, Exception cause) {
        boolean isHarmless = cause instanceof NoSuchFileException
                || (cause instanceof IOException failure && DiskFault.mayPass(failure));
        if (cause instanceof IndexWriteException) {
            fail(cause);
        } else if (!isHarmless) {
            var _ = suspect(log, fromOffset, toOffset, DamageReports.Evidence.FAILED_READ);
        }
    }

    public FlushTimes flushTimes() {
        return flushTimes;
    }

    public long appendedBytes() {
        return appendedBytes.get();
    }

    public BackgroundRate.Totals totals() {
        return new BackgroundRate.Totals(
                appendedBytes.get(), flushTimes.buckets().stream().reduce(0L, Long::sum), flushTimes.totalNanos());
    }

    public KafkaStorageException offline() {
        return new KafkaStorageException("the log directory " + path + " is offline", failure.get());
    }

    /**
     * Handles a failed file operation: takes the directory offline only if the disk has failed.
     *
     * @return the error for the request
     */
    public Refusal failed(IOException cause) {
        String message = switch (DiskFault.of(cause)) {
            case DISK_FULL -> {
                if (space == Space.ENOUGH) {
                    LOG.warn(
                            "The volume of {} is full. Appends are rejected until space is free: {}",
                            path,
                            cause.getMessage());
                    space = Space.SHORT;
                }
                yield "the volume of " + path + " is full";
            }
            case TRANSIENT -> {
                long now = steadyMs();
                if (now - lastTemporaryFailureMs.getAndSet(now) >= WARNING_INTERVAL_MS) {
                    LOG.warn("{}: a request failed and can be retried: {}", path, cause.getMessage());
                }
                yield "the broker could not use a file for now: " + cause.getMessage();
            }
            case DISK_FAILED -> {
                fail(cause);
                yield "the log directory " + path + " is offline";
            }
        };
        return new Refusal(Errors.KAFKA_STORAGE_ERROR, message);
    }

    /** Size of the volume at the last check of its free space, 0 before that. */
    public long totalBytes() {
        return totalBytes;
    }

    public boolean isShortOfSpace() {
        return space != Space.ENOUGH;
    }

    /** Accounts for bytes that are about to be written. Returns false if they would use the reserve. */
    public boolean takesSpace(int bytes) {
        appendedBytes.addAndGet(bytes);
        long remaining = remainingSpace.addAndGet(-bytes);
        boolean mayBeLess = switch (space) {
            case ENOUGH -> remaining < 0;
            case SHORT -> reachesMetadataReserve(remaining);
            case OUT -> false;
        };
        if (mayBeLess) {
            checkSpace();
        }
        return !isShortOfSpace();
    }

    /** Whether only the last part of the reserve is free. No leader may use that, because the broker stops if it cannot write its metadata. */
    public boolean isOutOfSpace() {
        return space == Space.OUT;
    }

    /** Followers get a little more, so that among equal disks the leader is the first to reject an append. A coordinator then keeps its state. */
    public boolean isOutOfSpaceForFollowers() {
        return isOutOfSpace() && reachesMetadataReserve(remainingSpace.get() + metadataReserveBytes() / 4);
    }

    /** Whether the space suffices for a new segment, so that an active one without records can be deleted. */
    public boolean hasSpaceForRoll() throws IOException {
        return !isShortOfSpace() || disk.usableBytes(path) >= ROLL_BYTES;
    }

    private boolean reachesMetadataReserve(long aboveReserve) {
        return Math.max(0, aboveReserve + reserveBytes(config, totalBytes)) < metadataReserveBytes();
    }

    private long metadataReserveBytes() {
        return Math.min(reserveBytes(config, totalBytes) / 2, MAX_METADATA_RESERVE_BYTES);
    }

    public Optional<Preallocator> preallocator() {
        return preallocator;
    }

    /** Whether a tenth of the volume, besides the reserve, stays free if this much is preallocated. Reads the free space. */
    public boolean mayPreallocate(long bytes) {
        checkSpace();
        return mayPlanPreallocation(bytes);
    }

    /** As {@link #mayPreallocate}, but estimated from the last check of the free space. */
    public boolean mayPlanPreallocation(long bytes) {
        return remainingSpace.get() - bytes >= totalBytes / 10;
    }

    /** Whether so little is free that other logs may soon need the preallocated space. The distance to a tenth keeps logs from alternating. */
    public boolean needsPreallocatedSpace() {
        return remainingSpace.get() < totalBytes / 20;
    }

    /** Bytes of the volume that appends must leave free. */
    public long reserveBytes() throws IOException {
        return reserveBytes(config, disk.totalBytes(path));
    }

    /** Bytes to leave free on a volume of a given size: as configured, or 1 % and at most 1 GiB. */
    public static long reserveBytes(LogStoreConfig config, long totalBytes) {
        return config.reserveBytes() >= 0
                ? config.reserveBytes()
                : Math.min(MAX_DEFAULT_RESERVE_BYTES, totalBytes / 100);
    }

    /** Reads the free space of the volume. */
    public void checkSpace() {
        try {
            totalBytes = disk.totalBytes(path);
            long left = disk.usableBytes(path) - reserveBytes(config, totalBytes);
            remainingSpace.set(left);
            boolean isShort = left < 0;
            if (isShort != isShortOfSpace()) {
                LOG.warn(
                        "The volume of {} {}",
                        path,
                        isShort ? "is nearly full. Appends are rejected" : "has free space again");
            }
            boolean isOut = reachesMetadataReserve(left);
            if (isOut && !isOutOfSpace()) {
                LOG.warn(
                        "The volume of {} has space only for the metadata. Offset commits and transactions are rejected too",
                        path);
            }
            space = isOut ? Space.OUT : isShort ? Space.SHORT : Space.ENOUGH;
        } catch (IOException e) {
            LOG.warn("Cannot read the free space of the volume of {}: {}", path, e.toString());
        }
    }

    /**
     * Describes the directory.
     *
     * @param futureLogs the logs that are moving here
     */
    public LogStore.Directory describe(
            Map<TopicIdPartition, LogStore.LogSize> logs, Map<TopicIdPartition, LogStore.LogSize> futureLogs) {
        long total = -1;
        long usable = -1;
        try {
            total = disk.totalBytes(path);
            usable = disk.usableBytes(path);
        } catch (IOException e) {
            LOG.warn("Cannot read the size of the volume of {}", path, e);
        }
        return new LogStore.Directory(path, isOnline(), logs, futureLogs, total, usable, isShortOfSpace());
    }
}
