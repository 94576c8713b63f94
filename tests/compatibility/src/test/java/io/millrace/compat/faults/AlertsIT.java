package io.millrace.compat.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.millrace.compat.Prerequisite;
import io.millrace.compat.StartedCluster;
import io.millrace.compat.StartedPrometheus;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledIf;

/** Runs the alert rules of the package in Prometheus, with their real thresholds and shorter times. */
@DisabledIf("io.millrace.compat.BrokerUnderTest#isApacheKafka")
class AlertsIT {
    static final Duration PATIENCE = Duration.ofMinutes(5);

    private static final Action NOTHING = _ -> {};
    private static final String FIRING = "ALERTS{alertstate='firing'}";
    /** Longer than the shortened rules wait. */
    private static final String QUIET_TIME = "12s";

    private interface Action {
        void on(AlertFaults faults) throws Exception;
    }

    /**
     * A fault and its alerts.
     *
     * @param repeated runs until they fire
     * @param labels selects their series
     */
    private record Case(Action once, Action repeated, String labels, List<String> alerts) {
        Case(Action once, String labels, String... alerts) {
            this(once, NOTHING, labels, List.of(alerts));
        }

        String selector() {
            return "ALERTS{alertstate='firing',alertname=~'Millrace(" + String.join("|", alerts) + ")'," + labels + "}";
        }
    }

    /** Faults are not undone. Those of one stage happen together, and do not cause each other's alerts. */
    private static final List<List<Case>> STAGES = List.of(
            List.of(
                    new Case(faults -> faults.commit("stopped", 0), "group='stopped'", "ConsumerBehind"),
                    new Case(faults -> faults.rejectJob("kept", true), "group='kept'", "DeadLetters"),
                    new Case(faults -> faults.rejectJob("lost", false), "job='millrace'", "DeadLettersDropped"),
                    new Case(faults -> faults.purgeJob("purged"), "job='millrace'", "JobsDeleted"),
                    new Case(NOTHING, AlertFaults::sendTooLargeRecord, "api='Produce'", List.of("RequestErrors")),
                    new Case(
                            AlertFaults::addUnknownHistory,
                            "job='millrace'",
                            "RestorePointsFail",
                            "RestorePointOverdue"),
                    new Case(
                            AlertFaults::startSingleBrokerWithExpiringCertificate,
                            "job='single'",
                            "CertificateExpires")),
            List.of(
                    new Case(AlertFaults::loseAllWorkers, "connector='orphan'", "ConnectorProblem"),
                    new Case(AlertFaults::flipBit, "broker_index='1'", "CorruptRecords"),
                    new Case(
                            AlertFaults::loseObject,
                            AlertFaults::readLostObject,
                            "broker_index='0'",
                            List.of("ObjectsLost", "RemoteReadsFail")),
                    new Case(AlertFaults::setClockOfSingleBrokerForward, "job='single'", "ClockWrong"),
                    new Case(faults -> faults.fillDiskExcept(8), "job='single'", "DiskFillsUp")),
            List.of(
                    new Case(AlertFaults::blockUploads, "broker_index='0'", "UploadsFail"),
                    new Case(faults -> faults.fillDiskExcept(1), "job='single'", "LogDirectoryFull", "DiskAlmostFull"),
                    new Case(
                            AlertFaults::stopBroker,
                            "job='millrace'",
                            "BrokerDown",
                            "BrokersFenced",
                            "PartitionsWithoutLeader",
                            "PartitionsUnderReplicated",
                            "ProducersRejected",
                            "ConsumerLagUnknown")),
            List.of(
                    new Case(
                            AlertFaults::restartWithLostRecordsAndUnknownLog,
                            "broker_index='2'",
                            "CorruptRecords",
                            "DamageNotRepaired",
                            "UnknownLogs"),
                    new Case(AlertFaults::restartWithoutDisk, "job='single'", "LogDirectoryOffline")),
            List.of(new Case(NOTHING, AlertFaults::restartBroker, "broker_index='1'", List.of("BrokerRestarts"))),
            List.of(
                    new Case(AlertFaults::killMajority, "job='millrace'", "NoController"),
                    new Case(AlertFaults::stopSingleBroker, "job='single'", "ClusterAbsent")));

