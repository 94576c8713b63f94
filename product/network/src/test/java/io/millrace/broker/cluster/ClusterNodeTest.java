package io.millrace.broker.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.millrace.broker.cluster.join.JoinClient;
import io.millrace.broker.cluster.join.JoinRequest;
import io.millrace.broker.cluster.join.JoinResponse;
import io.millrace.broker.cluster.join.JoinResponse.Admitted;
import io.millrace.broker.cluster.join.PeerConnectionRouter;
import io.millrace.broker.cluster.logdir.LogDirStatus;
import io.millrace.broker.slow.WorkSources;
import io.millrace.metadata.BrokerRegistration;
import io.millrace.metadata.BrokerRegistration.Endpoint;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.FeatureLevel;
import io.millrace.metadata.FeatureLevelRange;
import io.millrace.metadata.MetadataCommand;
import io.millrace.metadata.MetadataCommand.AdmitBroker;
import io.millrace.metadata.MetadataCommand.CreateCluster;
import io.millrace.metadata.MetadataCommand.CreateTopic;
import io.millrace.metadata.MetadataCommand.RegisterBroker;
import io.millrace.metadata.MetadataCommand.UnregisterBroker;
import io.millrace.metadata.PartitionImage;
import io.millrace.metadata.controller.ControllerTasks;
import io.millrace.metadata.controller.MoveScheduler;
import io.millrace.metadata.load.LoadReport;
import io.millrace.metadata.slow.DemotionPolicy;
import io.millrace.network.BrokerClients;
import io.millrace.network.NetworkConfig;
import io.millrace.network.NetworkServer;
import io.millrace.quorum.local.NodeIdentity;
import io.millrace.quorum.ratis.RatisSettings;
import io.millrace.quorum.ratis.UpgradableMetadataLog;
import io.millrace.system.BlockingPool;
import io.millrace.system.HostAddresses;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A single broker that other brokers join or contact. */
@Timeout(300)
@Tag("system")
class ClusterNodeTest {
    private static final WorkSources NO_WORK = new WorkSources(Map::of, () -> 0, () -> 0);
    private static final Uuid OTHER_DIRECTORY = new Uuid(5, 5);
    private static final Uuid TOPIC = new Uuid(7, 7);

    @TempDir
    private Path directory;

    private final PeerConnectionRouter router = new PeerConnectionRouter(Socket::new, null);
    private final NetworkServer server =
            new NetworkServer(NetworkConfig.DEFAULTS, router, new BlockingPool("request", BlockingPool.MANY_TASKS));
    private String address = "";
    private Duration session = Duration.ofMinutes(1);

    @BeforeEach
    void listen() throws IOException {
        InetSocketAddress free = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        address = "127.0.0.1:" + server.listen("TEST", free, null, null).getPort();
    }

    @AfterEach
    void close() {
        server.close();
    }

    private NodeSettings settings(String name, String... join) {
        return new NodeSettings(
                directory.resolve(name),
                OptionalInt.empty(),
                Optional.empty(),
                Optional.empty(),
                List.of(join),
                true,
                100,
                true,
                new ControllerTasks.Settings(session.toNanos(), false, Long.MAX_VALUE, MoveScheduler.Settings.DISABLED),
                _ -> DemotionPolicy.OFF,
                RatisSettings.Timing.DEFAULTS);
    }

    /** Starts a single broker that serves clients. */
    private ClusterNode startStandalone() throws Exception {
        ClusterNode node = ClusterNode.openStandalone(settings("first"), router);
        apply(node, new CreateCluster(node.identity().clusterId(), FeatureLevel.LATEST));
        register(node, HostAddresses.OF_PROCESS.resolve(address).getPort());
        node.serve(new OneLogDir(), new BrokerClients(server, () -> {}), NO_WORK);
        return node;
    }

    private void register(ClusterNode node, int port) throws IOException {
        node.register(List.of(new Endpoint("TEST", "127.0.0.1", port, SecurityProtocol.PLAINTEXT)), new OneLogDir());
    }

    private final class OneLogDir implements LogDirStatus {
        @Override
        public List<Path> directories() {
            return List.of(directory);
        }

        @Override
        public Set<Path> failed() {
            return Set.of();
        }

