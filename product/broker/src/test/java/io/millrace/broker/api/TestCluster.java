package io.millrace.broker.api;

import io.millrace.broker.topics.TopicDefaults;
import io.millrace.broker.topics.TopicDefaults.CoordinatorTopic;
import io.millrace.metadata.BrokerRegistration;
import io.millrace.metadata.BrokerRegistration.Endpoint;
import io.millrace.metadata.BrokerState;
import io.millrace.metadata.CommandResult;
import io.millrace.metadata.FeatureLevel;
import io.millrace.metadata.MetadataCommand;
import io.millrace.metadata.MetadataCommand.ChangeBrokerState;
import io.millrace.metadata.MetadataCommand.CreateCluster;
import io.millrace.metadata.MetadataCommand.CreateTopic;
import io.millrace.metadata.MetadataCommand.RegisterBroker;
import io.millrace.metadata.MetadataLog;
import io.millrace.quorum.local.LocalMetadataLog;
import io.millrace.security.acl.ClientAccess;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.jspecify.annotations.Nullable;

/** The metadata of a cluster in a directory. Its brokers are registered, but they do not run. */
public final class TestCluster implements AutoCloseable {
    public static final TopicDefaults DEFAULTS = new TopicDefaults(
            2,
            (short) 3,
            new CoordinatorTopic(50, (short) 3, 104_857_600, 1),
            new CoordinatorTopic(50, (short) 3, 104_857_600, 2),
            new CoordinatorTopic(50, (short) 3, 104_857_600, 2));
    public static final String LISTENER = "PLAINTEXT";

    public final MetadataLog metadata;
    public final Uuid clusterId = Uuid.randomUuid();

    private TestCluster(MetadataLog metadata) {
        this.metadata = metadata;
    }

    /** Creates a cluster with broker 0 at localhost:9092. */
    public static TestCluster start(Path directory) throws IOException {
        return start(directory, FeatureLevel.LATEST);
    }

    public static TestCluster start(Path directory, int featureLevel) throws IOException {
        TestCluster cluster = new TestCluster(LocalMetadataLog.open(directory));
        cluster.apply(new CreateCluster(cluster.clusterId, featureLevel));
        cluster.register(0, false, LISTENER);
        return cluster;
    }

    public void register(int id, boolean fenced, String listener) {
        Endpoint endpoint = new Endpoint(listener, "localhost", 9092 + id, SecurityProtocol.PLAINTEXT);
        apply(new RegisterBroker(
                new BrokerRegistration(id, Uuid.randomUuid(), 0, List.of(endpoint), "rack" + id, fenced)));
    }

    public void changeState(int id, BrokerState state) {
        long epoch = Objects.requireNonNull(metadata.image().brokers().get(id)).epoch();
        apply(new ChangeBrokerState(id, epoch, state));
    }

    public Uuid create(String topic, int partitions) {
        return create(topic, Collections.nCopies(partitions, List.of(0)), Map.of());
    }

    public Uuid create(String topic, List<List<Integer>> assignment, Map<String, String> configs) {
        Uuid id = Uuid.randomUuid();
        apply(new CreateTopic(topic, id, assignment, configs));
        return id;
    }

    public void apply(MetadataCommand command) {
        CommandResult result = metadata.submit(command).join().result();
        if (result instanceof CommandResult.Refused refused) {
            throw new IllegalArgumentException(refused.toString());
        }
    }

    public static <Q extends ApiMessage, R extends ApiMessage> R send(
            ApiHandler<Q> handler, int version, Q request, Class<R> response) throws Exception {
        return send(KafkaPrincipal.ANONYMOUS, handler, version, request, response);
    }

    /** As {@link #send(ApiHandler, int, ApiMessage, Class)}, for an authenticated client. */
    public static <Q extends ApiMessage, R extends ApiMessage> R send(
            KafkaPrincipal principal, ApiHandler<Q> handler, int version, Q request, Class<R> response)
            throws Exception {
        return send(principal, ClientAccess.UNRESTRICTED, handler, version, request, response);
    }

    /** As {@link #send(ApiHandler, int, ApiMessage, Class)}, for an authenticated client that ACLs restrict. */
    public static <Q extends ApiMessage, R extends ApiMessage> R send(
            ClientAccess client, ApiHandler<Q> handler, int version, Q request, Class<R> response) throws Exception {
        return send(client.principal(), client, handler, version, request, response);
    }

    private static <Q extends ApiMessage, R extends ApiMessage> R send(
            KafkaPrincipal principal,
            ClientAccess access,
            ApiHandler<Q> handler,
            int version,
            Q request,
            Class<R> response)
            throws Exception {
        CompletionStage<? extends @Nullable ApiMessage> stage =
                RequestDispatcher.process(handler, new TestRequestContext((short) version, principal, access), request);
        return response.cast(stage.toCompletableFuture().get(60, TimeUnit.SECONDS));
    }

    @Override
    public void close() {
        metadata.close();
    }
}
