package io.millrace.storage.flush;

import io.millrace.storage.LogPosition;
import io.millrace.storage.disk.Disk;
import io.millrace.storage.journal.JournalFile;
import io.millrace.storage.log.Volume;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * One of the journal's two files, with the logs whose own files do not have its entries yet. Used by the flusher thread. Another thread flushes
 * the logs.
 */
final class JournalPart {
    private final JournalFile file;
    private final Path path;

    /** The logs with entries, and where their last entry ends. */
    private final Map<LogFlush, LogPosition> logs = new LinkedHashMap<>();

    /** Completes when all logs are flushed up to their last entry. */
    private CompletableFuture<Void> logsFlushed = CompletableFuture.completedFuture(null);

    private JournalPart(JournalFile file, Path path) {
        this.file = file;
        this.path = path;
    }

    static JournalPart create(Disk disk, Path path, long generation, ByteBuffer buffer) throws IOException {
        return new JournalPart(JournalFile.create(disk, path, generation, buffer), path);
    }

    JournalFile file() {
        return file;
    }

    void add(LogFlush log, LogPosition end) {
        logs.put(log, end);
    }

    Set<LogFlush> logs() {
        return logs.keySet();
    }

    /** Starts to flush the logs on another thread. No entries are added until {@link #restart}. */
    void flushLogs(Volume volume) {
        Set<LogFlush> unflushed = Set.copyOf(logs.keySet());
        CompletableFuture<Void> flushed = new CompletableFuture<>();
        logsFlushed = flushed;
        volume.helpers().execute(() -> {
            try {
                for (LogFlush log : unflushed) {
                    log.flushAhead();
                }
                flushed.complete(null);
            } catch (IOException | RuntimeException e) {
                volume.fail(e);
            }
        });
    }

    /** Whether the last {@link #flushLogs} has completed, or was not necessary. */
    boolean logsAreFlushed() {
        return logsFlushed.isDone();
    }

    /** Reports the completed flush to the logs. */
    void releaseLogs() throws IOException {
        for (Map.Entry<LogFlush, LogPosition> log : logs.entrySet()) {
            log.getKey().flushedAhead(log.getValue());
        }
        logs.clear();
    }

    /** Removes all entries durably. All logs have been flushed. */
    void restart(long generation) throws IOException {
        logs.clear();
        logsFlushed = CompletableFuture.completedFuture(null);
        file.restart(generation);
    }

    /** Deletes the file. The caller makes this durable. */
    void delete(Disk disk) throws IOException {
        file.close();
        disk.delete(path);
    }
}
