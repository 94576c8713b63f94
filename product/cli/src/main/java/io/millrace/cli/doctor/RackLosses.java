package io.millrace.cli.doctor;

import io.millrace.insight.verdict.ClusterFacts;
import io.millrace.insight.verdict.ClusterFacts.PartitionFacts;
import io.millrace.insight.verdict.ClusterFacts.TopicFacts;
import io.millrace.insight.verdict.Diagnosis;
import io.millrace.insight.verdict.Diagnosis.Level;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.kafka.common.Node;

/** Reports what the loss of each rack would stop: the metadata quorum, a partition, or its writes with acks=all. */
record RackLosses(Diagnosis diagnosis, ClusterFacts facts) {
    private static final String ADVICE_FOR_REPLICAS =
            "Use brokers in three racks and three replicas, and run 'millrace cluster rebalance'.";

    String check() {
        Map<String, Set<Integer>> racks = facts.brokers().stream()
                .filter(Node::hasRack)
                .collect(Collectors.groupingBy(
                        Node::rack, TreeMap::new, Collectors.mapping(Node::id, Collectors.toSet())));
        List<Integer> voters = facts.quorum().voters();
        if (voters.isEmpty()) {
            throw new Diagnosis.NotChecked("The voters of the metadata quorum are unknown.");
        }
        List<PartitionFacts> partitions = facts.partitions().toList();
        Map<String, TopicFacts> topics = facts.topics(
                partitions.stream().map(partition -> partition.id().topic()).collect(Collectors.toSet()));
        diagnosis.addForAny(
                Level.SKIPPED,
                "Topics whose min.insync.replicas this user may not read",
                partitions.stream()
                        .map(partition -> partition.id().topic())
                        .distinct()
                        .filter(name -> !topics.containsKey(name)),
                "");
        racks.forEach((rack, lost) -> {
            checkQuorum(rack, voters, lost);
            checkPartitions(rack, partitions, topics, lost);
        });
        return "Without any one of the racks " + String.join(", ", racks.keySet())
                + ", a majority of the voters is left, and every partition accepts records.";
    }

    private void checkQuorum(String rack, List<Integer> voters, Set<Integer> lost) {
        long left = remaining(voters, lost);
        if (2 * left <= voters.size()) {
            diagnosis.warning(
                    "Without rack " + rack + ", " + left + " of " + voters.size()
                            + " voters are left. No leaders could be elected, so the whole cluster would stop accepting records.",
                    "Run brokers in three racks. The controller then spreads the voters over them.");
        }
    }

    private void checkPartitions(
            String rack, List<PartitionFacts> partitions, Map<String, TopicFacts> topics, Set<Integer> lost) {
        diagnosis.addForAny(
                Level.WARNING,
                "Partitions that have no replica outside rack " + rack,
                partitions.stream()
                        .filter(partition -> remaining(partition.replicas(), lost) == 0)
                        .map(PartitionFacts::id),
                ADVICE_FOR_REPLICAS);
        diagnosis.addForAny(
                Level.WARNING,
                "Partitions that would refuse acks=all without rack " + rack,
                partitions.stream()
                        .filter(partition -> lacksInSync(partition, topics, lost))
                        .map(PartitionFacts::id),
                ADVICE_FOR_REPLICAS);
    }

    private static boolean lacksInSync(PartitionFacts partition, Map<String, TopicFacts> topics, Set<Integer> lost) {
        TopicFacts topic = topics.get(partition.id().topic());
        long left = remaining(partition.replicas(), lost);
        return topic != null
                && left > 0
                && left < topic.minInSync().required(partition.replicas().size(), 0);
    }

    private static long remaining(List<Integer> brokers, Set<Integer> lost) {
        return brokers.stream().filter(id -> !lost.contains(id)).count();
    }
}
