package io.millrace.quorum.local;

import com.google.common.util.concurrent.Uninterruptibles;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.ImagePublisher;
import io.millrace.metadata.MetadataCommand;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.codec.CommandCodec;
import io.millrace.quorum.local.CommandQueue.Pending;
import io.millrace.quorum.local.LocalLogRecovery.Recovered;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadFactory;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The metadata log of a stand-alone broker. One thread applies, writes and publishes commands. Commands that arrive while it writes share the
 * next write and flush. Futures complete on this thread, so their callbacks must not block.
 *
 * <p>After a failed write or flush the end of the file is unknown. The log then fails all pending commands and accepts no more. Only a restart
 * of the process can tell what is on disk.
 */
public final class LocalMetadataLog implements MetadataLog {
    private static final Logger LOG = LoggerFactory.getLogger(LocalMetadataLog.class);

    /** Largest encoded command. One that creates 10,000 partitions is much smaller. */
    static final int MAX_COMMAND_BYTES = 8 << 20;

    private final CommandFiles files;
    private final CommandQueue queue;
    private final LogLimits limits;
    private final Thread thread;
    private final ImagePublisher publisher;
    private final CompletableFuture<Throwable> failure = new CompletableFuture<>();

    private LocalMetadataLog(CommandFiles files, ClusterImage image, LogLimits limits, ThreadFactory threads) {
        this.files = files;
        publisher = new ImagePublisher(image);
        this.limits = limits;
        queue = new CommandQueue(limits.queuedBytes());
        thread = threads.newThread(this::run);
    }

    /**
     * Recovers the image from the directory and starts the log's thread.
     *
     * @param metaDirectory created if absent
     * @throws CorruptMetadataException if a file has damage that a crash during the last write cannot explain
     * @throws IOException if the files cannot be read or written, or are in use by another process
     */
    public static LocalMetadataLog open(Path metaDirectory) throws IOException {
        return open(metaDirectory, 0);
    }

    /** Like {@link #open(Path)}, for a log that is known to have reached a version. */
    public static LocalMetadataLog open(Path metaDirectory, long minVersion) throws IOException {
        return open(
                metaDirectory,
                Thread.ofPlatform().name("metadata-log").factory(),
                LogLimits.DEFAULTS,
                CommandFile::open,
                minVersion);
    }

    static LocalMetadataLog open(
            Path metaDirectory, ThreadFactory threads, LogLimits limits, CommandFile.Opener opener, long minVersion)
            throws IOException {
        MetadataDirectory directory = MetadataDirectory.create(metaDirectory);
        if (ClusterFile.exists(metaDirectory)) {
            throw new IOException(
                    "The metadata in " + metaDirectory + " is that of a cluster, not of a stand-alone broker");
        }
        DirectoryLock lock = DirectoryLock.acquire(directory);
        try {
            Recovered recovered = LocalLogRecovery.recover(directory, minVersion);
            CommandFiles files = new CommandFiles(directory, lock, recovered, opener, limits);
            LocalMetadataLog log = new LocalMetadataLog(files, recovered.image(), limits, threads);
            log.thread.start();
            return log;
        } catch (IOException | RuntimeException e) {
            lock.close();
            throw e;
        }
    }

    @Override
    public ClusterImage image() {
        return publisher.image();
    }

    /**
     * {@inheritDoc} Also fails with an InvalidRequestException for a command of more than 8 MB, and with a (retriable) TimeoutException while
     * too many commands are pending.
     */
    @Override
    public CompletableFuture<Applied> submit(MetadataCommand command) {
        byte[] bytes = CommandCodec.encode(command, image().featureLevel());
        if (bytes.length > MAX_COMMAND_BYTES) {
            return CompletableFuture.failedFuture(new InvalidRequestException("A metadata change of " + bytes.length
                    + " bytes exceeds the maximum of " + MAX_COMMAND_BYTES + " bytes"));
        }
        CompletableFuture<Applied> future = new CompletableFuture<>();
        queue.put(new Pending(command, ByteBuffer.wrap(bytes), future));
        return future;
    }

    @Override
    public void subscribe(ImageListener listener) {
        publisher.subscribe(listener);
    }

    @Override
    public CompletableFuture<Throwable> failure() {
        return failure.copy();
    }

    /** Writes the pending commands, and returns when the files are closed. */
    @Override
    public void close() {
        queue.close(new KafkaStorageException("The metadata log is closed"));
        if (Thread.currentThread().equals(thread)) {
            return;
        }
        Uninterruptibles.joinUninterruptibly(thread);
    }

    private void run() {
        List<Pending> batch = List.of();
        try {
            for (batch = take(); !batch.isEmpty(); batch = take()) {
                commit(batch);
                batch = List.of(); // each of its futures holds an image, and the next command may be far away
                files.rollIfLarge(publisher.image());
            }
            files.close(publisher.image());
        } catch (IOException | RuntimeException | Error e) {
            fail(batch, e);
        }
    }

    private List<Pending> take() {
        return queue.take(limits.batchBytes());
    }

    private void commit(List<Pending> batch) throws IOException {
        List<UnpublishedCommand> unpublished = new ArrayList<>(batch.size());
        ClusterImage durable = publisher.image();
        CommandBatch entries = new CommandBatch(durable.version());
        ClusterImage latest = durable;
        for (Pending pending : batch) {
            UnpublishedCommand next = UnpublishedCommand.apply(latest, pending);
            if (next.changes(latest)) {
                latest = next.image();
                entries.add(latest.version(), pending.bytes());
            }
            unpublished.add(next);
        }
        if (entries.isEmpty() || tryToAppend(entries, latest.version() - durable.version())) {
            unpublished.forEach(this::publish);
        } else {
            KafkaStorageException diskFull =
                    new KafkaStorageException("The disk with the metadata directory " + files.directory() + " is full");
            batch.forEach(pending -> pending.future().completeExceptionally(diskFull));
        }
    }

    /** Returns false if the disk is full. The log is then unchanged and stays usable. */
    private boolean tryToAppend(CommandBatch entries, long commands) throws IOException {
        try {
            files.append(entries.toBytes(), commands);
            return true;
        } catch (NoSpaceException e) {
            LOG.warn("Rejecting {} metadata change(s): no space left for {}", commands, files.directory(), e);
            return false;
        }
    }

    private void publish(UnpublishedCommand command) {
        if (command.changes(publisher.image())) {
            publisher.publish(command.image(), command.delta());
        }
        command.complete();
    }

    private void fail(List<Pending> batch, Throwable cause) {
        LOG.error(
                "The metadata log in {} has failed and accepts no more changes until the broker restarts",
                files.directory(),
                cause);
        KafkaStorageException exception = new KafkaStorageException("The metadata log has failed: " + cause, cause);
        queue.close(exception);
        batch.forEach(pending -> pending.future().completeExceptionally(exception));
        for (List<Pending> rest = take(); !rest.isEmpty(); rest = take()) {
            rest.forEach(pending -> pending.future().completeExceptionally(exception));
        }
        files.closeAfterFailure();
        failure.complete(cause);
    }
}
