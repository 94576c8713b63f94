package io.millrace.quorum.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.CommandResult;
import io.millrace.metadata.FeatureLevelRange;
import io.millrace.metadata.MetadataCommand;
import io.millrace.metadata.MetadataLog.Applied;
import io.millrace.metadata.RandomCommands;
import io.millrace.quorum.local.ClusterFile;
import io.millrace.quorum.local.NodeIdentity;
import io.millrace.quorum.ratis.RatisSettings.Limits;
import io.millrace.quorum.ratis.RatisSettings.Timing;
import io.millrace.quorum.ratis.observer.LeftGroupFile;
import io.millrace.quorum.ratis.peer.PeerSettings;
import io.millrace.quorum.ratis.state.QuorumMember;
import io.millrace.quorum.ratis.state.VoterPlan;
import io.millrace.quorum.ratis.state.VoterPlan.Availability;
import io.millrace.system.DurableFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.FileUtils;

/** A metadata quorum of several brokers in this JVM, over loopback. Can kill brokers and partition their network. */
public final class TestQuorum implements AutoCloseable {
    public static final Timing FAST = new Timing(
            Duration.ofMillis(250),
            Duration.ofMillis(500),
            Duration.ofMillis(50),
            Duration.ofMillis(150),
            Duration.ofSeconds(1),
            Duration.ofSeconds(50),
            Duration.ofMillis(500),
            Duration.ofSeconds(4));
    static final Limits SMALL = new Limits(100, 20, 16 << 10, 10_000, 64 << 20);
    private static final Uuid CLUSTER = new Uuid(7, 7);

    /** Below the ephemeral ports, because any other socket could get one of those while a broker is down. */
    private static final int FIRST_PORT = 30_000;

    private static final int PORTS = 2_700;
    private static final AtomicInteger NEXT_PORT =
            new AtomicInteger(ThreadLocalRandom.current().nextInt(PORTS));

    private final Path directory;
    private final Uuid cluster;
    private final Map<Integer, Integer> ports = new TreeMap<>();
    private final Map<Integer, Path> metaDirectories = new TreeMap<>();
    private final Map<Integer, RatisMetadataLog> logs = new TreeMap<>();
    private final List<RatisMetadataLog> killed = new ArrayList<>();
    private final Set<String> blocked = ConcurrentHashMap.newKeySet();
    private Timing timing = FAST;
    private volatile Duration delay = Duration.ZERO;
    private final Map<Integer, Duration> flushDelays = new ConcurrentHashMap<>();
    private int copies;

    public TestQuorum(Path directory) {
        this(directory, CLUSTER);
    }

    TestQuorum(Path directory, Uuid cluster) {
        this.directory = directory;
        this.cluster = cluster;
    }

    public RatisMetadataLog log(int broker) {
        RatisMetadataLog log = logs.get(broker);
        if (log == null) {
            throw new IllegalStateException("Broker " + broker + " is not running");
        }
        return log;
    }

    List<RatisMetadataLog> running() {
        return List.copyOf(logs.values());
    }

    Path metaDirectory(int broker) {
        return metaDirectories.computeIfAbsent(broker, id -> directory.resolve("broker-" + id));
    }

    RatisSettings settings(int broker) throws IOException {
        return settings(broker, timing, SMALL);
    }

    RatisSettings settings(int broker, Timing timing, Limits limits) throws IOException {
        NodeIdentity identity = NodeIdentity.readOrCreateUnassigned(metaDirectory(broker))
                .assign(metaDirectory(broker), broker, cluster);
        int port = ports.computeIfAbsent(broker, id -> freePort());
        InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
        PeerSettings peers = new PeerSettings(
                cluster,
                RatisSettings.peerId(identity),
                address,
                timing.call(),
                Socket::new,
                ServerSocket::new,
                this::passes);
        return new RatisSettings(metaDirectory(broker), identity, peers, "127.0.0.1:" + port, timing, limits);
    }

    private boolean passes(String from, String to) {
        LockSupport.parkNanos(delay.toNanos());
        return !blocked.contains(from + ">" + to) && !blocked.contains(from) && !blocked.contains(to);
    }

    /** Delays each frame from now on. The timing counts from the next start of each broker. */
    public void slowDown(Duration frameDelay, Timing newTiming) {
        delay = frameDelay;
        timing = newTiming;
    }

    /** Delays a broker's flushes of the directory with its vote and log. */
    void delayFlushes(int broker, Duration flushDelay) {
        flushDelays.put(broker, flushDelay);
    }

    private static int freePort() {
        return await("a free port")
                .pollDelay(Duration.ZERO)
                .until(() -> FIRST_PORT + NEXT_PORT.getAndIncrement() % PORTS, TestQuorum::isFree);
    }

    private static boolean isFree(int port) {
        try (ServerSocket socket = new ServerSocket()) {
            socket.setReuseAddress(true);
            socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
            return true;
        } catch (IOException inUse) {
            return false;
        }
    }

