package io.millrace.compat.versions;

import static io.millrace.compat.versions.ComparedCluster.FOLLOWER;
import static io.millrace.compat.versions.ComparedCluster.LEADER;
import static io.millrace.compat.versions.ComparedCluster.SUPER_USER;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.compat.versions.Attempt.Result;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestInstance.Lifecycle;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Every version of every request gets Apache Kafka's error codes from a cluster, in every situation. */
@TestInstance(Lifecycle.PER_CLASS)
@Timeout(value = 10, unit = TimeUnit.MINUTES)
final class EveryVersionIT {
    private final ComparedCluster millrace = new ComparedCluster();
    private final Map<Attempt, Result> found = new LinkedHashMap<>();
    private final Map<Attempt, Outcome> expected = new LinkedHashMap<>();

    /** The limit allows for a running Apache Kafka. */
    @BeforeAll
    @Timeout(value = 30, unit = TimeUnit.MINUTES)
    void sendAllRequests() throws Exception {
        expected.putAll(ApacheKafkaOutcomes.load());
        millrace.startMillrace();
        for (var attempt : Attempt.all()) {
            found.put(attempt, attempt.run(millrace));
        }
    }

    @AfterAll
    void stopMillrace() throws IOException {
        millrace.close();
    }

    @Test
    void knowsTheAnswerOfApacheKafkaToEveryAttempt() {
        assertThat(expected.keySet())
                .as("Run this test with -Dcompat.record=true")
                .hasSameElementsAs(found.keySet());
    }

    @ParameterizedTest
    @EnumSource
    void answersWithTheErrorCodesOfApacheKafka(Situation situation) {
        var differences = new Differences();
        var outcomes = new ArrayList<Outcome>();
        expected.forEach((attempt, outcome) -> {
            if (attempt.situation() == situation) {
                outcomes.add(outcome);
                differences.compare(
                        attempt,
                        withPermittedDifferences(attempt, outcome),
                        found(attempt).outcome());
            }
        });

        assertThat(differences.lines()).as("Apache Kafka -> Millrace").isEmpty();
        assertThat(outcomes).anyMatch(each -> each.has(situation.typicalError()));
    }

    private static Outcome withPermittedDifferences(Attempt attempt, Outcome kafka) {
        return switch (attempt.key()) {
            // A client may always log in again, not only with connections.max.reauth.ms.
            case SASL_HANDSHAKE -> kafka.replace(Errors.ILLEGAL_SASL_STATE, Errors.NONE);
            // The recorded cluster has a static quorum.
            case ADD_RAFT_VOTER, REMOVE_RAFT_VOTER -> kafka.replace(Errors.UNSUPPORTED_VERSION, Errors.VOTER_NOT_FOUND);
            // A member whose group is gone joins again.
            case CONSUMER_GROUP_HEARTBEAT, SHARE_GROUP_HEARTBEAT, STREAMS_GROUP_HEARTBEAT ->
                kafka.replace(Errors.GROUP_ID_NOT_FOUND, Errors.UNKNOWN_MEMBER_ID);
            // The sender has to repeat a marker whose partition has moved.
            case WRITE_TXN_MARKERS ->
                attempt.situation() == Situation.AT_OTHER_BROKER
                        ? kafka.replace(Errors.UNKNOWN_TOPIC_OR_PARTITION, Errors.NOT_LEADER_OR_FOLLOWER)
                        : kafka;
            case SHARE_FETCH, SHARE_ACKNOWLEDGE ->
                switch (attempt.situation()) {
                    // Apache Kafka fails with an internal error.
                    case UNKNOWN_TOPIC -> partitionError(Errors.UNKNOWN_TOPIC_ID);
                    // Apache Kafka checks the leader only if there is something to acknowledge.
                    case AT_FOLLOWER, AT_OTHER_BROKER -> partitionError(Errors.NOT_LEADER_OR_FOLLOWER);
                    default -> kafka;
                };
            default -> kafka;
        };
    }

    private static Outcome partitionError(Errors error) {
        return new Outcome(Map.of("/responses/partitions/errorCode", error), false);
    }

    /**
     * A test cannot keep Apache Kafka's coordinators loading. They report it in the same fields as NOT_COORDINATOR,
     * except where clients do not expect the code. For SyncGroup, Apache Kafka 4.4 sends it although its own consumer
     * then stops.
     */
    @Test
    void answersAsApacheKafkaWhileCoordinatorsLoad() throws IOException {
        var differences = new Differences();
        millrace.broker(FOLLOWER).pause();
        try (var leader = millrace.connect(LEADER, SUPER_USER)) {
            makeCoordinatorsLoad();
            for (var each : expected.entrySet()) {
                var attempt = each.getKey();
                var outcome = each.getValue();
                if (attempt.situation() == Situation.AT_FOLLOWER && outcome.has(Errors.NOT_COORDINATOR)) {
                    differences.compare(
                            attempt,
                            outcome.replace(Errors.NOT_COORDINATOR, loadingError(attempt)),
                            attempt.send(leader, found(attempt).request()));
                }
            }
        } finally {
            millrace.broker(FOLLOWER).resume();
        }

        assertThat(differences.lines()).as("Apache Kafka -> Millrace").isEmpty();
    }

    /** After a write has timed out, a coordinator loads its partition again, and waits for the paused follower. */
    private void makeCoordinatorsLoad() throws IOException {
        millrace.broker(LEADER).expectFailures("An append has failed with unknown outcome");
        var fields = millrace.fields("loading");
        var writes = List.of(ApiKeys.OFFSET_COMMIT, ApiKeys.INIT_PRODUCER_ID);
        try (var connection = millrace.connect(LEADER, SUPER_USER)) {
            for (var key : writes) {
                connection.sendOnly(key, key.latestVersion(false), fields.request(key, key.latestVersion(false)));
            }
            writes.forEach(key -> millrace.awaitOutcome(
                    LEADER, SUPER_USER, key, fields, outcome -> outcome.has(Errors.COORDINATOR_LOAD_IN_PROGRESS)));
        }
    }

    private static Errors loadingError(Attempt attempt) {
        return switch (attempt.key()) {
            case HEARTBEAT -> Errors.NONE;
            case SYNC_GROUP -> Errors.REBALANCE_IN_PROGRESS;
            case TXN_OFFSET_COMMIT ->
                attempt.version() < 2 ? Errors.COORDINATOR_NOT_AVAILABLE : Errors.COORDINATOR_LOAD_IN_PROGRESS;
            default -> Errors.COORDINATOR_LOAD_IN_PROGRESS;
        };
    }

    private Result found(Attempt attempt) {
        return Objects.requireNonNull(found.get(attempt));
    }

    /** Collects differences, with one line for all versions that have the same one. */
    private static final class Differences {
        private final Map<String, List<Short>> versions = new LinkedHashMap<>();

        void compare(Attempt attempt, Outcome expected, Outcome actual) {
            if (!expected.equals(actual)) {
                versions.computeIfAbsent(attempt.key() + ": " + expected + " -> " + actual, _ -> new ArrayList<>())
                        .add(attempt.version());
            }
        }

        List<String> lines() {
            return versions.entrySet().stream()
                    .map(each -> each.getKey() + " in versions " + each.getValue())
                    .toList();
        }
    }
}
