package io.millrace.broker.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.millrace.broker.cluster.join.PeerConnectionRouter;
import io.millrace.broker.cluster.logdir.LogDirStatus;
import io.millrace.broker.cluster.upgrade.ClusterMigration;
import io.millrace.broker.slow.WorkSources;
import io.millrace.metadata.BrokerRegistration;
import io.millrace.metadata.BrokerRegistration.Endpoint;
import io.millrace.metadata.BrokerState;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.FeatureLevel;
import io.millrace.metadata.FeatureLevelRange;
import io.millrace.metadata.MetadataCommand.ChangeVoterEligibility;
import io.millrace.metadata.MetadataCommand.CreateAcls;
import io.millrace.metadata.MetadataCommand.CreateCluster;
import io.millrace.metadata.MetadataCommand.RegisterBroker;
import io.millrace.metadata.MinInSyncDefault;
import io.millrace.metadata.access.UserGroups;
import io.millrace.metadata.command.SuperGroupsInFiles;
import io.millrace.metadata.controller.ControllerTasks;
import io.millrace.metadata.controller.MoveScheduler;
import io.millrace.metadata.load.LoadReport;
import io.millrace.metadata.slow.DemotionPolicy;
import io.millrace.network.BrokerClients;
import io.millrace.network.NetworkConfig;
import io.millrace.network.NetworkServer;
import io.millrace.quorum.local.LocalMetadataLog;
import io.millrace.quorum.local.NodeIdentity;
import io.millrace.quorum.ratis.RatisSettings;
import io.millrace.quorum.ratis.state.QuorumMember;
import io.millrace.system.BlockingPool;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Migrates the metadata that release c39e0692 wrote at feature level 6. The brokers a, b and c are voters, and d is a listener. Brokers a and b
 * were stopped in order, and c and d were killed.
 */
@Timeout(600)
@Tag("system")
class ClusterMigrationTest {
    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final String COPY = "meta-before-migration";

    @TempDir
    private Path directory;

    private final List<Broker> brokers = new ArrayList<>();