    /** Creates a group with one broker. */
    RatisMetadataLog create(int broker, ClusterImage image) throws IOException {
        RatisSettings settings = settings(broker);
        QuorumBootstrap.write(settings, image, step -> {});
        ClusterFile.create(settings.metaDirectory(), cluster, image.version());
        return start(broker);
    }

    /** Creates a cluster at a feature level, with broker 0 as its only member. */
    public RatisMetadataLog createCluster(int featureLevel) throws Exception {
        RatisMetadataLog first = create(0, ClusterImage.EMPTY);
        apply(first, new MetadataCommand.CreateCluster(cluster, featureLevel));
        apply(first, RandomCommands.newCluster().getLast());
        admit(0);
        return first;
    }

    /** Makes a broker a member of the cluster, which need not be running. */
    public void admit(int broker) throws Exception {
        Applied applied = apply(log(leader()), admission(broker));
        assertThat(applied.result()).isInstanceOf(CommandResult.Admitted.class);
    }

    MetadataCommand.AdmitBroker admission(int broker) throws IOException {
        RatisSettings settings = settings(broker);
        return new MetadataCommand.AdmitBroker(
                broker, settings.identity().directoryId(), settings.advertised(), null, FeatureLevelRange.KNOWN);
    }

    /** Starts a new broker, and returns when it has caught up. */
    RatisMetadataLog observe(int broker) throws Exception {
        admit(broker);
        RatisMetadataLog log = start(broker);
        log.latest().get(60, TimeUnit.SECONDS);
        return log;
    }

    /** Allocates a producer id through a broker, and returns it. A command that is lost or applied twice shows in the next id. */
    long allocate(int broker) throws Exception {
        Applied applied = apply(log(broker), new MetadataCommand.AllocateProducerIds(0, 1));
        return ((CommandResult.ProducerIds) applied.result()).first();
    }

    void awaitWithoutRatis(int broker) {
        Path left = RatisProperties.observer(metaDirectory(broker));
        await("broker " + broker + " outside the group")
                .until(() -> raft(broker).isEmpty() && LeftGroupFile.read(left).isPresent());
    }

    /** Empty while the broker runs without Ratis. */
    Optional<RaftNode> raft(int broker) {
        return log(broker).node().role().raft();
    }

    RaftServer.Division division(int broker) {
        return raft(broker).orElseThrow().division();
    }

    /** Makes these brokers the voters. */
    void changeVoters(int... brokers) throws IOException {
        List<QuorumMember> voters = new ArrayList<>();
        for (int broker : brokers) {
            voters.add(member(broker));
        }
        change(voters);
    }

    public RatisMetadataLog start(int broker) throws IOException {
        RatisMetadataLog log = RatisMetadataLog.open(settings(broker), file -> {
            if (file.endsWith("current")) {
                LockSupport.parkNanos(
                        flushDelays.getOrDefault(broker, Duration.ZERO).toNanos());
            }
            DurableFiles.flush(file);
        });
        logs.put(broker, log);
        return log;
    }

    public QuorumMember member(int broker) throws IOException {
        RatisSettings settings = settings(broker);
        return new QuorumMember(settings.self(), settings.advertised());
    }

    VoterPlan.Candidate candidate(int broker) throws IOException {
        RatisSettings settings = settings(broker);
        return new VoterPlan.Candidate(settings.self(), settings.advertised(), "", Availability.REACHABLE, true);
    }

    /** Starts brokers, and makes them voters as far as the plan needs them. */
    void join(int... brokers) throws Exception {
        for (int broker : brokers) {
            observe(broker);
        }
        reconcile();
    }

    /** Makes the running brokers the members of the group. */
    void reconcile() throws Exception {
        List<VoterPlan.Candidate> candidates = new ArrayList<>();
        for (int broker : logs.keySet()) {
            candidates.add(candidate(broker));
        }
        reconcile(running().getFirst().membership(), candidates);
    }

    /** Follows {@link VoterPlan} until it has no further change. A change that fails, for example because the leader changes, is planned again. */
    static void reconcile(QuorumMembership membership, List<VoterPlan.Candidate> candidates) {
        await("the planned members")
                .atMost(Duration.ofMinutes(1))
                .pollDelay(Duration.ZERO)
                .until(() -> {
                    List<QuorumMember> members = membership.members();
                    Optional<List<QuorumMember>> next = VoterPlan.next(members, candidates);
                    if (next.isPresent()) {
                        membership
                                .step(members, next.get())
                                .exceptionally(failure -> null)
                                .get(60, TimeUnit.SECONDS);
                    }
                    return next.isEmpty() && !membership.isChanging();
                });
    }

    /** Replaces the members. Repeats the change if an election interrupts it. */
    public void change(List<QuorumMember> to) {
        await("the members " + to).pollDelay(Duration.ZERO).until(() -> {
            QuorumMembership membership = log(leader()).membership();
            List<QuorumMember> members = membership.members();
            if (Set.copyOf(members).equals(Set.copyOf(to))) {
                return !membership.isChanging();
            }
            membership.step(members, to).exceptionally(failure -> null).get(60, TimeUnit.SECONDS);
            return false;
        });
    }