        @Override
        public Uuid id(Path of) {
            return Uuid.ZERO_UUID;
        }

        @Override
        public boolean isOffline(String topic, int partition) {
            return false;
        }

        @Override
        public LoadReport load(ClusterImage image) {
            return new LoadReport(0, -1, 0, List.of(), Map.of());
        }

        @Override
        public Set<TopicIdPartition> stored() {
            return Set.of(new TopicIdPartition(TOPIC, 1, "t"));
        }
    }

    private static void apply(ClusterNode node, MetadataCommand command) throws Exception {
        node.metadata().submit(command).get(60, TimeUnit.SECONDS);
    }

    private JoinClient client(Uuid cluster, boolean joins) {
        router.claim(OTHER_DIRECTORY); // the one listener stands for both brokers
        String own = address.replace("127.0.0.1", "localhost");
        AdmitBroker broker = new AdmitBroker(AdmitBroker.ANY_ID, OTHER_DIRECTORY, own, null, FeatureLevelRange.KNOWN);
        return new JoinClient(Socket::new, List.of(address), new JoinRequest(cluster, joins, broker), 0);
    }

    @Test
    void singleBrokerWithTopicsStaysAloneOnlyAsTheFirstOfTheList() throws Exception {
        ClusterNode node = startStandalone();
        apply(node, new CreateTopic("t", TOPIC, List.of(List.of(0)), Map.of()));
        node.close();
        node.metadata().close();
        String other = "127.0.0.1:9";

        assertThat(new ClusterBootstrap(settings("first", address, other), router, address).join())
                .isEmpty();
        assertThatThrownBy(new ClusterBootstrap(settings("first", other, address), router, address)::join)
                .hasMessageContainingAll("cannot be merged", "first in the list");
    }

    /** The broker's own admission is refused while another broker is registered with its directory. */
    @Test
    void keepsServingAndRetriesIfBecomingMemberFailsHalfway() throws Exception {
        session = Duration.ofMillis(700);
        ClusterNode node = startStandalone();
        apply(node, new AdmitBroker(7, node.identity().directoryId(), "h:1", null, FeatureLevelRange.KNOWN));
        CompletableFuture<Admitted> admitted = new CompletableFuture<>();
        Thread.ofPlatform().daemon().start(() -> {
            try {
                admitted.complete(client(Uuid.ZERO_UUID, true).awaitAdmission());
            } catch (IOException e) {
                admitted.completeExceptionally(e);
            }
        });
        await().until(node::isMember);
        await("the broker to stay unfenced")
                .during(session.multipliedBy(3))
                .until(() -> Objects.requireNonNull(
                                node.metadata().image().brokers().get(0))
                        .active());
        assertThat(admitted).isNotDone();
        apply(node, new UnregisterBroker(7));
        assertThat(admitted.get(30, TimeUnit.SECONDS).brokerId()).isEqualTo(1);
        assertThat(node.metadata().image().members()).containsOnlyKeys(0, 1);
        node.close();
        node.metadata().close();
    }

    /** Otherwise the start after a crash would take it for a new member whose data is lost. */
    @Test
    void doesNotBecomeMemberBeforeItsRunIsRecorded() throws Exception {
        ClusterNode node = startStandalone();
        Path metaDirectory = settings("first").metaDirectory();
        Path obstacle = metaDirectory.resolve("run.tmp");
        assertThat(obstacle.resolve("full").toFile().mkdirs()).isTrue();
        assertThat(client(Uuid.ZERO_UUID, true).isRemoved()).isFalse();
        assertThat(UpgradableMetadataLog.isCluster(metaDirectory)).isFalse();
        node.metadata().close();
    }

    @Test
    void stopsIfMemberProvesThatDataDirectoryIsOutdated() throws Exception {
        ClusterNode node = startStandalone();
        assertThat(client(node.identity().clusterId(), false).isRemoved()).isFalse();
        assertThat(node.mustStop().get(60, TimeUnit.SECONDS)).contains("older copy");
        node.metadata().close();
    }