    @BeforeEach
    void unpack() throws IOException {
        InputStream resource = Objects.requireNonNull(getClass().getResourceAsStream("/released/level-6-metadata.zip"));
        try (var zip = new ZipInputStream(resource)) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                Path file = directory.resolve(entry.getName());
                Files.createDirectories(file.resolveSibling(""));
                Files.copy(zip, file);
            }
        }
    }

    @AfterEach
    void close() throws InterruptedException {
        for (Broker broker : brokers) {
            broker.stop();
            broker.server.close();
        }
    }

    @Test
    void continuesAfterAKillAtEachStepAndTakesInALateBroker() throws Exception {
        Broker a = new Broker("a");
        Broker b = new Broker("b");
        Broker c = new Broker("c");
        Broker listener = new Broker("d");
        Files.writeString(listener.meta().resolve("listener-vote"), "40 candidate\n");
        Map<String, String> ofA = contents(a.meta());
        Map<String, String> ofListener = contents(listener.meta());

        // killed during the copy, and after it
        Files.createDirectories(a.data.resolve(COPY + ".tmp/meta/ratis"));
        Files.writeString(a.data.resolve(COPY + ".tmp/meta/identity"), "torn");
        a.migration().prepare();

        // killed between two converted files, and while waiting for a majority
        for (Broker broker : List.of(a, listener)) {
            byte[] configuration = Files.readAllBytes(broker.file("raft-meta.conf"));
            broker.launch();
            await().atMost(LIMIT).until(() -> Files.size(broker.file("raft-meta.conf")) < configuration.length);
            broker.kill();
            if (broker.equals(a)) {
                Files.write(a.file("raft-meta.conf"), configuration);
                Files.writeString(a.file("current").resolveSibling("without-listeners.tmp"), "torn");
            }
        }
        assertThat(Files.readString(listener.file("raft-meta"))).contains("term=40", "votedFor=candidate");

        // killed after the command, before any broker has registered or written a snapshot
        List<Broker> present = List.of(listener, a, b);
        present.forEach(Broker::launch);
        for (Broker broker : present) {
            assertThat(broker.image().featureLevel()).isEqualTo(FeatureLevel.OLDEST);
        }
        killTogether(present);

        present.forEach(Broker::launch);
        for (Broker broker : present) {
            broker.serve();
        }
        assertThat(MinInSyncDefault.isUsedBy(listener.image())).isTrue();
        assertThat(listener.image().topics()).containsOnlyKeys("orders", "assigned");
        assertThat(contents(a.copy())).isEqualTo(ofA);
        assertThat(contents(listener.copy())).isEqualTo(ofListener);

        c.launch();
        c.serve();
        assertThat(c.copy()).isDirectory();
        assertThat(c.voters()).containsExactly(0, 1, 2);
        await().atMost(LIMIT).until(() -> Files.exists(listener.meta().resolve("ratis/observer/left-group")));

        var withoutVote = new ChangeVoterEligibility(2, c.node().identity().directoryId(), false);
        c.node().metadata().submit(withoutVote).get();
        await().atMost(LIMIT).until(() -> listener.voters().equals(List.of(0, 1, 3)));
    }

    @Test
    void changesNothingIfTheCopyFails() throws Exception {
        Broker a = new Broker("a");
        Map<String, String> before = contents(a.meta());
        Path unreadable = Files.createSymbolicLink(a.meta().resolve("unreadable"), directory.resolve("missing"));

        a.launch();

        assertThatThrownBy(a::node).hasMessageContainingAll("Cannot copy the metadata", "start the broker again");
        assertThat(contents(a.meta())).isEqualTo(before);
        try (Stream<Path> files = Files.list(a.data)) {
            assertThat(files).containsExactly(a.meta());
        }
        Files.delete(unreadable);
        a.migration().prepare();
        assertThat(contents(a.copy())).isEqualTo(before);
    }

    @Test
    void migratesAStandaloneBrokerAndKeepsGroupsOfItsFileInactive() throws Exception {
        Broker alone = new Broker("alone");
        Uuid cluster =
                NodeIdentity.readOrCreate(alone.meta(), OptionalInt.empty()).clusterId();
        try (var old = LocalMetadataLog.open(alone.meta())) {
            var levels = new FeatureLevelRange(0, 6);
            old.submit(new CreateCluster(cluster, 6)).get();
            old.submit(new RegisterBroker(new BrokerRegistration(
                            0, Uuid.randomUuid(), 0, List.of(), null, levels, List.of(), BrokerState.UNFENCED)))
                    .get();
        }
        Map<String, String> before = contents(alone.meta());

        try (var metadata =
                ClusterNode.openStandalone(alone.settings(), alone.router).metadata()) {
            assertThat(metadata.image().featureLevel()).isEqualTo(FeatureLevel.OLDEST);
            assertThat(contents(alone.copy())).isEqualTo(before);

            var ops = Set.of(UserGroups.principal("ops"));
            ClusterMigration.deactivateSuperGroups(metadata, 0, ops);
            ClusterMigration.deactivateSuperGroups(metadata, 0, ops);
            assertThat(metadata.image().access().groups().inactive()).containsExactly("ops");
            assertThat(SuperGroupsInFiles.announce(metadata.image(), 0, ops)).isPresent();

            var topic = new ResourcePattern(ResourceType.TOPIC, "t", PatternType.LITERAL);
            var read = new AccessControlEntry("Group:new", "*", AclOperation.READ, AclPermissionType.ALLOW);
            metadata.submit(new CreateAcls(List.of(new AclBinding(topic, read))))
                    .get();
            assertThatThrownBy(() ->
                            ClusterMigration.deactivateSuperGroups(metadata, 0, Set.of(UserGroups.principal("new"))))
                    .hasMessageContaining("would get full access");
        }
    }

    /** Copies all files at a quiet moment. A broker that confirmed an entry after its copy would rightly be refused as an older disk. */
    private static void killTogether(List<Broker> running) throws Exception {
        List<Path> copies = new ArrayList<>();
        await().atMost(LIMIT).ignoreExceptions().untilAsserted(() -> {
            copies.clear();
            for (Broker broker : running) {
                copies.add(broker.copyFiles());
            }
            for (int i = 0; i < running.size(); i++) {
                assertThat(contents(copies.get(i))).isEqualTo(contents(running.get(i).data));
            }
        });
        for (int i = 0; i < running.size(); i++) {
            running.get(i).stop();
            running.get(i).data = copies.get(i);
        }
    }

    /** The bytes of all files but the locks, by their relative paths. */
    private static Map<String, String> contents(Path root) throws IOException {
        Map<String, String> contents = new TreeMap<>();
        for (Path file : files(root)) {
            contents.put(root.relativize(file).toString(), HexFormat.of().formatHex(Files.readAllBytes(file)));
        }
        return contents;
    }

    /** Witnesses come first: no crash leaves one that is newer than its log. */
    private static List<Path> files(Path root) throws IOException {
        try (Stream<Path> files = Files.walk(root)) {
            return files.filter(file ->
                            Files.isRegularFile(file) && !file.toString().endsWith("lock"))
                    .sorted(Comparator.comparing(file -> !file.toString().endsWith("witness")))
                    .toList();
        }
    }

    /** A broker without logs. It keeps its port over restarts. */
    private final class Broker implements LogDirStatus {
        private final PeerConnectionRouter router = new PeerConnectionRouter(Socket::new, null);
        private final NetworkServer server =
                new NetworkServer(NetworkConfig.DEFAULTS, router, new BlockingPool("request", BlockingPool.MANY_TASKS));
        private final int port;
        private Path data;
        private @Nullable Thread starter;
        private @Nullable FutureTask<ClusterNode> start;

        Broker(String name) throws IOException {
            data = directory.resolve(name);
            port = server.listen("TEST", new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), null, null)
                    .getPort();
            brokers.add(this);
        }

        Path meta() {
            return data.resolve("meta");
        }

        String address() {
            return "127.0.0.1:" + port;
        }

        Path file(String name) throws IOException {
            try (Stream<Path> groups = Files.list(meta().resolve("ratis"))) {
                Path current = groups.map(group -> group.resolve("current"))
                        .filter(Files::exists)
                        .findFirst()
                        .orElseThrow();
                return current.endsWith(name) ? current : current.resolve(name);
            }
        }

        /** The one copy of the metadata directory. */
        Path copy() throws IOException {
            try (Stream<Path> files = Files.list(data)) {
                List<Path> copies =
                        files.filter(file -> file.toString().contains(COPY)).toList();
                assertThat(copies).hasSize(1);
                return copies.getFirst().resolve("meta");
            }
        }

        NodeSettings settings() {
            var controller = new ControllerTasks.Settings(
                    LIMIT.toNanos(), false, Long.MAX_VALUE, MoveScheduler.Settings.DISABLED);
            return new NodeSettings(
                    meta(),
                    OptionalInt.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    brokers.stream().map(Broker::address).toList(),
                    true,
                    100,
                    true,
                    controller,
                    _ -> DemotionPolicy.OFF,
                    RatisSettings.Timing.DEFAULTS);
        }

        ClusterMigration migration() {
            return new ClusterMigration(meta(), settings().join(), Socket::new);
        }

        void launch() {
            start = new FutureTask<>(() -> ClusterNode.openMember(settings(), router, address(), (_, _) -> {}));
            starter = Thread.ofPlatform().daemon().start(start);
        }

        ClusterNode node() throws Exception {
            return Objects.requireNonNull(start).get(LIMIT.toSeconds(), TimeUnit.SECONDS);
        }

        ClusterImage image() throws Exception {
            return node().metadata().image();
        }

        List<Integer> voters() throws Exception {
            return node().metadata().group().orElseThrow().membership().members().stream()
                    .map(QuorumMember::peer)
                    .map(RatisSettings::brokerId)
                    .toList();
        }

        void serve() throws Exception {
            node().register(List.of(new Endpoint("TEST", "127.0.0.1", port, SecurityProtocol.PLAINTEXT)), this);
            node().serve(this, new BrokerClients(server, () -> {}), new WorkSources(Map::of, () -> 0, () -> 0));
        }

        /** The next start uses the files as they are now. The copy starts again if one is renamed meanwhile. */
        void kill() throws Exception {
            Path killed = await().atMost(LIMIT).ignoreExceptions().until(this::copyFiles, Objects::nonNull);
            stop();
            data = killed;
        }

        private Path copyFiles() throws IOException {
            Path to = Files.createTempDirectory(directory, "killed");
            List<Path> files = files(data);
            for (Path file : files) {
                Path target = to.resolve(data.relativize(file));
                Files.createDirectories(target.resolveSibling(""));
                Files.copy(file, target, StandardCopyOption.REPLACE_EXISTING);
            }
            assertThat(files(data)).isEqualTo(files);
            return to;
        }

        void stop() throws InterruptedException {
            if (starter != null && start != null) {
                starter.interrupt();
                starter.join();
                if (start.state() == Future.State.SUCCESS) {
                    start.resultNow().close();
                    start.resultNow().metadata().close();
                }
                start = null;
            }
        }

        @Override
        public List<Path> directories() {
            return List.of(data);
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
            return Set.of();
        }
    }
}
