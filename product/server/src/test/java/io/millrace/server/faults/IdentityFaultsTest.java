package io.millrace.server.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import io.millrace.metadata.BrokerRegistration;
import io.millrace.metadata.controller.QuorumState;
import io.millrace.server.BrokerConfig;
import io.millrace.server.BrokerServer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A broker of three starts with a data directory that is not its own. No record is lost, and the cluster becomes whole again. */
@Tag("system")
@Timeout(600)
class IdentityFaultsTest {
    private final Map<Integer, String> addresses = new ConcurrentHashMap<>();
    private final Path root;
    private final BrokerTrio cluster;
    private int directories;

    private enum Fault {
        EMPTY,
        EMPTY_WITH_ITS_ID,
        EMPTY_WITHOUT_JOIN,
        UNMOUNTED_FOR_ONE_RUN,
        OF_ANOTHER_CLUSTER,
        COPY_ELSEWHERE,
        COPY_WITH_THE_SAME_ADVERTISED_ADDRESS,
        OLDER_COPY_WHILE_THE_BROKER_IS_DOWN,
        EXCHANGED
    }

    IdentityFaultsTest(@TempDir Path root) {
        this.root = root;
        cluster = new BrokerTrio(root, addresses);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void firstBrokerWithoutItsDiskStopsAndIsRebuiltAndNoCopyReplacesABroker() throws Exception {
        found();
        check(Fault.EMPTY_WITHOUT_JOIN, 0);
        check(Fault.OLDER_COPY_WHILE_THE_BROKER_IS_DOWN, 2);
        check(Fault.COPY_ELSEWHERE, controller());
        check(Fault.COPY_ELSEWHERE, (controller() + 1) % 3);
    }

    @TestFactory
    Stream<DynamicTest> anyBrokerSurvivesAnyDirectory() throws Exception {
        found();
        return Stream.of(Fault.values())
                .flatMap(fault -> Stream.of(true, false)
                        .map(isController -> DynamicTest.dynamicTest(
                                fault + (isController ? " on the controller" : " on another broker"),
                                () -> check(fault, (controller() + (isController ? 0 : 1)) % 3))));
    }

    @Test
    void emptyDiskReplacesTheLastReplicaOnlyAfterTheBrokerIsRemoved() throws Exception {
        found();
        try (Ledger ledger = new Ledger(cluster.broker(0))) {
            ledger.admin()
                    .createTopics(List.of(new NewTopic("single", Map.of(0, List.of(2)))))
                    .all()
                    .get();
            stopAndMoveAway(2);

            cluster.start(2);
            assertThatThrownBy(() -> cluster.broker(2))
                    .hasMessageContainingAll(
                            "last complete replicas of single-0", "'millrace cluster remove 2 --force'");

            ledger.admin().unregisterBroker(2).all().get();
            cluster.start(2, options -> options.put("node.id", "2"));
            assertThat(cluster.broker(2).brokerId()).isEqualTo(2);
        }
    }

    /** The copies of brokers 0 and 1 lack entries that the later copies know them to have confirmed. */
    @Test
    void clusterStartsFromSnapshotsOfDifferentTimes() throws Exception {
        found();
        List<Path> snapshots = new ArrayList<>();
        for (int id : BrokerTrio.IDS) {
            snapshots.add(copyOf(id));
            cluster.stop(id);
            cluster.start(id); // the others learn that it has more than the copy
            cluster.awaitWhole();
        }
        for (int id : BrokerTrio.IDS) {
            stopAndMoveAway(id);
            Files.move(snapshots.get(id), data(id));
        }

        BrokerTrio.IDS.forEach(cluster::start);

        cluster.awaitWhole();
        try (Ledger ledger = new Ledger(cluster.broker(0))) {
            ledger.assertRecords(Ledger.EARLY, Ledger.RECORDS);
        }
    }

    /** The broker has lost the cluster key with its disk, so its cluster cannot prove itself. */
    @Test
    void emptyFirstBrokerWithTlsStops() throws Exception {
        cluster.start(0, options -> options.put("listen", "SASL_SSL://127.0.0.1:0"));
        String first = "127.0.0.1:" + Ledger.port(cluster.broker(0));
        cluster.start(
                1,
                options -> options.putAll(Map.of(
                        "listen",
                        "SASL_SSL://127.0.0.1:0",
                        "join",
                        first,
                        "join.key.file",
                        root.resolve("0/meta/cluster.key").toString())));
        var _ = cluster.broker(1);
        stopAndMoveAway(0);

        cluster.start(0, options -> options.put("listen", "SASL_SSL://" + first));

        assertThat(cluster.broker(0).broken().get(60, TimeUnit.SECONDS)).contains("another key", "--join");
    }

    private void found() throws Exception {
        cluster.found();
        try (Ledger ledger = new Ledger(cluster.broker(0))) {
            ledger.writeFirstPart(3);
        }
    }

    private int controller() throws Exception {
        return await().pollDelay(Duration.ZERO)
                .atMost(Ledger.TIMEOUT)
                .until(() -> cluster.broker(0).quorum().get().leaderId(), id -> id != QuorumState.NO_LEADER);
    }

    private void check(Fault fault, int id) throws Exception {
        switch (fault) {
            case EMPTY -> {
                stopAndMoveAway(id);
                cluster.start(id);
            }
            case EMPTY_WITH_ITS_ID -> {
                stopAndMoveAway(id);
                cluster.start(id, options -> options.put("node.id", Integer.toString(id)));
            }
            case EMPTY_WITHOUT_JOIN -> {
                stopAndMoveAway(id);
                assertStopsWithoutJoin(id, "No topics were created");
                cluster.start(id);
            }
            case UNMOUNTED_FOR_ONE_RUN -> {
                Path own = stopAndMoveAway(id);
                cluster.start(id);
                cluster.awaitWhole();
                stopAndMoveAway(id);
                Files.move(own, data(id));
                cluster.start(id);
            }
            case OF_ANOTHER_CLUSTER -> startWithDirectoryOfAnotherCluster(id);
            case COPY_ELSEWHERE -> assertCopyOfRunningBrokerIsRefused(id, Map.of());
            case COPY_WITH_THE_SAME_ADVERTISED_ADDRESS ->
                assertCopyOfRunningBrokerIsRefused(
                        id, Map.of("advertised.listeners", "PLAINTEXT://" + addresses.get(id)));
            case OLDER_COPY_WHILE_THE_BROKER_IS_DOWN -> startOlderCopyWhileDown(id);
            case EXCHANGED -> {
                exchange(id, (id + 1) % 3);
                cluster.awaitWhole();
                assertThat(cluster.broker(id).brokerId()).isEqualTo((id + 1) % 3);
                exchange(id, (id + 1) % 3);
            }
        }
        cluster.awaitWhole();
        for (int each : BrokerTrio.IDS) {
            assertThat(cluster.broker(each).brokerId()).isEqualTo(each);
            assertThat(cluster.broker(each).broken()).isNotDone();
        }
        try (Ledger ledger = new Ledger(cluster.broker(id))) {
            ledger.assertRecords(Ledger.EARLY, Ledger.RECORDS);
        }
        assertThat(DiskState.of(data(id).resolve("topics/early-0")).files().values())
                .as("the files of the replica")
                .anyMatch(bytes -> new String(Utils.toArray(bytes), StandardCharsets.ISO_8859_1).contains("record 9"));
    }

    private void assertStopsWithoutJoin(int id, String topics) throws Exception {
        cluster.start(id, options -> options.remove("join"));
        assertThat(cluster.broker(id).broken().get(60, TimeUnit.SECONDS))
                .contains("expects broker " + id, "--join", topics);
        cluster.stop(id);

        cluster.start(id, options -> options.remove("join"));
        assertThatThrownBy(() -> cluster.broker(id)).hasMessageContainingAll("does not start", topics);
    }

    private void startWithDirectoryOfAnotherCluster(int id) throws Exception {
        Path own = stopAndMoveAway(id);
        try (BrokerServer other = startElsewhere(data(id), Map.of());
                Ledger ledger = new Ledger(other)) {
            ledger.create(Ledger.LATE.topic(), 1);
            ledger.write(Ledger.LATE, 0);
        }
        if (id == 0) { // only the first in the list starts alone
            cluster.start(id);
            assertThat(cluster.broker(id).broken().get(60, TimeUnit.SECONDS))
                    .contains("expects broker " + id, "these topics here: late.");
            cluster.stop(id);
        }
        cluster.start(id);
        assertThatThrownBy(() -> cluster.broker(id)).hasMessageContaining("already has topics");

        try (BrokerServer other = startElsewhere(Files.move(data(id), newDirectory()), Map.of());
                Ledger ledger = new Ledger(other)) {
            ledger.assertRecords(Ledger.LATE, Ledger.RECORDS);
        }
        Files.move(own, data(id));
        cluster.start(id);
    }

    private void startOlderCopyWhileDown(int id) throws Exception {
        Path copy = copyOf(id);
        BrokerServer other = cluster.broker((id + 1) % 3);
        cluster.stop(id);
        cluster.start(id); // the others learn that it has more than the copy
        cluster.awaitWhole();
        cluster.stop(id);
        await().atMost(Ledger.TIMEOUT).until(() -> registration(other, id).fenced());

        assertCopyIsRefused(copy, Map.of());
        cluster.start(id);
    }

    private static BrokerRegistration registration(BrokerServer broker, int id) {
        return Objects.requireNonNull(broker.image().brokers().get(id));
    }

    /** A copy that had won an election would have stored a new term. */
    private void assertCopyOfRunningBrokerIsRefused(int id, Map<String, String> options) throws IOException {
        Path copy = copyOf(id);
        String term = storedTerm(copy);

        assertCopyIsRefused(copy, options);

        assertThat(storedTerm(copy)).isEqualTo(term);
    }

    private static String storedTerm(Path data) throws IOException {
        try (Stream<Path> files = Files.walk(data)) {
            return Files.readAllLines(files.filter(file -> file.endsWith("raft-meta"))
                            .findAny()
                            .orElseThrow())
                    .stream()
                    .filter(line -> line.startsWith("term="))
                    .findAny()
                    .orElseThrow();
        }
    }

    private void assertCopyIsRefused(Path copy, Map<String, String> options) {
        Map<String, String> joining = new HashMap<>(options);
        joining.put("join", String.join(",", addresses.values()));
        assertThatThrownBy(() -> assertTimeoutPreemptively(
                        Ledger.TIMEOUT, () -> startElsewhere(copy, joining).close()))
                .hasMessageContainingAll("copy of", "empty");
    }

    private void exchange(int one, int other) throws Exception {
        Path first = stopAndMoveAway(one);
        Files.move(stopAndMoveAway(other), data(one));
        Files.move(first, data(other));
        cluster.start(one);
        cluster.start(other);
    }

    private static BrokerServer startElsewhere(Path data, Map<String, String> options) throws IOException {
        Map<String, String> all = new HashMap<>(options);
        all.putAll(Map.of("listen", "127.0.0.1:0", "data.dir", data.toString()));
        return BrokerServer.start(BrokerConfig.of(Ledger.SETTINGS, Map.of(), all));
    }

    private Path copyOf(int id) throws IOException {
        Path copy = newDirectory();
        DiskState.of(data(id)).writeTo(copy);
        return copy;
    }

    private Path stopAndMoveAway(int id) throws Exception {
        cluster.stop(id);
        return Files.move(data(id), newDirectory());
    }

    private Path data(int id) {
        return root.resolve(Integer.toString(id));
    }

    private Path newDirectory() {
        return root.resolve("other-" + directories++);
    }
}
