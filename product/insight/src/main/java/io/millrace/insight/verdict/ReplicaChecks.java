package io.millrace.insight.verdict;

import io.millrace.insight.activity.PartitionStates;
import io.millrace.insight.verdict.ClusterFacts.PartitionFacts;
import io.millrace.insight.verdict.ClusterFacts.Quorum;
import io.millrace.insight.verdict.ClusterFacts.TopicFacts;
import io.millrace.insight.verdict.Diagnosis.Level;
import io.millrace.metadata.InternalTopics;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;

/** Checks brokers, the metadata quorum and replicas. Apache Kafka has these facts too. */
record ReplicaChecks(Diagnosis diagnosis, ClusterFacts facts, IntPredicate selected, List<PartitionFacts> partitions) {
    ReplicaChecks(Diagnosis diagnosis, ClusterFacts facts, IntPredicate selected) {
        this(
                diagnosis,
                facts,
                selected,
                facts.partitions()
                        .filter(partition -> partition.replicas().stream().anyMatch(selected::test))
                        .toList());
    }

    /** Returns the fenced brokers, which it reports as down. */
    Set<Integer> run() {
        Set<Integer> down = new HashSet<>(facts.unreachable());
        List<Node> all = new ArrayList<>();
        diagnosis.check("brokers", () -> {
            all.addAll(facts.brokers());
            return brokers(all);
        });
        Set<Integer> fenced = all.stream().filter(Node::isFenced).map(Node::id).collect(Collectors.toSet());
        down.addAll(fenced);
        int errors = diagnosis.count(Level.ERROR);
        diagnosis.check("quorum", () -> quorum(down));
        boolean isCurrent = diagnosis.count(Level.ERROR) == errors;
        Set<Integer> running =
                all.stream().map(Node::id).filter(id -> !down.contains(id)).collect(Collectors.toSet());
        diagnosis.check("replicas", () -> replicas(running, isCurrent));
        diagnosis.check("topics", () -> topics(all.size()));
        return fenced;
    }

    private String brokers(List<Node> all) {
        List<Node> nodes = all.stream().filter(node -> selected.test(node.id())).toList();
        diagnosis.addForBrokers(
                Level.ERROR,
                "Brokers that are down",
                nodes.stream().filter(Node::isFenced).map(Node::id),
                "Start them. Remove one that is lost for good with 'millrace cluster remove BROKER'.");

        return "None of " + nodes.size() + " is fenced.";
    }

    private String quorum(Set<Integer> down) {
        Quorum quorum = facts.quorum();
        long lost = quorum.voters().stream().filter(down::contains).count();
        if (quorum.leader() < 0 || 2 * lost >= quorum.voters().size()) {
            diagnosis.error(
                    "The controller or a majority of the voters does not answer, so the state of brokers and replicas may be out of date.",
                    "Start a majority of the brokers. If they are lost, see 'millrace help cluster recover'.");
        } else if (quorum.voters().size() + quorum.observers() == 2) {
            diagnosis.warning(
                    "A cluster of two brokers cannot replace its controller.", "Start a third broker with --join.");
        }
        return "The controller is broker " + quorum.leader() + '.';
    }

    private Stream<TopicPartition> partitions(Predicate<PartitionFacts> condition) {
        return partitions.stream().filter(condition).map(PartitionFacts::id);
    }

    /** Asks only if a replica is not in sync, as in every reassignment. */
    private List<Integer> adding(PartitionFacts partition) {
        return partition.inSync().size() < partition.replicas().size() ? facts.adding(partition.id()) : List.of();
    }

