package io.millrace.metadata.controller;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import io.millrace.metadata.BrokerRegistration;
import io.millrace.metadata.BrokerState;
import io.millrace.metadata.FeatureLevel;
import io.millrace.metadata.InMemoryMetadataLog;
import io.millrace.metadata.MetadataCommand.AlterPartitions;
import io.millrace.metadata.MetadataCommand.ChangeBrokerState;
import io.millrace.metadata.MetadataCommand.CreateCluster;
import io.millrace.metadata.MetadataCommand.CreateTopic;
import io.millrace.metadata.MetadataCommand.InSyncChange;
import io.millrace.metadata.MetadataCommand.InSyncReplica;
import io.millrace.metadata.MetadataCommand.RegisterBroker;
import io.millrace.metadata.PartitionImage;
import io.millrace.metadata.RandomCommands;
import io.millrace.metadata.codec.ControllerRequestCodec;
import io.millrace.metadata.controller.BrokerLiveness.Heartbeat;
import io.millrace.metadata.controller.BrokerLiveness.HeartbeatResponse;
import io.millrace.metadata.controller.MissingReplicaPlacement.Factors;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The tasks of the controller with a simulated clock. */
class ControllerTasksTest {
    private static final long SESSION = 9_000;
    private static final long PAUSE = 5 * SESSION / 10;
    private static final Uuid TOPIC = new Uuid(2, 2);

    private final AtomicLong clock = new AtomicLong();
    private final InMemoryMetadataLog log = new InMemoryMetadataLog();
    private ControllerTasks tasks;

    @BeforeEach
    void open() {
        tasks = new ControllerTasks(
                log,
                new ControllerTasks.Settings(SESSION, true, 5 * SESSION, MoveScheduler.Settings.DISABLED),
                clock::get);
        log.submit(new CreateCluster(new Uuid(1, 1), FeatureLevel.LATEST)).join();
        for (int id = 0; id < 2; id++) {
            log.submit(new RegisterBroker(RandomCommands.broker(id, null, true)))
                    .join();
        }
        tasks.activate(1);
    }

    @AfterEach
    void close() {
        log.close();
    }

    private BrokerRegistration broker(int id) {
        return Objects.requireNonNull(log.image().brokers().get(id));
    }

    private HeartbeatResponse heartbeat(int id) {
        return tasks.heartbeat(new Heartbeat(id, broker(id).epoch(), log.image().version(), false, false, List.of(), 0))
                .join();
    }

    private PartitionImage partition() {
        return log.image().topic("t").orElseThrow().partitions().getFirst();
    }

    /** Waits until all earlier commands are applied. */
    private void awaitPending() {
        log.submit(new ChangeBrokerState(99, 0, BrokerState.FENCED)).join();
    }

    @Test
    void unfencesABrokerAndFencesItWithoutHeartbeats() {
        assertThat(heartbeat(0).fenced()).isFalse();
        assertThat(heartbeat(1).fenced()).isFalse();
        log.submit(new CreateTopic("t", TOPIC, List.of(List.of(0, 1)), Map.of()))
                .join();
        assertThat(partition().leader()).isZero();
        for (int i = 0; i < 12; i++) {
            clock.addAndGet(SESSION / 9);
            heartbeat(1);
            tasks.tick();
        }
        awaitPending();
        assertThat(broker(0).fenced()).isTrue();
        assertThat(broker(1).fenced()).isFalse();
        assertThat(partition().leader()).isEqualTo(1);
        assertThat(partition().inSync()).containsExactly(1);
    }

    /** Broker 0 is then in sync for ten partitions whose preferred leader it is, and leads none. */
    private void restartPreferredLeader() {
        heartbeat(0);
        heartbeat(1);
        log.submit(new CreateTopic("t", TOPIC, Collections.nCopies(10, List.of(0, 1)), Map.of()))
                .join();
        log.submit(new ChangeBrokerState(0, broker(0).epoch(), BrokerState.FENCED))
                .join();
        heartbeat(0);
        List<InSyncReplica> both = List.of(new InSyncReplica(1, -1), new InSyncReplica(0, -1));
        List<InSyncChange> changes = IntStream.range(0, 10)
                .mapToObj(index -> new InSyncChange(
                        TOPIC, index, partition().leaderEpoch(), partition().partitionEpoch(), both, false))
                .toList();
        log.submit(new AlterPartitions(1, broker(1).epoch(), changes)).join();
    }

