package io.millrace.server.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.millrace.metadata.BrokerRegistration;
import io.millrace.quorum.local.CleanShutdownFile;
import io.millrace.quorum.ratis.QuorumRecovery;
import io.millrace.server.BrokerServer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.NewTopic;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A cluster of three in which one broker has damaged or older files loses nothing, and becomes whole again. */
@Tag("system")
@Timeout(600)
class ClusterFaultsTest {
    private static final List<Integer> IDS = BrokerTrio.IDS;
    private static final String DELETED_KEY = "deleted key";
    private static final Map<Integer, String> ADDRESSES = new ConcurrentHashMap<>();

    @TempDir
    private static Path root;

    private static DiskState older;
    private static DiskState killed;
    private static DiskState stopped;

    @BeforeAll
    static void writeHistory() throws Exception {
        try (BrokerTrio cluster = new BrokerTrio(root, ADDRESSES)) {
            cluster.found();
            try (Ledger ledger = new Ledger(cluster.broker(0))) {
                ledger.writeFirstPart(3);
            }
        }
        try (BrokerTrio cluster = new BrokerTrio(root, ADDRESSES)) { // a new term, with a segment of its own
            IDS.forEach(cluster::start);
            cluster.awaitWhole();
            older = DiskState.of(root);
            try (Ledger ledger = new Ledger(cluster.broker(0))) {
                ledger.writeSecondPart(3);
            }
            cluster.awaitWhole();
            killed = DiskState.of(root);
        }
        for (int id : IDS) {
            CleanShutdownFile.markClean(root.resolve(id + "/meta"));
        }
        stopped = DiskState.of(root);
    }

    @TestFactory
    Stream<DynamicTest> healsADamagedFile() {
        return DynamicTest.stream(
                DiskState.sample(stopped, killed, older, 2), DiskState.Case::name, fault -> check(fault.state()));
    }

    private static void check(DiskState state) throws Exception {
        state.writeTo(root);
        try (BrokerTrio cluster = new BrokerTrio(root, ADDRESSES)) {
            IDS.forEach(cluster::start);
            cluster.assertHealed();
        }
    }

    @Test
    void healsAnOlderCopyOfAWholeDirectory() throws Exception {
        check(killed.with("0/", older));
    }

    @Test
    void olderCopyBringsNoDeletedKeyBack() throws Exception {
        DiskState beforeDeletion = deleteKeyAndItsTombstone();
        DiskState now = DiskState.of(root);
        assertFetchedAgain(now.with("0/", beforeDeletion).without("0/meta/"));
        assertFetchedAgain(now.with("0/topics/state-0/", beforeDeletion));
    }

    private static void assertFetchedAgain(DiskState state) throws Exception {
        state.writeTo(root);
        assertThat(hasDeletedKey("0/topics")).isTrue();
        try (BrokerTrio cluster = new BrokerTrio(root, ADDRESSES)) {
            cluster.start(1);
            cluster.start(2);
            BrokerServer intact = cluster.broker(1);
            BrokerServer _ = cluster.broker(2);
            await().atMost(Ledger.TIMEOUT)
                    .untilAsserted(() -> assertThat(intact.image()
                                    .topic("state")
                                    .orElseThrow()
                                    .partitions()
                                    .getFirst()
                                    .inSync())
                            .containsOnly(1, 2));
            cluster.start(0);
            cluster.assertHealed();
        }
        assertThat(hasDeletedKey("0/topics")).isFalse();
    }

    /** Returns the files from before the deletion. */
    private static DiskState deleteKeyAndItsTombstone() throws Exception {
        stopped.writeTo(root);
        try (BrokerTrio cluster = new BrokerTrio(root, ADDRESSES)) {
            IDS.forEach(cluster::start);
            cluster.awaitWhole();
            try (Ledger ledger = new Ledger(cluster.broker(0))) {
                var compacted = Map.of(
                        "cleanup.policy",
                        "compact",
                        "delete.retention.ms",
                        "0",
                        "segment.ms",
                        "1",
                        "min.cleanable.dirty.ratio",
                        "0");
                ledger.admin()
                        .createTopics(List.of(new NewTopic("state", 1, (short) 3).configs(compacted)))
                        .all()
                        .get();
                ledger.put("state", DELETED_KEY, "value");
                await().atMost(Ledger.TIMEOUT).ignoreExceptions().until(() -> hasDeletedKey("0/topics"));
                DiskState before = DiskState.of(root);
                ledger.put("state", DELETED_KEY, null);
                await().atMost(Ledger.TIMEOUT).ignoreExceptions().until(() -> {
                    ledger.put("state", "other", "value");
                    return !hasDeletedKey("1/topics") && !hasDeletedKey("2/topics");
                });
                return before;
            }
        }
    }

    private static boolean hasDeletedKey(String directory) throws IOException {
        try (Stream<Path> files = Files.walk(root.resolve(directory))) {
            for (Path segment :
                    files.filter(file -> file.toString().endsWith(".log")).toList()) {
                if (Files.readString(segment, StandardCharsets.ISO_8859_1).contains(DELETED_KEY)) {
                    return true;
                }
            }
            return false;
        }
    }

    @Test
    void healsAMissingMetadataDirectory() throws Exception {
        check(stopped.without("0/meta/"));
    }

    @Test
    void adoptsFromReturningBrokersWhatARecoveredOneLacks() throws Exception {
        stopped.with("0/", older).writeTo(root);
        QuorumRecovery.plan(root.resolve("0/meta")).recover();
        try (BrokerTrio cluster = new BrokerTrio(root, ADDRESSES)) {
            for (int id : IDS) { // one at a time: together the other two would be the old majority
                cluster.start(id);
                cluster.broker(id);
            }
            await().atMost(Ledger.TIMEOUT)
                    .until(() -> cluster.broker(0).image().brokers().values().stream()
                                    .filter(BrokerRegistration::active)
                                    .count()
                            == 3);
            try (Ledger ledger = new Ledger(cluster.broker(0))) {
                ledger.adoptAll();
                ledger.write(Ledger.LATE, Ledger.RECORDS);
                ledger.assertRecords(Ledger.LATE, 2 * Ledger.RECORDS);
                ledger.assertRecords(Ledger.ADDED, Ledger.RECORDS);
            }
        }
    }
}