    /** These need other clusters. Other tests check their metrics, and promtool checks the rules. */
    private static final List<String> TESTED_APART = List.of(
            "BrokerSlow",
            "StandbyStopped",
            "StandbyBehind",
            "TableProblem",
            "BucketTransportFails",
            "TokensRefused",
            "DependencyFails");

    @Test
    void everyRuleHasACase() throws IOException {
        assertThat(Pattern.compile("\\balert: *(\\S+)")
                        .matcher(Files.readString(StartedPrometheus.RULES))
                        .results()
                        .map(rule -> rule.group(1)))
                .doesNotHaveDuplicates()
                .hasSameElementsAs(Stream.concat(
                                STAGES.stream().flatMap(List::stream).flatMap(each -> each.alerts().stream()),
                                TESTED_APART.stream())
                        .map(name -> "Millrace" + name)
                        .toList());
    }

    @Test
    @Timeout(value = 20, unit = TimeUnit.MINUTES)
    void healthyClusterFiresNoAlertAndEachFaultFiresItsOwn() throws Exception {
        Prerequisite.command("prometheus");
        MountedVolume.prerequisite();
        try (var volume = MountedVolume.inMemory(4096);
                var small = MountedVolume.inMemory(32);
                var faults = new AlertFaults(volume.path(), small.path())) {
            StartedCluster cluster = faults.startCluster();
            Path rules = Files.writeString(
                    volume.path().resolve("rules.yml"),
                    Files.readString(StartedPrometheus.RULES)
                            .replaceAll("\\bfor: \\w+", "for: 4s")
                            .replace("[5m]", "[15s]"));
            try (var prometheus = new StartedPrometheus(volume.path(), rules, faults.scrapeJobs())) {
                assertQuietUnderLoad(prometheus, cluster, faults);
                for (List<Case> stage : STAGES) {
                    assertFires(prometheus, stage, faults);
                }
                assertThat(prometheus.rules().toString()).doesNotContain("error expanding template", "lastError");
            }
        }
    }

    /** A pause of the machine rightly fires the shortened rules, so this waits for a period without one. A wrong alert does not end. */
    private static void assertQuietUnderLoad(StartedPrometheus prometheus, StartedCluster cluster, AlertFaults faults)
            throws Exception {
        String topic = cluster.createTopic("mixed", MixedLoad.PARTITIONS, Map.of());
        try (var load = new MixedLoad(cluster.clients(), topic)) {
            load.writeOldTransactions(AlertFaults.UNREPLICATED.topic());
            faults.commit("finished", 1);
            eventually(() -> {
                load.step();
                assertThat(prometheus.query("max by (group) (millrace_consumer_lag_seconds offset " + QUIET_TIME + ")"))
                        .hasSize(MixedLoad.GROUPS + 1);
                assertThat(prometheus.query("last_over_time(" + FIRING + "[" + QUIET_TIME + "])"))
                        .isEmpty();
            });
            eventually(() -> {
                load.consume();
                assertThat(prometheus.query(
                                "millrace_consumer_lag_records == 0 and millrace_consumer_lag_seconds == 0"))
                        .hasSize(MixedLoad.GROUPS + 1);
            });
        }
    }

    private static void assertFires(StartedPrometheus prometheus, List<Case> stage, AlertFaults faults)
            throws Exception {
        for (Case each : stage) {
            eventually(() -> assertThat(prometheus.query(each.selector()))
                    .as("before the fault")
                    .isEmpty());
            each.once().on(faults);
        }
        Map<Case, Set<String>> missing = new HashMap<>();
        stage.forEach(each -> missing.put(each, new HashSet<>(each.alerts())));
        eventually(() -> {
            for (var entry : missing.entrySet()) {
                entry.getKey().repeated().on(faults);
                prometheus
                        .query(entry.getKey().selector())
                        .forEach(labels -> entry.getValue()
                                .remove(labels.path("alertname").asText().replace("Millrace", "")));
            }
            missing.values().removeIf(Set::isEmpty);
            assertThat(missing.values()).as("alerts that have not fired").isEmpty();
        });
    }

    private static void eventually(ThrowingRunnable assertion) {
        await().atMost(PATIENCE)
                .pollInSameThread()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(200))
                .untilAsserted(assertion);
    }
}
