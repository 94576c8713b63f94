package io.millrace.quorum.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.CommandResult;
import io.millrace.metadata.FeatureLevel;
import io.millrace.metadata.MetadataCommand;
import io.millrace.metadata.MetadataCommand.AllocateProducerIds;
import io.millrace.metadata.MetadataCommand.CreateCluster;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.MetadataLog.Applied;
import io.millrace.metadata.RandomCommands;
import io.millrace.metadata.TestSeed;
import io.millrace.quorum.disk.PageCache;
import io.millrace.quorum.local.LocalMetadataLog;
import io.millrace.quorum.local.NodeIdentity;
import io.millrace.system.DurableFiles;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The upgrade of a stand-alone broker to a cluster member. */
@Timeout(300)
@Tag("system")
class UpgradableMetadataLogTest {
    /** An id that the random commands do not use. */
    private static final int NEW = 100;

    @TempDir
    private Path directory;

    private TestQuorum group = new TestQuorum(Path.of(""));
    private final List<AutoCloseable> opened = new ArrayList<>();

    @BeforeEach
    void createGroup() {
        group = new TestQuorum(directory);
    }

    @AfterEach
    void closeAll() throws Exception {
        for (AutoCloseable each : opened) {
            each.close();
        }
        group.close();
    }

    private static Applied apply(MetadataLog log, MetadataCommand command) throws Exception {
        return log.submit(command).get(60, TimeUnit.SECONDS);
    }

    private UpgradableMetadataLog standalone() throws Exception {
        group.settings(0);
        UpgradableMetadataLog log = UpgradableMetadataLog.openStandalone(group.metaDirectory(0), 0);
        opened.add(log);
        RandomCommands random = new RandomCommands(TestSeed.next());
        for (MetadataCommand command : RandomCommands.newCluster()) {
            apply(log, command);
        }
        for (int i = 0; i < 20; i++) {
            apply(log, random.next(log.image()));
        }
        return log;
    }

    private ClusterImage reopened(Path metaDirectory) throws Exception {
        if (UpgradableMetadataLog.isCluster(metaDirectory)) {
            try (UpgradableMetadataLog log = UpgradableMetadataLog.openCluster(settings(metaDirectory))) {
                return log.group().orElseThrow().latest().get(60, TimeUnit.SECONDS);
            }
        }
        try (UpgradableMetadataLog log = UpgradableMetadataLog.openStandalone(metaDirectory, 0)) {
            assertThat(log.group()).isEmpty();
            return log.image();
        }
    }

    /** Uses another port, because the original broker may be running. */
    private RatisSettings settings(Path metaDirectory) throws IOException {
        TestQuorum copy = new TestQuorum(directory);
        copy.useDirectory(0, metaDirectory);
        return copy.settings(0);
    }

    @Test
    void keepsTheImageAndAcceptsNewBrokers() throws Exception {
        UpgradableMetadataLog log = standalone();
        ClusterImage before = log.image();
        log.upgradeToCluster(group.settings(0));
        assertThat(log.image()).isEqualTo(before);
        assertThat(apply(log, new AllocateProducerIds(0, 1)).image().version()).isEqualTo(before.version() + 1);
        UpgradableMetadataLog second = UpgradableMetadataLog.join(group.settings(NEW));
        opened.add(second);
        apply(log, group.admission(NEW));
        second.latest().get(60, TimeUnit.SECONDS);
        TestQuorum.reconcile(log.group().orElseThrow().membership(), List.of(group.candidate(0), group.candidate(NEW)));
        assertThat(apply(second, new AllocateProducerIds(0, 1)).result()).isInstanceOf(CommandResult.ProducerIds.class);
        assertThat(second.image().version()).isEqualTo(before.version() + 3);
        second.close();
        try (UpgradableMetadataLog again = UpgradableMetadataLog.openCluster(group.settings(NEW))) {
            assertThat(again.group()
                            .orElseThrow()
                            .latest()
                            .get(60, TimeUnit.SECONDS)
                            .version())
                    .isEqualTo(before.version() + 3);
        }
    }

