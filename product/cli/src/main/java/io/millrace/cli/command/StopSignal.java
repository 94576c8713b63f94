package io.millrace.cli.command;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Handles Ctrl-C and SIGTERM while a command runs: stops the command, waits a limited time until it has finished, and then exits with
 * the exit code of the command.
 */
public final class StopSignal implements AutoCloseable {
    private final CountDownLatch finished = new CountDownLatch(1);
    private final Duration timeout;
    private volatile int exitCode = ExitCode.DONE;

    /** @param timeout for the command to finish after the signal */
    public StopSignal(Duration timeout) {
        this.timeout = timeout;
    }

    /** @param stop makes the command finish soon; runs on the JVM's shutdown thread */
    public void onSignal(Runnable stop) {
        Runtime.getRuntime().addShutdownHook(new Thread(() -> stopAndWait(stop), "stop"));
    }

    /** Reports that the command has finished, with its exit code. */
    public void finished(int code) {
        exitCode = code;
        finished.countDown();
    }

    @Override
    public void close() {
        finished.countDown();
    }

    private void stopAndWait(Runnable stop) {
        if (finished.getCount() == 0) {
            return;
        }
        stop.run();
        boolean finishedInTime;
        try {
            finishedInTime = finished.await(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            finishedInTime = false;
        }
        Runtime.getRuntime().halt(finishedInTime ? exitCode : ExitCode.FAILED);
    }
}
