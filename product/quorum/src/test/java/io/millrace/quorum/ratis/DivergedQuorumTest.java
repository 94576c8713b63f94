package io.millrace.quorum.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.millrace.metadata.FeatureLevel;
import io.millrace.quorum.ratis.peer.PeerPosition;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** An older copy of a broker and a lagging broker elect a leader, and then the third broker returns with the earlier history. */
@Timeout(300)
@Tag("system")
class DivergedQuorumTest {
    private static final int INTACT = 0;
    private static final int RESTORED = 1;
    private static final int LAGGING = 2;
    private static final int OBSERVER = 3;

    /** More than the later history gets, and too few for a snapshot. */
    private static final int LOST_IDS = 25;

    /** More than the entries of all elections in a test. */
    private static final int MANY_LOST_IDS = 300;

    /** With one election, both histories would count on to the same term. With two, the earlier one would be ahead. */
    @ParameterizedTest(name = "{0} elections in the earlier history, restored broker leads the later one: {1}")
    @CsvSource({"0,true", "1,false", "2,true"})
    void majorityContinuesAndTheBrokerWithTheEarlierHistoryFails(
            int elections, boolean restoredLeads, @TempDir Path directory) throws Exception {
        try (TestQuorum group = new TestQuorum(directory)) {
            RatisMetadataLog intact = group.createCluster(FeatureLevel.LATEST);
            group.join(RESTORED, LAGGING);
            Path older = directory.resolve("older");
            copyAndKillTheLaggingBroker(group, older, restoredLeads);
            writeEarlierHistory(group, elections);

            group.isolate(INTACT);
            startLaterHistory(group, older);
            group.heal();

            assertThat(intact.failure().get(60, TimeUnit.SECONDS))
                    .hasStackTraceContaining("The cluster has lost metadata that this broker has");
            assertThat(intact.image().nextProducerId()).isEqualTo(1 + LOST_IDS);
            assertThat(group.allocate(RESTORED)).isEqualTo(2);
            assertThat(group.allocate(LAGGING)).isEqualTo(3);
        }
    }

    /** A killed broker does not know which of its entries were committed, so it truncates them like any others. */
    @Test
    void killedBrokerFollowsTheLaterHistoryAndVotesInIt(@TempDir Path directory) throws Exception {
        try (TestQuorum group = new TestQuorum(directory)) {
            group.createCluster(FeatureLevel.LATEST);
            group.join(RESTORED, LAGGING);
            Path older = directory.resolve("older");
            copyAndKillTheLaggingBroker(group, older, false);
            writeEarlierHistory(group, 0);
            group.kill(INTACT);
            startLaterHistory(group, older);

            group.restart(INTACT);
            assertThat(group.allocate(INTACT)).isEqualTo(2);
            assertThat(group.log(INTACT)
                            .node()
                            .role()
                            .confirmedBy(group.peer(RESTORED))
                            .index())
                    .isLessThanOrEqualTo(
                            group.log(RESTORED).node().role().position().index());
            group.kill(LAGGING);

            assertThat(group.allocate(RESTORED)).isEqualTo(3);
        }
    }

    @ParameterizedTest(name = "{0} more ids in the later history")
    @ValueSource(ints = {0, LOST_IDS + 15})
    void observerWithTheEarlierHistoryFails(int laterIds, @TempDir Path directory) throws Exception {
        try (TestQuorum group = new TestQuorum(directory)) {
            group.createCluster(FeatureLevel.LATEST);
            group.join(RESTORED, LAGGING);
            RatisMetadataLog observer = group.observe(OBSERVER);
            Path older = directory.resolve("older");
            copyAndKillTheLaggingBroker(group, older, true);
            writeEarlierHistory(group, 0);
            observer.latest().get(60, TimeUnit.SECONDS);
            group.isolate(OBSERVER);
            group.kill(INTACT);
            startLaterHistory(group, older);
            for (int i = 0; i < laterIds; i++) {
                group.allocate(LAGGING);
            }

            group.heal();

            assertThat(observer.failure().get(60, TimeUnit.SECONDS))
                    .hasStackTraceContaining("The cluster has lost metadata that this broker has");
            assertThat(group.allocate(RESTORED)).isEqualTo(2 + laterIds);
        }
    }

