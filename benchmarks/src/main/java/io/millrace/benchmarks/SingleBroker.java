package io.millrace.benchmarks;

import io.millrace.broker.api.RequestContext;
import io.millrace.broker.api.fetch.FetchHandler;
import io.millrace.broker.api.fetch.FetchSessions;
import io.millrace.metadata.BrokerRegistration;
import io.millrace.metadata.BrokerRegistration.Endpoint;
import io.millrace.metadata.MetadataCommand.CreateCluster;
import io.millrace.metadata.MetadataCommand.CreateTopic;
import io.millrace.metadata.MetadataCommand.RegisterBroker;
import io.millrace.metadata.MetadataLog;
import io.millrace.protocol.state.StateBudget;
import io.millrace.protocol.state.StateKind;
import io.millrace.quorum.local.LocalMetadataLog;
import io.millrace.replication.Replicas;
import io.millrace.replication.Replication;
import io.millrace.replication.follower.ReplicationConfig;
import io.millrace.replication.follower.ReplicationEnvironment;
import io.millrace.replication.partition.TopicSettings;
import io.millrace.security.acl.ClientAccess;
import io.millrace.storage.AppendOutcome;
import io.millrace.storage.LogAppend;
import io.millrace.storage.LogConfig;
import io.millrace.storage.LogStore;
import io.millrace.storage.LogStoreConfig;
import io.millrace.storage.PartitionLog;
import io.millrace.storage.PreviousLogDirs;
import io.millrace.storage.store.LogDirectories;
import java.io.IOException;
import java.net.InetAddress;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.security.auth.SecurityProtocol;

/** Parts of a broker without its network, with one topic that has a batch of 16 KB in each partition. */
final class SingleBroker implements AutoCloseable {
    private static final int RECORDS = 160;
    private static final String TOPIC = "t";

    private final TemporaryDirectory temporary = new TemporaryDirectory();
    private final MetadataLog metadata = LocalMetadataLog.open(temporary.path().resolve("meta"));
    private final LogStore logs =
            LogDirectories.open(LogStoreConfig.of(temporary.path().resolve("data")), PreviousLogDirs.NONE);
    private final Replicas replicas = new Replicas(0, logs, (image, topic) -> TopicSettings.DEFAULTS);
    private final ScheduledExecutorService loop = Executors.newSingleThreadScheduledExecutor();
    private final Uuid topicId = Uuid.randomUuid();

    SingleBroker(int partitions) throws IOException {
        metadata.subscribe(replicas);
        metadata.submit(new CreateCluster(Uuid.randomUuid(), 1)).join();
        metadata.submit(new RegisterBroker(new BrokerRegistration(
                        0,
                        Uuid.randomUuid(),
                        0,
                        List.of(new Endpoint("PLAINTEXT", "localhost", 9092, SecurityProtocol.PLAINTEXT)),
                        "rack",
                        false)))
                .join();
        for (int i = 0; i < partitions; i++) {
            write(new TopicIdPartition(topicId, i, TOPIC));
        }
        metadata.submit(new CreateTopic(TOPIC, topicId, Collections.nCopies(partitions, List.of(0)), Map.of()))
                .join();
    }

    private void write(TopicIdPartition partition) {
        PartitionLog log = logs.open(partition, LogConfig.DEFAULTS).join();
        CompletableFuture<AppendOutcome> outcome = new CompletableFuture<>();
        log.append(LogAppend.of(
                BenchmarkBatches.batch("none", RECORDS, System.currentTimeMillis()),
                0,
                LogAppend.Origin.CLIENT,
                outcome::complete));
        outcome.join();
    }

    Uuid topicId() {
        return topicId;
    }

    FetchHandler fetchHandler() {
        ReplicationEnvironment environment = new ReplicationEnvironment(
                (leader, request) -> CompletableFuture.failedFuture(new IOException("There is only one broker")),
                loop,
                System::nanoTime,
                metadata);
        Replication replication = new Replication(replicas, environment, ReplicationConfig.DEFAULTS);
        return new FetchHandler(
                replication,
                new FetchSessions(1000, StateBudget.unlimited(StateKind.FETCH_SESSIONS)),
                metadata::image,
                50 << 20);
    }

    RequestContext context(short version) {
        return new SimulatedRequestContext(version, loop);
    }

    /** SimulatedRequestContext of requests that complete immediately. */
    private record SimulatedRequestContext(short apiVersion, ScheduledExecutorService eventLoop)
            implements RequestContext {
        @Override
        public String clientId() {
            return "benchmark";
        }

        @Override
        public InetAddress clientAddress() {
            return InetAddress.getLoopbackAddress();
        }

        @Override
        public ClientAccess access() {
            return ClientAccess.UNRESTRICTED;
        }

        @Override
        public boolean mayBeBroker() {
            return true;
        }

        @Override
        public int fetchBytesMax() {
            return Integer.MAX_VALUE;
        }

        @Override
        public boolean mayChangePartitions(int count, boolean strict) {
            return true;
        }

        @Override
        public String listenerName() {
            return "PLAINTEXT";
        }

        @Override
        public String connectionId() {
            return "c";
        }

        @Override
        public boolean connected() {
            return true;
        }

        @Override
        public Executor blocking() {
            return eventLoop;
        }

        @Override
        public void retainBody() {}

        @Override
        public void releaseBody() {}
    }

    @Override
    public void close() {
        loop.shutdownNow();
        logs.close();
        metadata.close();
        temporary.close();
    }
}