    /** After a power failure, the first broker may have started without its disk while the others start, too. */
    @Test
    void doesNotStopMemberOfAnotherClusterThatReportsItsAddress() throws Exception {
        ClusterNode node = startStandalone();
        JoinRequest request = new JoinRequest(
                new Uuid(6, 6), false, new AdmitBroker(1, OTHER_DIRECTORY, "h:1", null, FeatureLevelRange.KNOWN));

        assertThat(new BrokerAdmission(node, Socket::new, new OneLogDir(), new BrokerClients(server, () -> {}), NO_WORK)
                        .answer(request))
                .isInstanceOf(JoinResponse.Retry.class);
        node.metadata().close();
    }

    @Test
    void callWithoutProofStopsOnlyANewBroker() throws Exception {
        startStandalone().metadata().close();
        ClusterNode restarted = ClusterNode.openStandalone(settings("first"), router);
        router.calledWithoutProof(InetAddress.getLoopbackAddress());

        await().during(Duration.ofMillis(300)).until(() -> !restarted.mustStop().isDone());
        restarted.metadata().close();
    }

    /** The broker id may have belonged to a broker with more disks, whose replicas this one must not lead. */
    @Test
    void newMemberReportsReplicasWithoutLogAsLost() throws Exception {
        ClusterNode first = startStandalone();
        PeerConnectionRouter secondRouter = new PeerConnectionRouter(Socket::new, null);
        try (NetworkServer secondServer = new NetworkServer(
                NetworkConfig.DEFAULTS, secondRouter, new BlockingPool("request", BlockingPool.MANY_TASKS))) {
            int port = secondServer
                    .listen("TEST", new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), null, null)
                    .getPort();
            ClusterNode second = ClusterNode.openMember(
                    settings("second", address), secondRouter, "127.0.0.1:" + port, (_, _) -> {});
            apply(second, new RegisterBroker(new BrokerRegistration(1, OTHER_DIRECTORY, 0, List.of(), null, true)));
            apply(second, new CreateTopic("t", TOPIC, List.of(List.of(0, 1), List.of(0, 1)), Map.of()));
            register(second, port);
            assertThat(second.metadata().image().topic("t").orElseThrow().partitions())
                    .extracting(partition -> partition.directory(1))
                    .containsExactly(PartitionImage.LOST, PartitionImage.UNASSIGNED);
            second.close();
            second.metadata().close();
        }
        first.close();
        first.metadata().close();
    }

    /** Otherwise the broker would start as the only one of a cluster that exists elsewhere. */
    @Test
    void hasNoIdentityAfterCrashDuringAdmission() throws Exception {
        NodeSettings settings = settings("second", address);
        Path obstacle = settings.metaDirectory().resolve("cluster.tmp");
        router.onJoinRequest(request -> {
            assertThat(obstacle.resolve("full").toFile().mkdirs()).isTrue();
            return new Admitted(new Uuid(6, 6), 3);
        });
        ClusterBootstrap bootstrap =
                new ClusterBootstrap(settings, new PeerConnectionRouter(Socket::new, null), "127.0.0.1:1");
        assertThatThrownBy(bootstrap::join).isInstanceOf(IOException.class);
        assertThat(NodeIdentity.isMember(settings.metaDirectory())).isFalse();
        Files.delete(obstacle.resolve("full"));
        Files.delete(obstacle);
        router.onJoinRequest(request -> new Admitted(new Uuid(6, 6), 3));
        assertThat(bootstrap.join().orElseThrow().brokerId()).isEqualTo(3);
    }

    @Test
    void removedBrokerRequestsItsFormerIdAndCluster() throws Exception {
        NodeSettings settings = settings("third", address);
        NodeIdentity.readOrCreateUnassigned(settings.metaDirectory())
                .assign(settings.metaDirectory(), 4, new Uuid(6, 6));
        NodeIdentity.markRemoved(settings.metaDirectory(), Uuid.randomUuid());
        CompletableFuture<JoinRequest> received = new CompletableFuture<>();
        router.onJoinRequest(request -> {
            received.complete(request);
            return new Admitted(request.cluster(), request.broker().id());
        });
        new ClusterBootstrap(settings, new PeerConnectionRouter(Socket::new, null), "127.0.0.1:1").join();
        assertThat(received.resultNow().cluster()).isEqualTo(new Uuid(6, 6));
        assertThat(received.resultNow().broker().id()).isEqualTo(4);
    }
}