    /** The observer finds no leader, so it also asks the voter with the earlier history. */
    @ParameterizedTest(name = "that voter has only a snapshot: {0}")
    @ValueSource(booleans = {false, true})
    void observerKeepsTheLaterHistory(boolean hasOnlySnapshot, @TempDir Path directory) throws Exception {
        try (TestQuorum group = new TestQuorum(directory)) {
            group.createCluster(FeatureLevel.LATEST);
            group.join(RESTORED, LAGGING);
            RatisMetadataLog observer = group.observe(OBSERVER);
            Path older = directory.resolve("older");
            group.awaitSameImage();
            group.isolate(OBSERVER);
            copyAndKillTheLaggingBroker(group, older, true);
            writeEarlierHistory(group, 0);
            group.isolate(INTACT);
            if (hasOnlySnapshot) {
                group.log(INTACT).close();
                group.start(INTACT);
            }
            startLaterHistory(group, older);
            group.reconnect(OBSERVER);
            assertThat(group.allocate(OBSERVER)).isEqualTo(2);

            long laterTerm = observer.node().role().position().term();
            group.isolate(RESTORED);
            group.isolate(LAGGING);
            await("no leader").until(() -> group.log(INTACT).node().view().leader(), Optional::isEmpty);
            group.reconnect(INTACT);
            await("a response of that voter").until(() -> {
                assertThat(observer.failure()).isNotDone();
                return observer.node().view().term() < laterTerm;
            });
            group.isolate(INTACT);
            group.reconnect(RESTORED);
            group.reconnect(LAGGING);

            assertThat(observer.image().nextProducerId()).isEqualTo(3);
            assertThat(group.allocate(OBSERVER)).isEqualTo(3);
        }
    }

    /** The third broker accepts neither of them, so no change of the leader can help. */
    @Test
    void twoOlderCopiesKeepALeader(@TempDir Path directory) throws Exception {
        try (TestQuorum group = new TestQuorum(directory)) {
            group.createCluster(FeatureLevel.LATEST);
            group.join(RESTORED, LAGGING);
            group.awaitSameImage();
            List<Integer> copied = List.of(RESTORED, LAGGING);
            for (int broker : copied) {
                TestQuorum.copy(group.metaDirectory(broker), directory.resolve("older-" + broker));
            }
            for (int i = 0; i < MANY_LOST_IDS; i++) {
                group.allocate(INTACT);
            }
            long end = group.raft(INTACT).orElseThrow().applied().index();
            for (int broker : copied) {
                await("a heartbeat entry").until(() -> confirmed(group, broker).index() >= end);
            }
            group.isolate(INTACT);
            for (int broker : copied) {
                group.kill(broker);
                group.useDirectory(broker, directory.resolve("older-" + broker));
            }
            for (int broker : copied) {
                group.restart(broker);
            }
            assertThat(group.allocate(RESTORED)).isZero();
            assertThat(group.allocate(LAGGING)).isEqualTo(1);
            long firstTerm = group.log(RESTORED).node().view().term();

            group.heal();

            AtomicLong term = new AtomicLong(firstTerm);
            await("a lasting leader")
                    .atMost(Duration.ofMinutes(1))
                    .during(Duration.ofSeconds(3))
                    .until(() -> {
                        long now = group.log(RESTORED).node().view().term();
                        return term.getAndSet(now) == now && now > firstTerm;
                    });
            assertThat(group.log(INTACT).failure()).isNotDone();
            assertThat(group.allocate(RESTORED)).isEqualTo(2);
        }
    }

    private static void startLaterHistory(TestQuorum group, Path older) throws Exception {
        group.kill(RESTORED);
        group.useDirectory(RESTORED, older);
        group.restart(RESTORED);
        group.restart(LAGGING);
        assertThat(group.allocate(RESTORED)).isEqualTo(1);
    }

    /** Only the broker that is going to lead has the first producer id. */
    private static void copyAndKillTheLaggingBroker(TestQuorum group, Path older, boolean restoredLeads)
            throws Exception {
        group.awaitSameImage();
        if (restoredLeads) {
            group.kill(LAGGING);
            group.allocate(RESTORED);
            TestQuorum.copy(group.metaDirectory(RESTORED), older);
        } else {
            group.isolate(RESTORED); // or the lagging broker could learn that it has more than the copy
            TestQuorum.copy(group.metaDirectory(RESTORED), older);
            group.allocate(LAGGING);
            group.kill(LAGGING);
            group.heal();
        }
    }

    /** Returns when the intact broker knows that the other one has confirmed all of it. */
    private static void writeEarlierHistory(TestQuorum group, int elections) throws Exception {
        long lastTerm = group.log(INTACT).node().view().term() + elections;
        while (group.log(INTACT).node().view().term() < lastTerm) {
            RatisMetadataLog leader = group.log(group.leader());
            group.isolate(RESTORED);
            await("no leader").until(() -> !leader.membership().isLeader());
            group.heal();
            var _ = group.leader();
        }
        for (int i = 0; i < LOST_IDS; i++) {
            group.allocate(INTACT);
        }
        long end = group.raft(INTACT).orElseThrow().applied().index();
        await("a heartbeat entry").until(() -> confirmed(group, RESTORED).index() >= end);
    }

    private static PeerPosition confirmed(TestQuorum group, int broker) throws IOException {
        return group.raft(INTACT)
                .orElseThrow()
                .applied()
                .state()
                .positions()
                .getOrDefault(group.peer(broker), PeerPosition.NONE);
    }
}