    /** Returns the number of partitions that broker 0 leads after each of these waits. */
    private List<Long> ledAfter(long... waits) {
        List<Long> led = new ArrayList<>();
        for (long wait : waits) {
            clock.addAndGet(wait);
            tasks.tick();
            awaitPending();
            led.add(log.image().topic("t").orElseThrow().partitions().stream()
                    .filter(each -> each.leader() == 0)
                    .count());
            heartbeat(0);
            heartbeat(1);
        }
        return led;
    }

    @Test
    void electsPreferredLeadersGraduallyAtTheConfiguredInterval() {
        restartPreferredLeader();

        assertThat(ledAfter(0, 5 * SESSION, 0, PAUSE, PAUSE, PAUSE)).containsExactly(0L, 1L, 1L, 3L, 7L, 10L);
    }

    @Test
    void electsMoreSlowlyAfterAHeartbeatWithAHighLatency() {
        restartPreferredLeader();
        assertThat(ledAfter(5 * SESSION, PAUSE)).containsExactly(1L, 3L);

        assertThat(send(encodedHeartbeat(1_000_000_000)).error()).isEqualTo(Errors.NONE);

        assertThat(ledAfter(PAUSE, 3 * PAUSE, PAUSE)).containsExactly(3L, 4L, 6L);
    }

    @Test
    void electionsPauseAfterLeadersWereBalanced() {
        restartPreferredLeader();
        tasks.ramp().changed(2, 5 * SESSION);

        assertThat(ledAfter(5 * SESSION, PAUSE)).containsExactly(0L, 4L);
    }

    private byte[] encodedHeartbeat(long latencyNanos) {
        return ControllerRequestCodec.heartbeat(
                new Heartbeat(0, broker(0).epoch(), log.image().version(), false, false, List.of(), latencyNanos));
    }

    private HeartbeatResponse send(byte[] heartbeat) {
        return ControllerRequestCodec.heartbeatResponse(
                ControllerRequestCodec.handle(tasks, () -> fail("No quorum is needed"), _ -> -1, heartbeat)
                        .join());
    }

    @Test
    void doesNothingWhenItIsNotTheController() {
        heartbeat(0);
        tasks.deactivate();
        assertThat(heartbeat(0).error()).isEqualTo(Errors.NOT_CONTROLLER);
        assertThat(tasks.mayRegister(0, new Uuid(7, 7))).isEqualTo(Errors.NOT_CONTROLLER);
        for (int i = 0; i < 20; i++) {
            clock.addAndGet(SESSION / 9);
            tasks.tick();
        }
        awaitPending();
        assertThat(broker(0).fenced()).isFalse();
        tasks.activate(1);
        assertThat(tasks.mayRegister(0, new Uuid(7, 7))).isEqualTo(Errors.DUPLICATE_BROKER_REGISTRATION);
    }

    @Test
    void respondsWithAnErrorWhenTheLogIsClosed() {
        Heartbeat heartbeat = new Heartbeat(0, broker(0).epoch(), log.image().version(), false, false, List.of(), 0);
        log.close();
        CompletableFuture<HeartbeatResponse> response = tasks.heartbeat(heartbeat);
        assertThat(response.join().error()).isEqualTo(Errors.KAFKA_STORAGE_ERROR);
        assertThat(response.join().fenced()).isTrue();
    }

    @Test
    void addsReplicasOnNewBrokers() {
        tasks = new ControllerTasks(
                log,
                new ControllerTasks.Settings(
                        SESSION,
                        false,
                        SESSION,
                        new MoveScheduler.Settings(true, new Factors(3, 3), -1, _ -> AutomationSettings.OFF)),
                clock::get);
        tasks.activate(1);
        heartbeat(0);
        log.submit(new CreateTopic("t", TOPIC, List.of(List.of(0)), Map.of())).join();
        tasks.tick();
        awaitPending();
        assertThat(partition().isReassigning()).as("no other active broker").isFalse();
        heartbeat(1);
        clock.addAndGet(1_000_000_000);
        tasks.activate(1);
        tasks.tick();
        awaitPending();
        assertThat(partition().replicas()).containsExactly(0, 1);
        assertThat(partition().reassignment().adding()).containsExactly(1);
        long version = log.image().version();
        tasks.tick();
        awaitPending();
        assertThat(log.image().version()).as("only one reassignment").isEqualTo(version);
    }
}
