package io.millrace.quorum.ratis;

import io.millrace.quorum.local.DirectoryLock;
import io.millrace.quorum.ratis.DurableFileNames.Flusher;
import io.millrace.system.DurableFiles;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Prepares the files of the Raft group for Ratis at startup. Truncates a torn write at the end of the log, which Ratis would reject. Flushes all
 * files, because Ratis counts them as durable, but those of a killed process may be in the page cache only.
 */
final class QuorumLogRecovery {
    /** File of the group that Ratis locks while it runs. The broker locks one of this name in the directory above. */
    static final String LOCK = "in_use.lock";

    private static final Logger LOG = LoggerFactory.getLogger(QuorumLogRecovery.class);
    private static final int LOCK_ATTEMPTS = 50;
    private static final Duration LOCK_PAUSE = Duration.ofMillis(100);

    private QuorumLogRecovery() {}

    /**
     * Locks the files of voter and observer until the channel is closed.
     *
     * @throws IOException if another process uses them, or their recovery after a lost majority is incomplete
     */
    static FileChannel lock(Path metaDirectory) throws IOException {
        if (QuorumRecovery.isIncomplete(metaDirectory)) {
            throw new IOException("'millrace cluster recover' was interrupted in " + metaDirectory
                    + ". Run it again with --execute, then start the broker");
        }
        Path storage = RatisProperties.storage(metaDirectory);
        DurableFiles.createDirectory(storage);
        FileChannel lock = FileChannel.open(storage.resolve(LOCK), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        try {
            acquire(lock, metaDirectory);
            return lock;
        } catch (IOException e) {
            lock.close();
            throw e;
        }
    }

    /**
     * Does nothing if there are no files of the group yet.
     *
     * @throws IOException if another process uses the files, or has damage that a torn write at the end cannot explain
     */
    static void run(Path metaDirectory, Path group, Flusher flusher) throws IOException {
        if (!Files.isDirectory(group)) {
            return;
        }
        try (FileChannel lock =
                FileChannel.open(group.resolve(LOCK), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            acquire(lock, metaDirectory);
            setAsideStaleSegments(group);
            truncateTornWrite(group);
            DurableFileNames.flushTree(group, flusher);
            flusher.flush(RatisProperties.storage(metaDirectory));
            flusher.flush(metaDirectory);
        }
    }

    /** Retries for a while, because the last process of this broker may still be shutting down. */
    private static void acquire(FileChannel lock, Path metaDirectory) throws IOException {
        for (int attempt = 1; !DirectoryLock.tryLock(lock); attempt++) {
            if (attempt == LOCK_ATTEMPTS) {
                throw new IOException(
                        "The metadata directory " + metaDirectory
                                + " is in use by another process. Stop the broker that runs on this data directory, or choose another");
            }
            LockSupport.parkNanos(LOCK_PAUSE.toNanos());
        }
    }

    private static void setAsideStaleSegments(Path group) throws IOException {
        for (QuorumSegmentFile segment : QuorumSegmentFile.stale(group)) {
            Path aside = group.resolve("stale-" + segment.path().getFileName());
            LOG.warn(
                    "{} is left from an earlier state of this directory. Moving it to {}. Copy a data directory with 'rsync --delete'",
                    segment.path(),
                    aside);
            Files.move(segment.path(), aside, StandardCopyOption.REPLACE_EXISTING);
        }
    }

    private static void truncateTornWrite(Path group) throws IOException {
        List<QuorumSegmentFile> segments = QuorumSegmentFile.list(group);
        for (QuorumSegmentFile segment : segments) {
            QuorumSegmentReader reader = new QuorumSegmentReader(segment, segment.equals(segments.getLast()));
            while (reader.next() != null) {
                // reads up to the end, and fails if an entry is damaged
            }
            if (segment.isOpen() && reader.tornBytes() > 0) {
                truncate(segment.path(), reader);
            }
        }
    }

    private static void truncate(Path file, QuorumSegmentReader reader) throws IOException {
        LOG.warn(
                "Truncating {} to {} bytes: the {} bytes after them are an incomplete write",
                file,
                reader.position(),
                reader.tornBytes());
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            channel.truncate(reader.position());
            channel.force(true);
        }
    }
}
