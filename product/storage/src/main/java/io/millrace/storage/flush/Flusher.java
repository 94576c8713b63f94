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
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Flushes the logs of one log directory (group commit). Each round takes all logs with a request, and flushes each once or writes their new
 * data to the journal. Appends meanwhile wait for the next round. Large flushes that no append waits for are {@link BackgroundFlushes}.
 * Runs on the flusher thread; {@link #request} and {@link #settle} are safe for any thread.
 */
public final class Flusher implements Worker.Step {
    private final Volume volume;
    private final Journal journal;
    private final CompletableFuture<Void> replayed;
    private final Inbox<Request> inbox = new Inbox<>(Request.class);
    private final List<LogFlush> round = new ArrayList<>();
    private final List<Request> settling = new ArrayList<>();
    private final List<LogFlush> closing = new ArrayList<>();
    private final BackgroundFlushes background;

    /** Requests from the inbox. Between rounds only those for the log that is being flushed in the background. */
    private final List<Request> requests = new ArrayList<>();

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
     * @param generation highest generation of the last run's journal
     * @param replayed completes when the journal of the last run has been written back to the logs
     */
    public Flusher(Volume volume, long generation, CompletableFuture<Void> replayed, Workers threads) {
        this.volume = volume;
        this.journal = new Journal(volume, generation, this::wake);
        this.replayed = replayed;
        this.background = new BackgroundFlushes(threads.blocking(), volume::nowMs, this::wake);
        this.worker = threads.start("log-flusher " + volume.path(), this);
    }

    public Worker worker() {
        return worker;
    }

    /** Safe for any thread. */
    public RecentWrites recentWrites() {
        return journal.recentWrites();
    }

    private void wake() {
        worker.wake();
    }

    /**
     * Completes when the records in the journal of the last run are flushed to their logs, and that journal is deleted. Until then no log may be
     * truncated, renamed or deleted. Safe for any thread.
     */
    public CompletableFuture<Void> whenReplayed() {
        return replayed;
    }

    /** Called once a second, by any thread. */
    public void tick() {
        journal.tick();
    }

    /** Requests a flush of everything written to a log so far. */
    public void request(LogFlush log) {
        if (log.request()) {
            inbox.put(new Request(log, null));
            worker.wake();
        }
    }

    /**
     * Flushes a log to its own files, and discards its entries in the journal. Nothing may be written to the log meanwhile.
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
        return inbox.isEmpty() && !background.hasFinished() && !journal.hasWork();
    }

    @Override
    public void died(Throwable cause) {
        volume.fail(cause);
    }

    @Override
    public boolean run() {
        boolean hasWork = background.hasFinished();
        if (hasWork) {
            finishBackgroundFlush();
        }
        @Nullable Request request;
        while ((request = inbox.take()) != null) {
            hasWork = true;
            requests.add(request); // before any log is started, so that none is in the round twice
        }
        if (!hasWork && !journal.hasWork()) {
            return false;
        }
        requests.removeIf(this::take);
        round.removeIf(this::moveToBackground);
        runRound();
        return true;
    }

    private void runRound() {
        try {
            if (!round.isEmpty() && volume.isOnline()) {
                long startNanos = System.nanoTime();
                flushRound();
                volume.flushTimes().add(System.nanoTime() - startNanos);
            }
            if ((!settling.isEmpty() || !closing.isEmpty()) && volume.isOnline()) {
                settleAll();
            }
            if (journal.isIncomplete() && volume.isOnline()) {
                deleteJournal();
            }
            journal.shorten();
            if (volume.isOnline()) {
                background.startNext();
            }
        } catch (IOException | RuntimeException e) {
            volume.fail(e);
        }
        round.clear();
        closing.forEach(this::close);
        closing.clear();
        settling.forEach(this::complete);
        settling.clear();
    }

    private void finishBackgroundFlush() {
        SlicedFlush finished = background.takeRunning();
        if (finished == null) {
            return;
        }
        try {
            Flushed result = finished.result();
            if (volume.isOnline()) {
                report(List.of(finished.log()), List.of(result));
            }
        } catch (IOException | RuntimeException e) {
            volume.fail(e);
        }
    }

    /** Returns false if the request has to wait. */
    private boolean take(Request request) {
        LogFlush log = request.log;
        if (background.isRunning(log)) {
            if (request.settled != null) {
                background.hurry();
            }
            return false;
        }
        if (request.settled != null) {
            settling.add(request);
            return true;
        }
        log.start();
        if (log.onClose() == null) {
            round.add(log);
        } else {
            background.remove(log);
            closing.add(log);
        }
        return true;
    }

    /** Returns false if the log stays in the round. One with entries in the journal does, because the journal uses its files. */
    private boolean moveToBackground(LogFlush log) {
        boolean moves = log.suitsBackground() && !journal.contains(log);
        if (moves) {
            background.add(log);
        } else {
            background.remove(log);
        }
        return moves;
    }

    private void complete(Request request) {
        CompletableFuture<Void> settled = request.settled;
        if (settled != null && volume.isOnline()) {
            settled.complete(null);
        } else if (settled != null) {
            settled.completeExceptionally(volume.offline());
        }
    }

    /** A closed log needs that too: its partition may come back to this directory, with other records at the same positions. */
    private void settleAll() throws IOException {
        List<LogFlush> settled = settling.stream().map(request -> request.log).toList();
        settled.forEach(background::remove);
        flush(Stream.concat(settled.stream(), closing.stream().filter(journal::contains))
                .distinct()
                .toList());
        journal.discard(Stream.concat(settled.stream(), closing.stream()).toList());
    }

    private void close(LogFlush log) {
        Runnable onClose = log.onClose();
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
        flush(journal.take(round));
        if (journal.isIncomplete()) {
            deleteJournal();
        }
    }

    private void deleteJournal() throws IOException {
        flush(journal.logs());
        journal.delete();
    }

    /** Stops the thread after it has flushed everything requested before, and leaves no journal for the next start. */
    public void stop() {
        worker.stop();
        background.hurry();
        finishBackgroundFlush();
        requests.removeIf(this::take);
        round.addAll(background.removeAll());
        runRound();
        try {
            if (volume.isOnline()) {
                deleteJournal();
            }
        } catch (IOException | RuntimeException e) {
            volume.fail(e);
        }
    }

    private void flush(List<LogFlush> logs) throws IOException {
        if (!logs.isEmpty()) {
            report(logs, ParallelFlush.flush(logs, volume.helpers()));
        }
    }

    private void report(List<LogFlush> logs, List<Flushed> results) throws IOException {
        if (results.stream().anyMatch(Flushed::newDirectory)) {
            new PatientDisk(volume.disk()).syncDirectory(volume.topics());
        }
        for (int i = 0; i < logs.size(); i++) {
            LogState state = logs.get(i).state();
            if (results.get(i).newDirectory()) {
                state.directoryIsDurable();
            }
            journal.flushed(logs.get(i));
            state.flushed(results.get(i).end());
            state.advanceDurable(results.get(i).end());
        }
    }
}
