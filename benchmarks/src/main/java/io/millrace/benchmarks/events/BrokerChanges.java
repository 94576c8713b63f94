package io.millrace.benchmarks.events;

import io.millrace.benchmarks.compare.LoadTopic;
import io.millrace.benchmarks.compare.ServerProcesses;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;

/** Stops, kills, restarts and adds brokers. Each method returns when the cluster's metadata shows the change. A broker's id is the index of its process. */
record BrokerChanges(ServerProcesses processes, ClusterAdmin admin, Timeline timeline, LoadTopic live) {
    private static final int BROKERS = ClusterAdmin.BROKERS;
    static final int FOURTH = BROKERS;

    /** The controller is last, so that it changes only once. */
    void restartInTurn() throws Exception {
        int controller = admin.controller();
        for (int i = 1; i <= BROKERS; i++) {
            int broker = (controller + i) % BROKERS;
            timeline.note("Stopping broker " + broker + (broker == controller ? ", the controller" : ""));
            processes.stop(broker);
            awaitReplaced(broker);
            startStopped();
        }
        awaitPreferredLeaders();
    }

    void killLeader() throws Exception {
        kill((admin.controller() + 1) % BROKERS);
    }

    void killController() throws Exception {
        int killed = admin.controller();
        kill(killed);
        admin.await("another broker is the controller", () -> {
            int controller = admin.controller();
            return controller >= 0 && controller != killed;
        });
    }

    private void kill(int broker) throws Exception {
        List<Integer> led = admin.topics().stream()
                .filter(topic -> topic.name().equals(live.name()))
                .flatMap(topic -> topic.partitions().stream())
                .filter(partition -> leader(partition) == broker)
                .map(TopicPartitionInfo::partition)
                .toList();
        if (led.isEmpty()) {
            throw new IOException("Broker " + broker + " leads no partition of the load");
        }
        timeline.note("Killing broker " + broker + ", the leader of partitions " + led);
        processes.kill(broker);
        awaitReplaced(broker);
    }

    private void awaitReplaced(int broker) throws Exception {
        admin.awaitPartitions(
                "broker " + broker + " is neither a leader nor in sync",
                partition -> leader(partition) >= 0 && !isInSync(partition, broker));
    }

    List<Integer> stopped() {
        return IntStream.range(0, processes.count())
                .filter(broker -> !processes.isAlive(broker))
                .boxed()
                .toList();
    }

    /** Starts the brokers that do not run, and waits until they lead again. */
    void restore() throws Exception {
        startStopped();
        awaitPreferredLeaders();
    }

    private void startStopped() throws Exception {
        for (int broker : stopped()) {
            timeline.note("Starting broker " + broker);
            processes.restart(broker);
        }
        admin.awaitPartitions(
                "all replicas are in sync", partition -> partition.isr().size() >= BROKERS);
    }

    private void awaitPreferredLeaders() throws Exception {
        admin.awaitPartitions(
                "all preferred leaders lead",
                partition ->
                        leader(partition) == partition.replicas().getFirst().id());
    }

    /** @param reassigns whether to assign the replicas, because the cluster has no balancer */
    void addFourth(List<String> command, boolean reassigns) throws Exception {
        timeline.note("Starting broker " + FOURTH);
        processes.start(command);
        admin.await(
                "the cluster has four brokers",
                () -> admin.client().describeCluster().nodes().get().size() > BROKERS);
        if (reassigns) {
            reassign();
        }
        admin.await("broker " + FOURTH + " has a quarter of each topic's replicas and leaders", () -> {
            Collection<TopicDescription> topics = admin.topics();
            return !topics.isEmpty()
                    && topics.stream().filter(topic -> !topic.isInternal()).allMatch(BrokerChanges::fourthHasShare)
                    && admin.client()
                            .listPartitionReassignments()
                            .reassignments()
                            .get()
                            .isEmpty();
        });
    }

    /** Of every four partitions, the new broker replaces the first replica of one, the second of the next, and the third of another. */
    private void reassign() throws Exception {
        Map<TopicPartition, Optional<NewPartitionReassignment>> moves = new HashMap<>();
        for (TopicDescription topic : admin.topics()) {
            for (TopicPartitionInfo partition : topic.partitions()) {
                var replicas = new ArrayList<>(
                        partition.replicas().stream().map(Node::id).toList());
                int position = partition.partition() % (BROKERS + 1);
                if (position < replicas.size()) {
                    replicas.set(position, FOURTH);
                    moves.put(
                            new TopicPartition(topic.name(), partition.partition()),
                            Optional.of(new NewPartitionReassignment(replicas)));
                }
            }
        }
        admin.client().alterPartitionReassignments(moves).all().get();
    }

    private static boolean fourthHasShare(TopicDescription topic) {
        List<TopicPartitionInfo> partitions = topic.partitions();
        int leaders = partitions.size() / (BROKERS + 1);
        return partitions.stream().filter(each -> leader(each) == FOURTH).count() >= leaders
                && partitions.stream().filter(each -> isInSync(each, FOURTH)).count() >= (long) leaders * BROKERS;
    }

    private static int leader(TopicPartitionInfo partition) {
        return partition.leader() == null ? -1 : partition.leader().id();
    }

    private static boolean isInSync(TopicPartitionInfo partition, int broker) {
        return partition.isr().stream().anyMatch(node -> node.id() == broker);
    }
}
