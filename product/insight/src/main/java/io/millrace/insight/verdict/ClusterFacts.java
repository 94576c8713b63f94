package io.millrace.insight.verdict;

import io.millrace.api.connector.ConnectorList;
import io.millrace.api.queues.DeadLetterReport;
import io.millrace.api.report.ActivityQuery.Subject;
import io.millrace.api.report.ActivityReport;
import io.millrace.api.standby.StandbyStatus;
import io.millrace.api.table.TableList;
import io.millrace.api.teams.TeamsReport;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;

/** The state of a cluster, as far as one user may see it. Methods may block, and throw a {@code KafkaException} if they cannot answer. */
public interface ClusterFacts {
    /** @param leader negative if there is none, or it does not answer */
    record Quorum(int leader, List<Integer> voters, int observers) {
        public static final Quorum UNKNOWN = new Quorum(-1, List.of(), 0);
    }

    record PartitionFacts(
            TopicPartition id, boolean isInternal, boolean hasLeader, List<Integer> replicas, List<Integer> inSync) {}

    record TopicFacts(DescribedMinInSync minInSync, boolean allowsUncleanElection) {}

    /** All brokers, including fenced ones. */
    Collection<Node> brokers();

    /** Brokers that do not answer. Without a majority, the controller cannot fence them. */
    Set<Integer> unreachable();

    Quorum quorum();

    Stream<PartitionFacts> partitions();

    /** The replicas that a reassignment is adding. */
    List<Integer> adding(TopicPartition partition);

    /** Leaves out the topics whose configuration the user may not read. */
    Map<String, TopicFacts> topics(Set<String> names);

    /** The effective values of topics or groups, by name. Leaves out those that the user may not read. */
    Map<String, Map<String, String>> configs(ConfigResource.Type type, Set<String> names);

    /** Empty if the brokers have no such report, as with Apache Kafka. */
    <R extends Record> Optional<ActivityReport<R>> report(Subject subject, String argument, Class<R> row);

    /** Empty if the brokers cannot count dead letters. */
    Optional<DeadLetterReport> deadLetters(List<String> groups);

    /** Empty if the brokers know of no connectors, as with Apache Kafka. */
    List<ConnectorList.Row> connectors();

    /** Empty if the brokers know of no tables. */
    List<TableList.Row> tables();

    StandbyStatus standby();

    TeamsReport teams();

    /** Whether the brokers are to search for lost files and test the object store. That costs too much for a page that refreshes itself. */
    boolean startsTests();

    long nowMs();

    /** Names the clock of {@link #nowMs}, as in "ahead of this machine's". */
    String clockName();
}
