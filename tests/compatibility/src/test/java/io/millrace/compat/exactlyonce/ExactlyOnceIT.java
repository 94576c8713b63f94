package io.millrace.compat.exactlyonce;

import static io.millrace.compat.JavaClients.at;
import static io.millrace.compat.JavaClients.done;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.millrace.compat.BrokerUnderTest;
import io.millrace.compat.Seed;
import io.millrace.compat.StartedCluster;
import io.millrace.compat.exactlyonce.ClientProcesses.ClientType;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.apache.kafka.clients.admin.TransactionState;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Transactional applications have one result for each input, whatever faults hit them and the brokers. {@code
 * -Dcompat.exactlyonce.seconds=1800 -Djunit.jupiter.execution.timeout.mode=disabled} runs each campaign for half an hour.
 */
@ResourceLock(StartedCluster.UNDER_LOAD)
@Timeout(value = 11, unit = TimeUnit.MINUTES)
final class ExactlyOnceIT {
    private static final List<TransactionState> ENDED =
            List.of(TransactionState.EMPTY, TransactionState.COMPLETE_COMMIT, TransactionState.COMPLETE_ABORT);

    @Test
    void eachInputHasOneResultDespiteKillsOfClientsAndBroker() {
        runWithCluster(1, cluster -> testCopies(cluster, ClientType.CLASSIC, ClientType.CONSUMER, ClientType.OLD));
    }

    @Test
    void eachInputHasOneResultDespiteFailoverInCluster() {
        assumeFalse(BrokerUnderTest.isApacheKafka(), "these tests cannot start a cluster of Apache Kafka");
        runWithCluster(3, cluster -> testCopies(cluster, ClientType.CONSUMER, ClientType.CONSUMER, ClientType.OLD));
    }

    @ParameterizedTest
    @ValueSource(strings = {"classic", "streams"})
    void streamsApplicationCountsEachWordOnceDespiteKills(String protocol) {
        runWithCluster(1, cluster -> {
            try (var verifier = new ExactlyOnceVerifier(cluster, new WordCountResults());
                    var clients = ClientProcesses.streams(2, verifier, BrokerUnderTest.unique("counting"), protocol)) {
                new FaultCampaign(cluster, clients, verifier, Seed.newRandom("ExactlyOnceIT")).run();
                verifier.assertUnchanged();
            }
        });
    }

    private static void runWithCluster(int brokers, Consumer<StartedCluster> test) {
        var session = Integer.toString(ClientProcesses.SESSION_MS);
        var settings = new HashMap<>(Map.of(
                "group.initial.rebalance.delay.ms", "0",
                "group.streams.initial.rebalance.delay.ms", "0",
                "group.min.session.timeout.ms", session,
                "offsets.topic.num.partitions", "3",
                "transaction.state.log.num.partitions", "3",
                "transaction.abort.timed.out.transaction.cleanup.interval.ms", "500"));
        for (var type : List.of("consumer", "streams")) {
            settings.put("group." + type + ".min.session.timeout.ms", session);
            settings.put("group." + type + ".session.timeout.ms", session);
            settings.put("group." + type + ".min.heartbeat.interval.ms", "500");
            settings.put("group." + type + ".heartbeat.interval.ms", "500");
        }
        var cluster = StartedCluster.start("ExactlyOnceIT", brokers, settings);
        try {
            test.accept(cluster);
        } catch (RuntimeException | Error e) {
            cluster.killIfAlive();
            throw e;
        }
        cluster.close();
    }

    private static void testCopies(StartedCluster cluster, ClientType... types) {
        var group = BrokerUnderTest.unique("copiers");
        try (var verifier = new ExactlyOnceVerifier(cluster, new CopyResults());
                var clients = ClientProcesses.copiers(verifier, group, types)) {
            new FaultCampaign(cluster, clients, verifier, Seed.newRandom("ExactlyOnceIT")).run();
            assertAllCommitted(cluster, verifier, group);
            verifier.assertUnchanged();
            var aborted = new AtomicLong();
            verifier.reread("read_uncommitted", r -> aborted.addAndGet(r.value().equals(CopyResults.ABORTED) ? 1 : 0));
            assertThat(aborted.get()).as("aborted records in the log").isPositive();
        }
    }

    /** Checks that all transactions have ended, and that the group has committed all inputs. */
    private static void assertAllCommitted(StartedCluster cluster, ExactlyOnceVerifier verifier, String group) {
        try (var admin = cluster.clients().admin()) {
            Awaitility.await("all transactions to end")
                    .atMost(Duration.ofMinutes(1))
                    .ignoreExceptions()
                    .untilAsserted(
                            () -> assertThat(done(admin.listTransactions().all()))
                                    .allMatch(each -> ENDED.contains(each.state())));
            var offsets = done(admin.listConsumerGroupOffsets(group).partitionsToOffsetAndMetadata());
            assertThat(verifier.inputs().stream()
                            .mapToLong(partition -> at(offsets, partition).offset())
                            .sum())
                    .as("committed offsets")
                    .isEqualTo(verifier.sent());
        }
    }
}
