package io.millrace.simulation.cluster;

import io.millrace.api.queues.RedriveCounts;
import io.millrace.broker.api.RequestDispatcher;
import io.millrace.coordinator.share.SharePartitionKey;
import io.millrace.metadata.BrokerRegistration;
import io.millrace.metadata.BrokerRegistration.Endpoint;
import io.millrace.metadata.BrokerState;
import io.millrace.metadata.CommandResult;
import io.millrace.metadata.FeatureLevelRange;
import io.millrace.metadata.MetadataCommand.RegisterBroker;
import io.millrace.metadata.MetadataLog.Applied;
import io.millrace.metadata.TopicImage;
import io.millrace.metadata.config.EffectiveConfig;
import io.millrace.metadata.config.StaticConfig;
import io.millrace.metadata.controller.AutomationSettings;
import io.millrace.metadata.controller.BalanceTask;
import io.millrace.metadata.controller.BrokerLiveness.Heartbeat;
import io.millrace.metadata.controller.BrokerLiveness.HeartbeatResponse;
import io.millrace.metadata.controller.ControllerTasks;
import io.millrace.metadata.controller.MissingReplicaPlacement.Factors;
import io.millrace.metadata.controller.MoveScheduler;
import io.millrace.metadata.load.LoadReport;
import io.millrace.metadata.load.LoadReport.PartitionId;
import io.millrace.metadata.load.LoadReport.Replica;
import io.millrace.protocol.ApiRequest;
import io.millrace.protocol.RequestDecoder;
import io.millrace.queues.delivery.Redrive;
import io.millrace.replication.Replicas;
import io.millrace.replication.partition.Partition;
import io.millrace.simulation.runtime.SimulatedProcess;
import io.millrace.simulation.runtime.Timeline;
import io.millrace.storage.LogStore;
import io.millrace.storage.PartitionLog;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.jspecify.annotations.Nullable;

/**
 * One run of a broker: registers with the controller, sends heartbeats, serves requests, and runs the controller's tasks while it is the
 * controller.
 */
public final class Broker {
    static final String LISTENER = "PLAINTEXT";

    private static final long HEARTBEAT_NANOS = 500 * Timeline.MILLIS;
    static final long SESSION_TIMEOUT_NANOS = 3 * Timeline.SECONDS;
    /** Short enough that moves start between two faults. */
    private static final long BALANCE_PERIOD_NANOS = 200 * Timeline.MILLIS;
    /** Makes the small logs large enough for the balancer to care. */
    private static final long REPORTED_SIZE_FACTOR = 1 << 16;

    private static final long SHUTDOWN_TIMEOUT_NANOS = 8 * Timeline.SECONDS;

    private static final MoveScheduler.Settings REPAIR = new MoveScheduler.Settings(
            false,
            new Factors(3, 3),
            -1,
            image -> AutomationSettings.of(EffectiveConfig.clusterValues(StaticConfig.EMPTY, image)));

    private final Cluster cluster;
    private final SimulatedHost host;
    private final SimulatedProcess process;
    private final SimulatedMetadataLog metadata;
    private final ControllerTasks controllerTasks;
    private final BalanceTask balancing;
    private final BrokerComponents components;
    private final RequestDispatcher dispatcher;
    private final RequestDecoder decoder;
    private long epoch = -1;
    private boolean stopping;

    Broker(Cluster cluster, SimulatedHost host) {
        this.cluster = cluster;
        this.host = host;
        process = new SimulatedProcess(
                "broker " + host.id(),
                cluster.timeline(),
                host.clock(),
                host.disk()::hasCrashed,
                () -> host.terminate(SimulatedHost.Termination.POWER_FAILURE));
        metadata = new SimulatedMetadataLog(
                cluster.quorum(),
                cluster.network(),
                process,
                host.id(),
                host.persistedEntries(),
                this::onControllerTerm);
        controllerTasks = new ControllerTasks(
                metadata,
                new ControllerTasks.Settings(SESSION_TIMEOUT_NANOS, true, 2 * SESSION_TIMEOUT_NANOS, REPAIR),
                host.clock()::nanoTime);
        balancing = new BalanceTask(metadata, controllerTasks, process.blocking(), BALANCE_PERIOD_NANOS);
        try {
            components = new BrokerComponents(cluster, host, process, metadata);
        } catch (UncheckedIOException e) {
            kill(); // it has joined the quorum already
            throw e;
        }
        dispatcher = new RequestDispatcher(components.handlers());
        decoder = new RequestDecoder(dispatcher.registry());
    }

    public SimulatedProcess process() {
        return process;
    }

    SimulatedMetadataLog metadata() {
        return metadata;
    }

    public boolean isRegistered() {
        return epoch >= 0;
    }

    public LogStore logs() {
        return components.logs();
    }

    public Replicas replicas() {
        return components.replicas();
    }

    /** Gives dead letters back to a share group, if this broker leads their partition. Reports only a success. */
    public void redrive(String group, int index, Redrive redrive, Consumer<RedriveCounts> onStored) {
        process.after(0, () -> {
            Partition partition = replicas().partition(WorkloadTopics.JOBS, index);
            if (partition != null && partition.check(-1) == Errors.NONE) {
                var _ = components
                        .shares()
                        .requests()
                        .redrive(new SharePartitionKey(group, partition.id().topicId(), index), partition, redrive)
                        .thenAccept(onStored);
            }
        });
    }

