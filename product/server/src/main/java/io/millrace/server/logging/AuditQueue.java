package io.millrace.server.logging;

import ch.qos.logback.classic.AsyncAppender;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggingEvent;
import java.nio.file.Path;
import java.time.Instant;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Queues the lines of an audit file, and never blocks. Its last place is kept for a line that counts those that did not fit. */
final class AuditQueue extends AsyncAppender {
    private static final Logger LOG = LoggerFactory.getLogger(AuditQueue.class);
    private static final int STOP_WAIT_MS = 10_000;

    private final Path file;

    /** The end of the queue, while lines are being lost. */
    private @Nullable Gap gap;

    AuditQueue(Path file, int linesMax) {
        this.file = file;
        setNeverBlock(true);
        setQueueSize(linesMax);
        setDiscardingThreshold(0);
        setMaxFlushTime(STOP_WAIT_MS);
    }

    @Override
    protected synchronized void append(ILoggingEvent event) {
        if (getRemainingCapacity() > 1) {
            gap = null;
            super.append(event);
        } else if (gap == null) {
            gap = new Gap();
            super.append(gap);
            LOG.warn(
                    "{} loses lines, because its disk is too slow. Set audit.log.file to a file on another disk", file);
        } else {
            gap.lines++;
        }
    }

    /** Gets its text when it is written. Its count is final then, because the queue is empty behind it. */
    private final class Gap extends LoggingEvent {
        private final Instant start = Instant.now();
        private long lines = 1;

        Gap() {
            setInstant(start);
        }

        @Override
        public void prepareForDeferredProcessing() {
            // Nothing of this line depends on the thread that adds it.
        }

        @Override
        public String getFormattedMessage() {
            synchronized (AuditQueue.this) {
                return "{\"time\":\"" + start + "\",\"event\":\"lost\",\"lines\":" + lines + '}';
            }
        }
    }
}
