package io.millrace.broker.cluster;

import io.millrace.broker.cluster.join.StartupWait;
import io.millrace.broker.cluster.logdir.MissingLogDirs;
import io.millrace.metadata.BrokerRegistration;
import io.millrace.metadata.CommandResult;
import io.millrace.metadata.MetadataCommand.DataLoss;
import io.millrace.metadata.MetadataCommand.RegisterBroker;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.codec.ControllerRequestCodec;
import io.millrace.quorum.local.CleanShutdownFile;
import io.millrace.quorum.ratis.RatisMetadataLog;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Registers a member of a cluster, together with the data that it may have lost since its last run. Only one process
 * can be registered with a broker id at a time.
 */
record BrokerRegistrar(Path metaDirectory, MetadataLog metadata, RatisMetadataLog quorum) {
    private static final Logger LOG = LoggerFactory.getLogger(BrokerRegistrar.class);
    private static final long RETRY_MS = 100;

    /**
     * Waits while another process with this broker id is alive, and registers. Does not wait for the previous run of
     * the same data directory: that has ended, because this process holds the directory's lock.
     *
     * @param durable whether topics without a {@code durability} of their own are kept on disk
     * @param logs finds the logs on this broker's disks. If its data directory is new but some logs exist, the other
     *     replicas of its broker id are lost
     */
    void register(BrokerRegistration broker, boolean durable, Supplier<Set<TopicIdPartition>> logs) throws IOException {
        Optional<CleanShutdownFile> previousRun = CleanShutdownFile.read(metaDirectory);
        Uuid bootId = PreviousRun.bootId();
        DataLoss loss = PreviousRun.loss(previousRun, bootId, durable);
        Set<TopicIdPartition> existing = loss == DataLoss.ALL ? logs.get() : Set.of();
        if (!existing.isEmpty()) {
            loss = DataLoss.NONE;
        } else if (previousRun.isPresent() && loss != DataLoss.NONE) {
            LOG.warn("The machine stopped while this broker ran. Records that had not reached the disk are fetched from"
                    + " other replicas");
        }
        awaitPermission(
                broker.id(), previousRun.map(CleanShutdownFile::incarnation).orElse(broker.incarnation()));
        requireSharedListeners(broker, metadata.image().brokers());
        CommandResult result = StartupWait.confirmed(metadata, new RegisterBroker(broker, loss));
        if (result instanceof CommandResult.Refused refused) {
            throw new IOException("The cluster refuses to register this broker: " + refused.message());
        }
        if (!existing.isEmpty()) {
            // Before the file is written: after a crash in between, this is repeated.
            MissingLogDirs.report(metadata, broker.id(), existing);
        }
        new CleanShutdownFile(broker.incarnation(), bootId, false).write(metaDirectory);
    }

    /**
     * Refuses a new broker without a listener that all others have: it would get partitions that the clients of this listener cannot reach.
     * A broker that has run before may drop a listener, because that is how a listener leaves a running cluster.
     */
    private static void requireSharedListeners(BrokerRegistration broker, Map<Integer, BrokerRegistration> registered)
            throws IOException {
        if (registered.containsKey(broker.id())) {
            return;
        }
        List<String> missing = registered.values().stream()
                .flatMap(other -> other.endpoints().stream())
                .filter(endpoint -> !hasListener(broker, endpoint.listener())
                        && registered.values().stream().allMatch(other -> hasListener(other, endpoint.listener())))
                .map(endpoint -> endpoint.listener() + " (" + endpoint.protocol() + ')')
                .distinct()
                .toList();
        if (!missing.isEmpty()) {
            throw new IOException(
                    "This broker lacks listeners that all other brokers have: " + String.join(", ", missing)
                            + ". Their clients could not reach its partitions. Add them, and start it again with the same data"
                            + " directory. 'millrace cluster add' prints the options");
        }
    }

    private static boolean hasListener(BrokerRegistration broker, String name) {
        return broker.endpoints().stream()
                .anyMatch(endpoint -> endpoint.listener().equals(name));
    }

    private void awaitPermission(int brokerId, Uuid incarnation) throws IOException {
        Errors logged = Errors.NONE;
        long startNanos = System.nanoTime();
        Errors error = requestPermission(brokerId, incarnation);
        while (error != Errors.NONE) {
            if (error == Errors.DUPLICATE_BROKER_REGISTRATION && error != logged) {
                LOG.warn(
                        "Another broker with id {} and another data directory is running. Waiting until it has stopped",
                        brokerId);
                logged = error;
            } else if (logged == Errors.NONE && System.nanoTime() - startNanos > StartupWait.USUAL.toNanos()) {
                LOG.info("Waiting for the controller to register this broker: {}", error.message());
                logged = error;
            }
            StartupWait.sleep(RETRY_MS);
            error = requestPermission(brokerId, incarnation);
        }
    }

    private Errors requestPermission(int brokerId, Uuid incarnation) throws IOException {
        try {
            return ControllerRequestCodec.mayRegisterResponse(StartupWait.await(
                    quorum.sendToController(ControllerRequestCodec.mayRegister(brokerId, incarnation))));
        } catch (IOException e) {
            if (metadata.failure().isDone()) {
                throw e;
            }
            return Errors.NOT_CONTROLLER;
        }
    }
}