    ApiRequest decode(ByteBuffer frame) {
        return decoder.decode(frame);
    }

    CompletionStage<? extends @Nullable ApiMessage> handle(SimulatedRequestContext context, ApiRequest request) {
        return dispatcher.dispatch(context, request);
    }

    void start() {
        BrokerRegistration registration = new BrokerRegistration(
                host.id(),
                new Uuid(cluster.timeline().random().nextLong(), host.id()),
                0,
                List.of(new Endpoint(LISTENER, "host" + host.id(), 9092, SecurityProtocol.PLAINTEXT)),
                cluster.rackOf(host.id()).orElse(null),
                FeatureLevelRange.KNOWN,
                List.of(host.directoryId()),
                BrokerState.FENCED);
        var _ = metadata.submit(new RegisterBroker(registration, host.loss())).whenComplete(this::onRegistered);
        runControllerTasks();
        balance();
    }

    private void onRegistered(@Nullable Applied applied, @Nullable Throwable failure) {
        if (applied == null || applied.result() instanceof CommandResult.Refused) {
            cluster.trace().add("broker %d cannot register, retries", host.id());
            process.after(Timeline.SECONDS, this::start);
            return;
        }
        host.clearLoss();
        epoch = applied.image().version();
        components.serve();
        sendHeartbeat();
    }

    private void sendHeartbeat() {
        Heartbeat heartbeat =
                new Heartbeat(host.id(), epoch, metadata.image().version(), false, stopping, List.of(), 0);
        LoadReport report = loadReport();
        int controllerId = cluster.quorum().leader();
        cluster.network().send(host.id(), controllerId, () -> {
            Broker controller = cluster.broker(controllerId);
            if (controller != null) {
                controller.receiveReport(report);
                controller.receiveHeartbeat(
                        heartbeat,
                        answer -> cluster.network()
                                .send(controllerId, host.id(), () -> process.run(() -> onHeartbeatAnswer(answer))));
            }
        });
        process.after(process.clock().toSimulatedNanos(HEARTBEAT_NANOS), this::sendHeartbeat);
    }

    /** Names no log directory, so each broker has space. */
    private LoadReport loadReport() {
        Map<PartitionId, Replica> sizes = new HashMap<>();
        for (TopicImage topic : metadata.image().topics().values()) {
            for (int index = 0; index < topic.partitions().size(); index++) {
                Partition partition = replicas().partition(topic.name(), index);
                PartitionLog log = partition == null ? null : partition.logIfOpen();
                if (log != null) {
                    sizes.put(
                            new PartitionId(topic.id(), index),
                            new Replica(Replica.UNKNOWN_DIRECTORY, log.sizeInBytes() * REPORTED_SIZE_FACTOR, 0, 0));
                }
            }
        }
        return new LoadReport(host.id(), epoch, 0, List.of(), sizes);
    }

    private void receiveReport(LoadReport report) {
        process.run(() -> controllerTasks.report(report));
    }

    private void receiveHeartbeat(Heartbeat heartbeat, Consumer<HeartbeatResponse> reply) {
        process.run(() -> {
            var _ = controllerTasks.heartbeat(heartbeat).thenAccept(reply);
        });
    }

    private void onHeartbeatAnswer(HeartbeatResponse answer) {
        if (answer.error() == Errors.STALE_BROKER_EPOCH && metadata.image().version() > epoch) {
            cluster.trace().add("broker %d stops: another run with its id has registered", host.id());
            host.terminate(SimulatedHost.Termination.KILL);
            cluster.timeline().after(Timeline.SECONDS, host::start);
        } else if (answer.shouldShutDown() && stopping) {
            stopNow();
        }
    }

    /** Starts a controlled shutdown, which ends when other brokers lead all partitions, or after a timeout. */
    public void stop() {
        if (!stopping) {
            cluster.trace().add("broker %d starts a controlled shutdown", host.id());
            stopping = true;
            process.after(SHUTDOWN_TIMEOUT_NANOS, this::stopNow);
        }
    }

    /** Stops cleanly while it still leads partitions, as when the controller cannot be reached. */
    public void stopWithoutHandover() {
        process.after(0, this::stopNow);
    }

    private void stopNow() {
        components.close();
        if (!process.hasEnded()) {
            host.terminate(SimulatedHost.Termination.SHUTDOWN);
        }
    }

    /** @param term the term in which this broker is the controller; ANY_TERM if it is not */
    private void onControllerTerm(long term) {
        boolean isController = term != MetadataQuorum.ANY_TERM;
        cluster.trace().add("broker %d is %s the controller", host.id(), isController ? "now" : "no longer");
        if (isController) {
            controllerTasks.activate(term);
        } else {
            controllerTasks.deactivate();
        }
    }

    private void runControllerTasks() {
        controllerTasks.tick();
        process.after(process.clock().toSimulatedNanos(SESSION_TIMEOUT_NANOS / 6), this::runControllerTasks);
    }

    private void balance() {
        balancing.tick(host.clock().nanoTime());
        process.after(process.clock().toSimulatedNanos(BALANCE_PERIOD_NANOS), this::balance);
    }

    /** Ends the process without a shutdown. */
    void kill() {
        process.end();
        metadata.close();
    }
}