    @Test
    void notifiesListenersOfEveryImageOnceDuringTheUpgrade() throws Exception {
        UpgradableMetadataLog log = standalone();
        long first = log.image().version();
        List<Long> seen = Collections.synchronizedList(new ArrayList<>());
        log.subscribe((before, after, delta) -> seen.add(after.version()));
        List<CompletableFuture<Applied>> submitted = Collections.synchronizedList(new ArrayList<>());
        Thread writer = Thread.ofPlatform().daemon().start(() -> {
            for (int i = 0; i < 300; i++) {
                submitted.add(log.submit(new AllocateProducerIds(0, 1)));
            }
        });
        log.upgradeToCluster(group.settings(0), step -> submitted.add(log.submit(new AllocateProducerIds(0, 1))));
        writer.join();
        for (CompletableFuture<Applied> each : submitted) {
            assertThat(each.get(60, TimeUnit.SECONDS).result()).isInstanceOf(CommandResult.ProducerIds.class);
        }
        assertThat(log.image().version()).isEqualTo(first + submitted.size());
        assertThat(seen)
                .containsExactlyElementsOf(LongStream.rangeClosed(first, first + submitted.size())
                        .boxed()
                        .toList());
    }

    @Test
    void keepsTheImageWhenACrashInterruptsAnyStep() throws Exception {
        UpgradableMetadataLog log = standalone();
        ClusterImage before = log.image();
        List<Path> crashes = new ArrayList<>();
        List<String> steps = new ArrayList<>();
        log.upgradeToCluster(group.settings(0), step -> {
            steps.add(step);
            crashes.add(crash(step));
        });
        crashes.add(crash("end"));
        assertThat(steps).contains("format storage", "create cluster file", "open Raft group", "delete local log");
        int created = steps.indexOf("create cluster file");
        for (int i = 0; i < crashes.size(); i++) {
            assertThat(UpgradableMetadataLog.isCluster(crashes.get(i))).isEqualTo(i > created);
            assertThat(reopened(crashes.get(i))).as("crash at %d: %s", i, steps).isEqualTo(before);
        }
    }

    @Test
    void keepsTheClusterWhenThePowerFailsAfterARestart() throws Exception {
        UpgradableMetadataLog log = standalone();
        ClusterImage before = log.image();
        List<Path> killed = new ArrayList<>();
        log.upgradeToCluster(group.settings(0), step -> {
            if (step.equals("open Raft group")) {
                killed.add(crash(step));
            }
        });
        log.close(); // its election would change files while they are listed
        PageCache cache = new PageCache(directory);
        String name = String.valueOf(killed.getFirst().getFileName());
        Path metaDirectory = cache.path().resolve(name);
        NodeIdentity identity = NodeIdentity.readOrCreate(metaDirectory, OptionalInt.empty());
        QuorumLogRecovery.run(
                metaDirectory, RatisProperties.group(metaDirectory, identity.clusterId()), DurableFiles::flush);
        Path afterPowerLoss = directory.resolve("after");
        cache.losePower(afterPowerLoss);
        assertThat(UpgradableMetadataLog.isCluster(afterPowerLoss.resolve(name)))
                .isTrue();
        assertThat(reopened(afterPowerLoss.resolve(name))).isEqualTo(before);
    }

    private Path crash(String step) {
        Path copy = directory.resolve("crash-" + step.replace(' ', '-'));
        try {
            TestQuorum.copy(group.metaDirectory(0), copy);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return copy;
    }

    @Test
    void ignoresTheFilesOfAnInterruptedUpgrade() throws Exception {
        UpgradableMetadataLog log = standalone();
        ClusterImage before = log.image();
        List<Path> crashes = new ArrayList<>();
        log.upgradeToCluster(group.settings(0), step -> {
            if (step.equals("create cluster file")) {
                crashes.add(crash(step));
            }
        });
        Path metaDirectory = crashes.getFirst();
        try (Stream<Path> files = Files.walk(metaDirectory.resolve("ratis"))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                Files.write(file, new byte[] {1, 2, 3});
            }
        }
        assertThat(reopened(metaDirectory)).isEqualTo(before);
        try (UpgradableMetadataLog again = UpgradableMetadataLog.openStandalone(metaDirectory, 0)) {
            again.upgradeToCluster(settings(metaDirectory));
            assertThat(again.image()).isEqualTo(before);
            apply(again, new AllocateProducerIds(0, 1));
        }
    }

