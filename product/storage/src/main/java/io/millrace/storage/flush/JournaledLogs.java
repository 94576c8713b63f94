package io.millrace.storage.flush;

import io.millrace.storage.LogPosition;
import io.millrace.storage.log.Volume;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.stream.Stream;

/**
 * Tracks the logs with records that are durable only in the journal, and flushes them to their own files in the background. The log with
 * the oldest entry goes first. Positions count the bytes that were ever written to the journal. Used by the flusher thread.
 */
final class JournaledLogs {
    /** A small batch is flushed by one thread, so that the journal finds little in the disk's queue. Batches grow if that is too slow. */
    private static final int LOGS_PER_THREAD = 16;

    private final Volume volume;
    private final Runnable onFinished;

    /** The position of each log's oldest entry, in rising order. */
    private final SequencedMap<LogFlush, Long> waiting = new LinkedHashMap<>();

    /** The logs that are being flushed, in the same order. With further entries they are also among those that wait. */
    private final SequencedMap<LogFlush, Entries> running = new LinkedHashMap<>();

    private boolean isRunning;
    private volatile boolean finished;

    /** @param end the end of the last entry in the log */
    private record Entries(long oldestPosition, LogPosition end) {}

    /** @param onFinished called on another thread when {@link #finish} is due */
    JournaledLogs(Volume volume, Runnable onFinished) {
        this.volume = volume;
        this.onFinished = onFinished;
    }

    void add(LogFlush log, long position) {
        waiting.putIfAbsent(log, position);
    }

    /** Removes a log whose own files have all its entries. */
    void remove(LogFlush log) {
        waiting.remove(log);
        running.remove(log);
    }

    boolean contains(LogFlush log) {
        return waiting.containsKey(log) || running.containsKey(log);
    }

    int count() {
        return waiting.size() + running.size();
    }

    List<LogFlush> all() {
        return Stream.concat(running.keySet().stream(), waiting.keySet().stream())
                .distinct()
                .toList();
    }

    /** Returns the position of the oldest entry that a log's own files may lack. Without one, returns the journal's end. */
    long oldestPosition(long endPosition) {
        if (!running.isEmpty()) {
            return running.firstEntry().getValue().oldestPosition();
        }
        return waiting.isEmpty() ? endPosition : waiting.firstEntry().getValue();
    }

    /** True from {@link #start} until {@link #finish}. */
    boolean isRunning() {
        return isRunning;
    }

    /** Starts to flush at most so many logs, whose oldest entries are not behind a position. */
    void start(int logsMax, long lastPosition) {
        while (running.size() < logsMax
                && !waiting.isEmpty()
                && waiting.firstEntry().getValue() <= lastPosition) {
            Map.Entry<LogFlush, Long> oldest = waiting.pollFirstEntry();
            running.put(
                    oldest.getKey(),
                    new Entries(oldest.getValue(), oldest.getKey().covered()));
        }
        if (!running.isEmpty()) {
            isRunning = true;
            List<LogFlush> logs = new ArrayList<>(running.keySet());
            volume.helpers().execute(() -> flush(logs));
        }
    }

    private void flush(List<LogFlush> logs) {
        try {
            ParallelFlush.forEach(
                    logs, LogFlush::flushAhead, Math.ceilDiv(logs.size(), LOGS_PER_THREAD), volume.helpers());
            finished = true;
            onFinished.run();
        } catch (IOException | RuntimeException e) {
            volume.fail(e);
        }
    }

    /** Safe for any thread. */
    boolean hasFinished() {
        return finished;
    }

    /** Reports a finished flush to its logs. */
    void finish() throws IOException {
        finished = false;
        isRunning = false;
        for (Map.Entry<LogFlush, Entries> log : running.entrySet()) {
            log.getKey().flushedAhead(log.getValue().end());
        }
        running.clear();
    }
}
