package io.millrace.insight.verdict;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.api.connector.ConnectorList;
import io.millrace.api.queues.DeadLetterReport;
import io.millrace.api.report.ActivityQuery.Subject;
import io.millrace.api.report.ActivityReport;
import io.millrace.api.report.ActivityRows.BrokerRow;
import io.millrace.api.report.ActivityRows.LagRow;
import io.millrace.api.standby.StandbyStatus;
import io.millrace.api.table.TableList;
import io.millrace.api.teams.TeamsReport;
import io.millrace.insight.verdict.ClusterFacts.PartitionFacts;
import io.millrace.insight.verdict.ClusterFacts.Quorum;
import io.millrace.insight.verdict.ClusterFacts.TopicFacts;
import io.millrace.insight.verdict.Diagnosis.Finding;
import io.millrace.insight.verdict.Diagnosis.Level;
import io.millrace.insight.verdict.Diagnosis.Mention;
import io.millrace.metadata.InternalTopics;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClusterVerdictTest {
    private static final List<Integer> BROKERS = List.of(1, 2, 3);

    private final Map<Subject, ActivityReport<?>> reports = new HashMap<>();
    private Set<Integer> unreachable = Set.of();
    private Set<Integer> fenced = Set.of();
    private List<Integer> silent = List.of();
    private List<Integer> adding = List.of();
    private PartitionFacts partition = partition("t", false, BROKERS);
    private boolean hasReports = true;
    private List<DeadLetterReport.Row> deadLetters =
            List.of(new DeadLetterReport.Row("workers", "dlq.w", "", "", 0, 1, 1));

    private static PartitionFacts partition(String topic, boolean isInternal, List<Integer> inSync) {
        return new PartitionFacts(new TopicPartition(topic, 0), isInternal, !inSync.isEmpty(), BROKERS, inSync);
    }

    private List<Finding> diagnose() {
        reports.put(
                Subject.BROKERS,
                new ActivityReport<>(
                        List.of(new BrokerRow(1, 0, "", "", -1, 0, 0, 0, "", "", "", 0, 0, "")), silent, false));
        List<Finding> all = new ArrayList<>();
        ClusterVerdict.run(new Diagnosis(all::add), new Facts(), null);
        return all;
    }

    private List<String> findings(Level... levels) {
        return diagnose().stream()
                .filter(each -> List.of(levels).contains(each.level()))
                .map(each -> each.check() + ": " + each.text())
                .toList();
    }

    @Test
    void findsALostMajorityAlthoughNoBrokerIsFenced() {
        assertThat(findings(Level.ERROR, Level.WARNING, Level.SKIPPED)).isEmpty();
        unreachable = Set.of(2, 3);
        assertThat(findings(Level.ERROR)).singleElement().asString().startsWith("quorum");
    }

    @Test
    void warnsOfAMissingReportOnlyIfTheBrokerIsNotReportedAsDown() {
        silent = List.of(3);
        assertThat(findings(Level.ERROR, Level.WARNING))
                .containsExactly("readiness: Brokers that sent no report: broker 3.");
        fenced = Set.of(3);
        assertThat(findings(Level.ERROR, Level.WARNING)).containsExactly("brokers: Brokers that are down: broker 3.");
        assertThat(findings(Level.OK)).noneMatch(text -> text.startsWith("readiness"));
    }

    @Test
    void claimsNothingAboutReplicasWithoutAQuorum() {
        assertThat(findings(Level.OK)).anyMatch(text -> text.startsWith("replicas"));
        unreachable = Set.of(2, 3);
        assertThat(findings(Level.OK)).noneMatch(text -> text.startsWith("replicas"));
    }

    @Test
    void advisesAnUncleanElectionOnlyIfAllBrokersOfThePartitionRun() {
        partition = partition("t", false, List.of());
        assertThat(diagnose()).anyMatch(each -> each.action().contains("unclean.leader.election.enable=true"));
        unreachable = Set.of(3);
        assertThat(diagnose())
                .anyMatch(each -> each.text().equals("Partitions without a leader: t-0."))
                .noneMatch(each -> each.action().contains("unclean.leader.election.enable=true"));
    }

    @Test
    void claimsNothingAboutHiddenGroups() {
        assertThat(findings(Level.OK)).anyMatch(text -> text.startsWith("consumers: No group that this user may"));
    }

    @Test
    void claimsNothingAboutQueuesWithAHiddenConfiguration() {
        var row = new LagRow("workers", "t", 0, 0, 0, 0, 0, "share", false);
        reports.put(Subject.LAG, new ActivityReport<>(List.of(row), List.of(), false));
        assertThat(findings(Level.SKIPPED))
                .containsExactly("retention: Share groups whose configuration cannot be read: workers.");
    }

    @Test
    void claimsNothingAboutDeadLettersThatAreNotCounted() {
        var row = new LagRow("workers", "t", 0, 0, 0, 0, 0, "share", false);
        reports.put(Subject.LAG, new ActivityReport<>(List.of(row), List.of(), false));
        assertThat(findings(Level.OK)).anyMatch(text -> text.startsWith("dead letters"));

        deadLetters = List.of(new DeadLetterReport.Row("workers", "dlq.w", "", "", 0, 2, 1));
        assertThat(findings(Level.OK)).noneMatch(text -> text.startsWith("dead letters"));
        deadLetters = List.of();
        assertThat(findings(Level.OK)).noneMatch(text -> text.startsWith("dead letters"));
    }

    @Test
    void replicasThatAreBeingAddedAreNoProblem() {
        partition = partition("t", false, List.of(1));
        assertThat(findings(Level.ERROR, Level.WARNING))
                .containsExactly(
                        "replicas: Partitions with a replica that is not in sync: t-0.",
                        "topics: Topics with fewer in-sync replicas than min.insync.replicas: t.");
        assertThat(diagnose()).flatMap(Finding::mentions).containsExactly(Mention.ofTopic("t"), Mention.ofTopic("t"));

        adding = List.of(2, 3);
        assertThat(findings(Level.ERROR, Level.WARNING)).isEmpty();
        assertThat(findings(Level.HINT)).singleElement().asString().contains("being copied: t-0");
    }

    @Test
    void reportsRegistryWithoutLeader() {
        partition = partition(InternalTopics.SCHEMAS, true, List.of());
        assertThat(findings(Level.ERROR)).anyMatch(text -> text.contains("schema registry is unavailable"));
        partition = partition(InternalTopics.SCHEMAS, false, List.of());
        assertThat(findings(Level.ERROR)).noneMatch(text -> text.contains("schema registry"));
    }

    @ParameterizedTest
    @CsvSource({"DISKS,disks", "MEMORY,memory", "DAMAGE,records", "LAG,consumers", "UNKNOWN,unknown logs"})
    void checkWithAnIncompleteReportDoesNotPass(Subject subject, String check) {
        for (boolean isTruncated : List.of(false, true)) {
            reports.put(subject, new ActivityReport<>(List.of(), isTruncated ? List.of() : List.of(2), isTruncated));
            assertThat(findings(Level.SKIPPED)).singleElement().asString().startsWith(check);
            assertThat(findings(Level.OK)).noneMatch(text -> text.startsWith(check));
        }
    }

    @Test
    void checksOnlyReplicasOfAClusterWithoutReports() {
        hasReports = false;
        assertThat(findings(Level.OK, Level.WARNING, Level.ERROR))
                .map(text -> text.replaceFirst(":.*", ""))
                .containsExactly("brokers", "quorum", "replicas", "topics");
        assertThat(findings(Level.SKIPPED)).anyMatch(text -> text.startsWith("certificates"));
    }

    private final class Facts implements ClusterFacts {
        @Override
        public List<Node> brokers() {
            return BROKERS.stream()
                    .map(id -> new Node(id, "", 0, null, fenced.contains(id)))
                    .toList();
        }

        @Override
        public Set<Integer> unreachable() {
            return unreachable;
        }

        @Override
        public Quorum quorum() {
            return new Quorum(1, BROKERS, 0);
        }

        @Override
        public Stream<PartitionFacts> partitions() {
            return Stream.of(partition);
        }

        @Override
        public List<Integer> adding(TopicPartition id) {
            return adding;
        }

        @Override
        public Map<String, TopicFacts> topics(Set<String> names) {
            return Map.of("t", new TopicFacts(new DescribedMinInSync(2, true), false));
        }

        @Override
        public <R extends Record> Optional<ActivityReport<R>> report(Subject subject, String argument, Class<R> row) {
            ActivityReport<?> found = reports.getOrDefault(subject, new ActivityReport<>(List.of(), List.of(), false));
            List<R> rows = found.rows().stream().map(row::cast).toList();
            return Optional.of(new ActivityReport<>(rows, found.missingBrokers(), found.truncated()))
                    .filter(_ -> hasReports);
        }

        @Override
        public Map<String, Map<String, String>> configs(ConfigResource.Type type, Set<String> names) {
            return Map.of();
        }

        @Override
        public Optional<DeadLetterReport> deadLetters(List<String> groups) {
            return Optional.of(new DeadLetterReport(deadLetters));
        }

        @Override
        public TeamsReport teams() {
            return new TeamsReport(List.of(), List.of(), List.of(), List.of());
        }

        @Override
        public StandbyStatus standby() {
            return StandbyStatus.NO_STANDBY;
        }

        @Override
        public List<ConnectorList.Row> connectors() {
            return List.of();
        }

        @Override
        public List<TableList.Row> tables() {
            return List.of();
        }

        @Override
        public boolean startsTests() {
            return false;
        }

        @Override
        public long nowMs() {
            return 0;
        }

        @Override
        public String clockName() {
            return "the test's";
        }
    }
}
