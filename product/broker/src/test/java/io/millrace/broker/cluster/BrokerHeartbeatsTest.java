package io.millrace.broker.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.BrokerRegistration;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.FeatureLevel;
import io.millrace.metadata.MetadataCommand.CreateCluster;
import io.millrace.metadata.MetadataCommand.RegisterBroker;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.codec.ControllerRequestCodec;
import io.millrace.metadata.controller.ControllerTasks;
import io.millrace.metadata.controller.MoveScheduler;
import io.millrace.quorum.local.LocalMetadataLog;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The timer of an unfenced broker rests until the next heartbeat, and is woken for each one that is due earlier. */
class BrokerHeartbeatsTest {
    private static final long INTERVAL = TimeUnit.MINUTES.toNanos(10);
    private static final long SESSION = 5 * INTERVAL;
    private static final Uuid INCARNATION = new Uuid(3, 3);

    private final LocalMetadataLog metadata;
    private final BrokerHeartbeats heartbeats;
    private final long start;
    private Function<byte[], CompletableFuture<byte[]>> controller;
    private int wakeUps;

    BrokerHeartbeatsTest(@TempDir Path directory) throws IOException {
        metadata = LocalMetadataLog.open(directory);
        metadata.submit(new CreateCluster(Uuid.ONE_UUID, FeatureLevel.LATEST)).join();
        metadata.submit(new RegisterBroker(new BrokerRegistration(0, INCARNATION, 0, List.of(), null, false)))
                .join();
        var tasks = new ControllerTasks(
                metadata,
                new ControllerTasks.Settings(SESSION, false, SESSION, MoveScheduler.Settings.DISABLED),
                System::nanoTime);
        tasks.activate(1);
        controller = request -> ControllerRequestCodec.handle(
                tasks,
                () -> {
                    throw new IOException("There is no quorum");
                },
                _ -> -1,
                request);
        heartbeats = new BrokerHeartbeats(
                0, metadata, request -> controller.apply(request), () -> wakeUps++, INTERVAL, SESSION);
        start = System.nanoTime();
        assertThat(restAfterTick(0)).as("before it serves").isZero();
        CompletableFuture<Void> unfenced = heartbeats.serve(INCARNATION);
        assertThat(restAfterTick(0)).isEqualTo(INTERVAL);
        assertThat(unfenced).isCompleted();
        assertThat(wakeUps).isEqualTo(1);
        wakeUps = 0;
    }

    @AfterEach
    void close() {
        metadata.close();
    }

    private long restAfterTick(long nanos) {
        heartbeats.tick(start + nanos, Optional.of("0.controller"), 0);
        return heartbeats.restNanos(start + nanos);
    }

    @Test
    void restsUntilTheNextHeartbeat() {
        assertThat(restAfterTick(INTERVAL - 5)).isEqualTo(5);
        assertThat(restAfterTick(INTERVAL)).isEqualTo(INTERVAL);
        assertThat(wakeUps).isZero();
    }

    @Test
    void silenceOfOverASessionEndsOnlyWithTheLatestMetadata() {
        var latest = new CompletableFuture<ClusterImage>();
        var lagging = (MetadataLog) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {MetadataLog.class},
                (_, method, arguments) ->
                        method.getName().equals("latest") ? latest : method.invoke(metadata, arguments));
        var paused = new BrokerHeartbeats(0, lagging, controller, () -> {}, INTERVAL, 0);
        var _ = paused.serve(INCARNATION);
        paused.tick(start, Optional.of("0.controller"), 0);
        long resumed = System.nanoTime();

        paused.tick(start + INTERVAL, Optional.of("0.controller"), 0);
        assertThat(paused.lastResponseNanos() - resumed).isPositive();
        assertThat(paused.silentNanos(resumed)).isPositive();

        latest.complete(metadata.image());
        assertThat(paused.silentNanos(resumed)).isNegative();
    }

    @Test
    void wakesTheTimerWhenAHeartbeatFails() {
        var response = new CompletableFuture<byte[]>();
        controller = _ -> response;
        assertThat(restAfterTick(INTERVAL)).isEqualTo(INTERVAL);

        response.completeExceptionally(new IOException("refused"));

        assertThat(wakeUps).isEqualTo(1);
        assertThat(restAfterTick(INTERVAL)).isEqualTo(TimeUnit.MILLISECONDS.toNanos(200));
    }

    @Test
    void wakesTheTimerForAFailedLogDirectoryAndForAShutdown() {
        heartbeats.logDirsFailed(List.of(Uuid.ONE_UUID));
        assertThat(wakeUps).isEqualTo(1);

        assertThat(heartbeats.requestShutdown()).isNotDone();
        assertThat(wakeUps).isEqualTo(2);
        assertThat(heartbeats.restNanos(start)).isZero();
    }
}
