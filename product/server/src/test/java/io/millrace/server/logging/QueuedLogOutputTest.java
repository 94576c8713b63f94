package io.millrace.server.logging;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.util.LogbackMDCAdapter;
import ch.qos.logback.core.AppenderBase;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class QueuedLogOutputTest {
    private final CompletableFuture<Void> isRead = new CompletableFuture<>();
    private final Queue<String> lines = new ConcurrentLinkedQueue<>();

    private final class BlockedOutput extends AppenderBase<ILoggingEvent> {
        @Override
        protected void append(ILoggingEvent event) {
            isRead.join();
            lines.add(event.getFormattedMessage());
        }
    }

    @Test
    void neitherLoggingNorStoppingWaitsForABlockedOutputAndDroppedLinesAreCounted() {
        var context = new LoggerContext();
        context.setMDCAdapter(new LogbackMDCAdapter());
        var output = new BlockedOutput();
        output.start();
        Logger log = context.getLogger(Logger.ROOT_LOGGER_NAME);
        log.addAppender(output);
        var queued = new QueuedLogOutput(context, output);

        for (int i = 0; i < QueuedLogOutput.LINES_MAX + 7; i++) {
            log.info("line {}", i);
        }
        queued.stop(Duration.ofMillis(1));
        assertThat(lines).isEmpty();

        isRead.complete(null);
        queued.stop(Duration.ofMinutes(1));
        log.info("after the stop");

        assertThat(lines)
                .hasSize(QueuedLogOutput.LINES_MAX + 2)
                .startsWith("line 0", "Dropped 7 lines of the log, because its output was not read in time", "line 1")
                .endsWith("line " + (QueuedLogOutput.LINES_MAX - 1), "after the stop");
    }
}