    /** Waits for a leader. */
    public int leader() {
        return await("a leader").until(this::findLeader, Optional::isPresent).orElseThrow();
    }

    private Optional<Integer> findLeader() {
        return logs.entrySet().stream()
                .filter(entry -> entry.getValue().membership().isLeader())
                .map(Map.Entry::getKey)
                .findFirst();
    }

    public static Applied apply(RatisMetadataLog log, MetadataCommand command) throws Exception {
        return log.submit(command).get(60, TimeUnit.SECONDS);
    }

    String peer(int broker) throws IOException {
        return settings(broker).self();
    }

    public void isolate(int broker) throws IOException {
        blocked.add(peer(broker));
    }

    void reconnect(int broker) throws IOException {
        blocked.remove(peer(broker));
    }

    /** Blocks frames in one direction. */
    void block(int from, int to) throws IOException {
        blocked.add(peer(from) + ">" + peer(to));
    }

    public void heal() {
        blocked.clear();
    }

    /**
     * Simulates a killed process: blocks all its frames, and copies the present contents of its directory for the next start. The old server is
     * closed in the background.
     */
    public void kill(int broker) throws IOException {
        RatisMetadataLog victim = log(broker);
        isolate(broker);
        logs.remove(broker);
        Path copy = directory.resolve("broker-" + broker + "-copy-" + ++copies);
        copy(metaDirectory(broker), copy);
        metaDirectories.put(broker, copy);
        killed.add(victim);
        Thread.ofPlatform().daemon().start(victim::close);
    }

    /** Makes {@link #reconcile()} remove the broker from the group. Its log stays open. */
    RatisMetadataLog exclude(int broker) {
        RatisMetadataLog excluded = log(broker);
        logs.remove(broker);
        killed.add(excluded);
        return excluded;
    }

    /** Gives a killed broker an empty directory and another port, so that it restarts as another peer. */
    void replaceDirectory(int broker) {
        ports.remove(broker);
        metaDirectories.put(broker, directory.resolve("broker-" + broker + "-new-" + ++copies));
    }

    /** Makes the broker use an existing directory. */
    void useDirectory(int broker, Path directory) {
        metaDirectories.put(broker, directory);
    }

    /** Restarts a killed broker, as soon as its port is free. */
    public void restart(int broker) throws IOException {
        await("a free port")
                .until(() -> isFree(settings(broker).peers().listen().getPort()));
        blocked.remove(peer(broker));
        start(broker);
    }

    /** Copies a directory that is in use, as a crash would leave it. Starts again if a file is created, renamed or deleted meanwhile. */
    static void copy(Path from, Path to) throws IOException {
        while (!tryCopy(from, to)) {
            FileUtils.deleteFully(to);
        }
    }

    private static boolean tryCopy(Path from, Path to) throws IOException {
        try {
            List<Path> files = list(from);
            // the witness first: no crash leaves one that is newer than the log
            for (Path file : files.stream()
                    .sorted(Comparator.comparing(each -> !Files.isDirectory(each) && !each.endsWith("witness")))
                    .toList()) {
                copyOne(file, to.resolve(from.relativize(file).toString()));
            }
            return files.equals(list(from));
        } catch (NoSuchFileException e) {
            if (Files.notExists(from)) {
                throw e;
            }
            return false;
        }
    }

    private static List<Path> list(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            return files.sorted().toList();
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    private static void copyOne(Path file, Path to) throws IOException {
        if (Files.isDirectory(file)) {
            Files.createDirectories(to);
        } else if (!file.endsWith("in_use.lock")) {
            Files.copy(file, to);
        }
    }

    /** Simulates a power loss during a write to the log, which leaves only the beginning of an entry. */
    static void tearLastWrite(Path metaDirectory) throws IOException {
        try (Stream<Path> files = Files.walk(metaDirectory)) {
            Path open = files.filter(file -> file.toString().contains("log_inprogress_"))
                    .findFirst()
                    .orElseThrow();
            byte[] entry = new byte[64 << 10];
            Arrays.fill(entry, 0, 100, (byte) 0x60);
            Files.write(open, entry, StandardOpenOption.APPEND);
        }
    }

    /** Returns the image that all running brokers have, with everything that was committed before the call. */
    public ClusterImage awaitSameImage() throws Exception {
        long committed = log(leader()).latest().get(60, TimeUnit.SECONDS).version();
        // a command that is still under way, such as a new broker's right to vote, may follow
        return await("all images alike")
                .atMost(Duration.ofSeconds(60))
                .until(
                        () -> logs.values().stream()
                                .map(RatisMetadataLog::image)
                                .distinct()
                                .toList(),
                        images -> images.size() == 1 && images.getFirst().version() >= committed)
                .getFirst();
    }

    @Override
    public void close() {
        List<Thread> closing = new ArrayList<>();
        logs.values().forEach(log -> closing.add(Thread.ofPlatform().daemon().start(log::close)));
        for (Thread thread : closing) {
            try {
                thread.join();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
        killed.forEach(RatisMetadataLog::close);
    }
}
