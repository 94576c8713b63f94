package io.millrace.storage.flush;

import io.millrace.storage.disk.PatientDisk;
import io.millrace.storage.flush.LogFlush.Flushed;
import io.millrace.storage.log.LogState;
import io.millrace.storage.log.Volume;
import io.millrace.storage.work.Inbox;
import io.millrace.storage.work.Worker;
import io.millrace.storage.work.Workers;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Flushes the logs of one log directory (group commit). Each round takes all logs with a request, and flushes each once or writes their new
 * data to the journal. Appends meanwhile wait for the next round. Runs on the flusher thread; {@link #request} and {@link #settle} are safe for
 * any thread.
 */
public final class Flusher implements Worker.Step {
    private final Volume volume;
    private final Journal journal;
    private final CompletableFuture<Void> replayed;
    private final Inbox<Request> inbox = new Inbox<>(Request.class);
    private final List<LogFlush> round = new ArrayList<>();
    private final List<Request> settling = new ArrayList<>();
    private final Worker worker;

    private static final class Request extends Inbox.Item {
        private final LogFlush log;

        /** Completes when the log's own files have everything. Null if the journal is enough. */
        private final @Nullable CompletableFuture<Void> settled;

        Request(LogFlush log, @Nullable CompletableFuture<Void> settled) {
            this.log = log;
            this.settled = settled;
        }
    }

    /**
     * Starts the thread.
     *
     * @param replayed completes when the journal of the last run has been written back to the logs
     */
    public Flusher(Volume volume, Journal journal, CompletableFuture<Void> replayed, Workers threads) {
        this.volume = volume;
        this.journal = journal;
        this.replayed = replayed;
        this.worker = threads.start("log-flusher " + volume.path(), this);
    }

    /** Requests a flush of everything written to a log so far. */
    public void request(LogFlush log) {
        if (log.request()) {
            inbox.put(new Request(log, null));
            worker.wake();
        }
    }

    /**
     * Flushes a log to its own files, so that the journal has nothing of it. Nothing may be written to the log meanwhile.
     *
     * @return completed on the flusher thread
     */
    public CompletableFuture<Void> settle(LogFlush log) {
        CompletableFuture<Void> settled = new CompletableFuture<>();
        return replayed.thenCompose(nothing -> {
            inbox.put(new Request(log, settled));
            worker.wake();
            return settled;
        });
    }

    @Override
    public boolean isIdle() {
        return inbox.isEmpty();
    }

    @Override
    public void died(Throwable cause) {
        volume.fail(cause);
    }

    @Override
    public boolean run() {
        int taken = 0;
        @Nullable Request request;
        while ((request = inbox.take()) != null) {
            taken++;
            take(request);
        }
        if (taken == 0) {
            return false;
        }
        try {
            if (!round.isEmpty() && volume.isOnline()) {
                long startNanos = System.nanoTime();
                flushRound();
                volume.flushTimes().add(System.nanoTime() - startNanos);
            }
            if (!settling.isEmpty() && volume.isOnline()) {
                settleAll();
            }
        } catch (IOException | RuntimeException e) {
            volume.fail(e);
        }
        round.clear();
        settling.forEach(this::complete);
        settling.clear();
        return true;
    }

    private void take(Request request) {
        LogFlush log = request.log;
        if (request.settled != null) {
            settling.add(request);
            return;
        }
        log.start();
        if (log.onClose() == null) {
            round.add(log);
        } else {
            round.remove(log); // from an earlier request of this round: the log's directory may soon be deleted
            close(log);
        }
    }

    private void complete(Request request) {
        CompletableFuture<Void> settled = request.settled;
        if (settled != null && volume.isOnline()) {
            settled.complete(null);
        } else if (settled != null) {
            settled.completeExceptionally(volume.offline());
        }
    }

    private void settleAll() throws IOException {
        List<LogFlush> logs = settling.stream().map(request -> request.log).toList();
        flush(logs);
        if (journal.logs().stream().anyMatch(logs::contains)) {
            clearJournal();
        }
    }

    private void close(LogFlush log) {
        Runnable onClose = log.onClose();
        journal.forget(log);
        try {
            log.close();
        } catch (IOException e) {
            volume.fail(e);
        }
        if (onClose != null) {
            onClose.run();
        }
    }

    private void flushRound() throws IOException {
        List<LogFlush> remaining = journal.take(round);
        if (!remaining.isEmpty()) {
            flush(remaining);
        }
        if (journal.isFull()) {
            clearJournal();
        }
    }

    /** Removes all entries from the journal. */
    private void clearJournal() throws IOException {
        flushJournaledLogs();
        journal.clear();
    }

    /** Flushes the logs whose data is only in the journal. */
    private void flushJournaledLogs() throws IOException {
        List<LogFlush> logs = journal.logs();
        if (!logs.isEmpty()) {
            flush(logs);
        }
    }

    /** Stops the thread after it has flushed everything requested before, and leaves no journal for the next start. */
    public void stop() {
        worker.stop();
        try {
            if (volume.isOnline()) {
                flushJournaledLogs();
                journal.delete();
            }
        } catch (IOException | RuntimeException e) {
            volume.fail(e);
        }
    }

    private void flush(List<LogFlush> logs) throws IOException {
        List<Flushed> results = ParallelFlush.flush(logs, volume.helpers());
        if (results.stream().anyMatch(Flushed::newDirectory)) {
            new PatientDisk(volume.disk()).syncDirectory(volume.topics());
        }
        for (int i = 0; i < logs.size(); i++) {
            LogState state = logs.get(i).state();
            if (results.get(i).newDirectory()) {
                state.directoryIsDurable();
            }
            state.flushed(results.get(i).end());
            state.advanceDurable(results.get(i).end());
        }
    }
}
