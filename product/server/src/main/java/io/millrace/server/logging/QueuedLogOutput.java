package io.millrace.server.logging;

import ch.qos.logback.classic.AsyncAppender;
import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.core.Appender;
import ch.qos.logback.core.AppenderBase;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.slf4j.LoggerFactory;

/**
 * Writes the log of a broker on a thread of its own, so that no other thread waits if nobody reads the output. Lines that do not fit into the
 * queue are dropped, and a later line has their number. Safe for any thread.
 */
public final class QueuedLogOutput {
    static final int LINES_MAX = 4_096;

    private final LoggerContext loggers;
    private final Appender<ILoggingEvent> output;
    private final AsyncAppender queue = new Queue();

    /** Guarded by this object, as is the next field. */
    private int waiting;

    private long dropped;

    /** Puts a queue before the output of {@link ConsoleLogging}. Empty if logback is configured in another way. */
    public static Optional<QueuedLogOutput> start() {
        if (!(LoggerFactory.getILoggerFactory() instanceof LoggerContext context)) {
            return Optional.empty();
        }
        return Optional.ofNullable(context.getLogger(Logger.ROOT_LOGGER_NAME).getAppender(ConsoleLogging.APPENDER))
                .map(output -> new QueuedLogOutput(context, output));
    }

    QueuedLogOutput(LoggerContext context, Appender<ILoggingEvent> output) {
        this.loggers = context;
        this.output = output;
        var writer = new Writer();
        writer.setContext(context);
        writer.start();
        queue.setContext(context);
        queue.setQueueSize(LINES_MAX);
        queue.setDiscardingThreshold(0);
        queue.addAppender(writer);
        queue.start();
        replace(output, queue);
    }

    private void replace(Appender<ILoggingEvent> before, Appender<ILoggingEvent> after) {
        Logger root = loggers.getLogger(Logger.ROOT_LOGGER_NAME);
        root.addAppender(after);
        root.detachAppender(before);
    }

    private final class Queue extends AsyncAppender {
        @Override
        protected void append(ILoggingEvent event) {
            if (reserve()) {
                super.append(event);
            }
        }
    }

    private final class Writer extends AppenderBase<ILoggingEvent> {
        @Override
        protected void append(ILoggingEvent event) {
            output.doAppend(event);
            long lines = takeDropped();
            if (lines > 0) {
                output.doAppend(new LoggingEvent(
                        Logger.FQCN,
                        loggers.getLogger(QueuedLogOutput.class),
                        Level.WARN,
                        "Dropped " + lines + " lines of the log, because its output was not read in time",
                        null,
                        new Object[0]));
            }
            written();
        }
    }

    private synchronized boolean reserve() {
        if (waiting == LINES_MAX) {
            dropped++;
            return false;
        }
        waiting++;
        return true;
    }

    private synchronized long takeDropped() {
        long lines = dropped;
        dropped = 0;
        return lines;
    }

    private synchronized void written() {
        waiting--;
        notifyAll();
    }

    /** Returns whether all lines were written in time. */
    public synchronized boolean awaitWritten(Duration timeout) {
        long endNanos = System.nanoTime() + timeout.toNanos();
        try {
            for (long left = timeout.toNanos(); waiting > 0 && left > 0; left = endNanos - System.nanoTime()) {
                TimeUnit.NANOSECONDS.timedWait(this, left);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return waiting == 0;
    }

    /** Writes the waiting lines, and removes the queue. If the output is blocked, the queue stays, so that the process can end. */
    public void stop(Duration timeout) {
        if (awaitWritten(timeout)) {
            replace(queue, output);
            queue.stop();
        }
    }
}