    @Test
    void continuesWithTheLocalLogWhenTheUpgradeFails() throws Exception {
        UpgradableMetadataLog log = standalone();
        List<String> steps =
                List.of("delete old files", "format storage", "write snapshot", "flush files", "create cluster file");
        for (String failing : steps) {
            assertThatThrownBy(() -> log.upgradeToCluster(group.settings(0), step -> {
                        if (step.equals(failing)) {
                            throw new IOException("No space left on device");
                        }
                    }))
                    .hasMessage("No space left on device");
            assertThat(apply(log, new AllocateProducerIds(0, 1)).result())
                    .isInstanceOf(CommandResult.ProducerIds.class);
            assertThat(log.group()).isEmpty();
            assertThat(log.failure()).isNotDone();
        }
        log.upgradeToCluster(group.settings(0));
        assertThat(log.image().nextProducerId()).isGreaterThanOrEqualTo(steps.size());
        apply(log, new AllocateProducerIds(0, 1));
    }

    @Test
    void rejectsTheDirectoryOfAClusterMemberAsStandAlone() throws Exception {
        UpgradableMetadataLog log = standalone();
        log.upgradeToCluster(group.settings(0));
        log.close();
        assertThatThrownBy(() -> LocalMetadataLog.open(group.metaDirectory(0)))
                .hasMessageContaining("that of a cluster");
    }

    @Test
    void rejectsABrokerWithTopicsThatJoins() throws Exception {
        UpgradableMetadataLog log = standalone();
        RandomCommands random = new RandomCommands(TestSeed.next());
        while (log.image().topics().isEmpty()) {
            apply(log, random.next(log.image()));
        }
        log.close();
        assertThatThrownBy(() -> UpgradableMetadataLog.join(group.settings(0)))
                .hasMessageContainingAll("already has topics or settings", "empty data directory");
        assertThat(UpgradableMetadataLog.isCluster(group.metaDirectory(0))).isFalse();
    }

    @Test
    void runsStandAloneWithoutRatis() throws Exception {
        List<URL> classes = new ArrayList<>();
        for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
            if (!entry.contains("ratis-")) {
                classes.add(Path.of(entry).toUri().toURL());
            }
        }
        try (URLClassLoader without =
                new URLClassLoader(classes.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
            assertThatThrownBy(() -> without.loadClass("org.apache.ratis.server.RaftServer"))
                    .isInstanceOf(ClassNotFoundException.class);
            Class<?> type = without.loadClass(UpgradableMetadataLog.class.getName());
            Path metaDirectory = directory.resolve("standalone");
            AutoCloseable log = (AutoCloseable)
                    type.getMethod("openStandalone", Path.class, long.class).invoke(null, metaDirectory, 0L);
            assertThat(type.getMethod("image").invoke(log)).isNotNull();
            log.close();
            assertThat(type.getMethod("isCluster", Path.class).invoke(null, metaDirectory))
                    .isEqualTo(false);
        }
    }

    @Test
    void defaultsOfANewClusterDoNotKeepAnEmptyBrokerFromJoining(@TempDir Path empty) throws IOException {
        try (LocalMetadataLog log = LocalMetadataLog.open(empty)) {
            log.submit(new CreateCluster(new Uuid(1, 1), FeatureLevel.LATEST)).join();
        }
        assertThatCode(() -> UpgradableMetadataLog.requireNoTopicsOrConfigs(empty))
                .doesNotThrowAnyException();
    }
}