    /** @param isCurrent false without a quorum, when the metadata still names stopped brokers as leaders */
    private String replicas(Set<Integer> running, boolean isCurrent) {
        diagnosis.addForAny(
                Level.ERROR,
                "Partitions without a leader",
                partitions(partition -> !partition.hasLeader() && !running.containsAll(partition.replicas())),
                "Nobody can read or write them. Start the brokers that are down, or replace their disks.");
        diagnosis.addForAny(
                Level.ERROR,
                "Partitions without a leader",
                partitions(partition -> !partition.hasLeader() && running.containsAll(partition.replicas())),
                "Their brokers run, but none has a complete replica online. If a disk has failed or is not mounted, repair it and"
                        + " restart its broker. If it is lost, accept the loss of its records with 'millrace config set"
                        + " unclean.leader.election.enable=true --topic TOPIC', and reset the key when they have a leader.");
        registry();
        diagnosis.addForAny(
                Level.WARNING,
                "Partitions with a replica that is not in sync",
                partitions(partition -> partition.hasLeader()
                        && PartitionStates.isUnderReplicated(
                                partition.replicas(), partition.inSync(), adding(partition))),
                "This is normal for a while after a restart. If it stays, look for a stopped broker, or a slow disk or network.");
        diagnosis.addForAny(
                Level.HINT,
                "Partitions whose new replicas are being copied",
                partitions(partition -> !adding(partition).isEmpty()),
                "");
        return isCurrent
                ? "All partitions (" + partitions.size() + ") have a leader, and their replicas are in sync."
                : "";
    }

    private void registry() {
        partitions.stream()
                .filter(partition -> partition.isInternal() && !partition.hasLeader())
                .filter(partition -> partition.id().topic().equals(InternalTopics.SCHEMAS))
                .forEach(partition -> diagnosis.error(
                        "The schema registry is unavailable, because " + InternalTopics.SCHEMAS + " has no leader.",
                        "Clients cannot register schemas or look up new ones. Start the brokers " + partition.replicas()
                                + '.'));
    }

    private String topics(int brokers) {
        if (brokers > 1) {
            diagnosis.addForTopics(
                    Level.WARNING,
                    "Topics with only one replica",
                    partitions(partition -> partition.replicas().size() == 1)
                            .map(TopicPartition::topic)
                            .distinct(),
                    "They are lost with one disk. If the data matters, run 'millrace topic alter TOPIC --replication-factor 3'.");
        }
        Set<String> replicated = partitions(partition -> partition.replicas().size() > 1)
                .map(TopicPartition::topic)
                .collect(Collectors.toSet());
        Map<String, TopicFacts> topics = facts.topics(replicated);
        diagnosis.addForTopics(
                Level.SKIPPED,
                "Topics whose configuration this user may not read",
                replicated.stream().filter(name -> !topics.containsKey(name)),
                "");
        Set<String> rejecting = new TreeSet<>();
        Set<String> withOneCopy = new TreeSet<>();
        Set<String> unclean = new TreeSet<>();
        for (PartitionFacts partition : partitions) {
            String name = partition.id().topic();
            TopicFacts topic = topics.get(name);
            if (topic == null) {
                continue;
            }
            int replicas = partition.replicas().size();
            int adding = adding(partition).size();
            if (partition.inSync().size() < topic.minInSync().required(replicas, adding)) {
                rejecting.add(name);
            } else if (adding == 0 && topic.minInSync().isOlderDefault(replicas)) {
                withOneCopy.add(name);
            }
            if (topic.allowsUncleanElection()) {
                unclean.add(name);
            }
        }
        diagnosis.addForTopics(
                Level.ERROR,
                "Topics with fewer in-sync replicas than min.insync.replicas",
                rejecting.stream(),
                "Producers with acks=all are rejected. Start the brokers that are down.");
        diagnosis.addForTopics(
                Level.WARNING,
                "Topics that can lose acknowledged records in an election",
                unclean.stream(),
                "Set unclean.leader.election.enable=false, unless availability matters more.");
        diagnosis.addForTopics(
                Level.HINT,
                "Topics with three or more replicas that can acknowledge a record while only one broker has it",
                withOneCopy.stream(),
                "Run 'millrace config set min.insync.replicas=2'. Topics with two replicas then need both, unless they set the key to 1.");
        return "The replication settings fit the cluster.";
    }
}
