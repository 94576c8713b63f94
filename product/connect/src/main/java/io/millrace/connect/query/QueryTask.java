package io.millrace.connect.query;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.source.SourceRecord;
import org.apache.kafka.connect.source.SourceTask;
import org.jspecify.annotations.Nullable;

/** Keeps the process of a query running while Kafka Connect polls. A pause is not told to a task: only the polls end. */
public final class QueryTask extends SourceTask {
    /** Of the connector's configuration, which does not change with each release. */
    static final String VERSION = "1";

    private static final Duration POLL_TIME = Duration.ofMillis(500);
    private static final Duration PAUSE_AFTER = Duration.ofMillis(1_500);

    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().daemon().name("query-pause").factory());

    /** This and the following fields are guarded by this object. */
    private Map<String, String> config = Map.of();

    private @Nullable QueryProcess process;
    private Future<?> pause = CompletableFuture.completedFuture(null);

    @Override
    public String version() {
        return VERSION;
    }

    @Override
    public synchronized void start(Map<String, String> settings) {
        config = settings;
    }

    @Override
    public synchronized List<SourceRecord> poll() throws InterruptedException {
        if (timer.isShutdown()) {
            return List.of();
        }
        pause.cancel(false);
        if (process == null) {
            process = new QueryProcess(config, List.of());
        }
        if (process.awaitEnd(POLL_TIME)) {
            throw new ConnectException(process.failure().orElse("The process of the query was stopped."));
        }
        pause = timer.schedule(this::endProcess, PAUSE_AFTER.toMillis(), TimeUnit.MILLISECONDS);
        return List.of();
    }

    private synchronized void endProcess() {
        if (process != null) {
            process.close();
            process = null;
        }
    }

    @Override
    public synchronized void stop() {
        timer.shutdownNow();
        endProcess();
    }
}
