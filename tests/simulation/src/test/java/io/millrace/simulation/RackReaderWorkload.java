package io.millrace.simulation;

import io.millrace.metadata.MetadataCommand.CreateTopic;
import io.millrace.metadata.PartitionImage;
import io.millrace.simulation.check.Invariant;
import io.millrace.simulation.check.RecordChecker;
import io.millrace.simulation.client.Client;
import io.millrace.simulation.client.PartitionConsumer;
import io.millrace.simulation.client.PartitionProducer;
import io.millrace.simulation.client.ShareWorkload;
import io.millrace.simulation.client.TransactionalWorkload;
import io.millrace.simulation.cluster.Cluster;
import io.millrace.simulation.cluster.SimulatedHost;
import io.millrace.simulation.cluster.WorkloadTopics;
import io.millrace.simulation.runtime.Timeline;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.Uuid;

/**
 * Reads in each rack, with both isolation levels. When the cluster has recovered, it writes single batches, transactions and jobs, and checks
 * the time until all readers have them. Under steady load, the next batch would bring along one that a follower hides.
 */
final class RackReaderWorkload {
    private static final int PARTITION = 0;
    private static final int RACKS = 3;
    private static final int HOST = 700;
    private static final int BATCHES = 6;

    /** Covers a follower's patience with its leader, which is six seconds here. */
    private static final long DELIVERY_NANOS_MAX = 10 * Timeline.SECONDS;

    /** A new topic makes followers overtake their fetches. With this delay, the response is often under way by then. */
    private static final long SLOW_NETWORK_NANOS = 40 * Timeline.MILLIS;

    private final Cluster cluster;
    private final Timeline timeline;
    private final RecordChecker records;
    private final List<PartitionConsumer> readers = new ArrayList<>();
    private int batches;

    RackReaderWorkload(Cluster cluster, RecordChecker records) {
        this.cluster = cluster;
        this.records = records;
        timeline = cluster.timeline();
        cluster.addRacks();
    }

    void start(TransactionalWorkload transactions) {
        for (int broker = 0; broker < RACKS; broker++) {
            String rack = cluster.rackOf(broker).orElseThrow();
            transactions.readIn(rack);
            for (IsolationLevel isolation : IsolationLevel.values()) {
                readers.add(PartitionConsumer.inRack(
                        rack, isolation, client(isolation + " in " + rack), PARTITION, records));
            }
        }
        readers.forEach(PartitionConsumer::start);
    }

    /** The marker of a transaction is the last record of its partitions. */
    void checkDelivery(Simulation simulation, TransactionalWorkload transactions) {
        simulation.await("a single transaction is committed", transactions.commitOnce());
        simulation.runFor(Timeline.SECONDS); // the markers follow the response to the commit
        awaitReaders(simulation, transactions::unfinished);
    }

    /** The bound includes the failures of the workers, and the dead letters. */
    void checkDelivery(Simulation simulation, ShareWorkload queue) {
        simulation.await("a single batch of jobs is committed", queue.writeOnce("single jobs"));
        awaitReaders(simulation, queue::unfinished);
    }

    /** @param withoutRack a running consumer of the same partition */
    void checkDelivery(Simulation simulation, PartitionConsumer withoutRack) {
        readers.add(withoutRack);
        awaitReaders(simulation);
        cluster.network().setMaxDelay(SLOW_NETWORK_NANOS);
        for (int i = 0; i < BATCHES; i++) {
            write(simulation);
            timeline.after(timeline.between(0, 50 * Timeline.MILLIS), this::createTopic);
            awaitReaders(simulation);
        }
        cluster.network().repair();
        cutOffFollower();
        // The partition may stay idle until the follower has noticed, so that the leader still counts it as in sync.
        simulation.runFor(timeline.oneIn(2) ? 0 : timeline.between(0, DELIVERY_NANOS_MAX));
        write(simulation);
        awaitReaders(simulation);
        cluster.network().repair();
    }

    private Client client(String name) {
        return new Client(cluster, name, HOST, WorkloadTopics.PLAIN);
    }

    private PartitionImage partition() {
        return cluster.quorum()
                .latest()
                .topic(WorkloadTopics.PLAIN)
                .orElseThrow()
                .partitions()
                .get(PARTITION);
    }

    private void write(Simulation simulation) {
        int before = records.committed(PARTITION).size();
        var settings = new PartitionProducer.Settings(false, 1, Timeline.SECONDS);
        var producer = new PartitionProducer(client("single" + batches++), PARTITION, settings, records);
        producer.writeOnce();
        simulation.runUntil(() -> records.committed(PARTITION).size() > before, DELIVERY_NANOS_MAX);
        simulation.await(
                "a single batch is committed",
                () -> records.committed(PARTITION).size() > before);
    }

    private void createTopic() {
        PartitionImage partition = partition();
        List<Integer> replicas = new ArrayList<>(partition.replicas());
        replicas.remove(Integer.valueOf(partition.leader()));
        replicas.addFirst(partition.leader());
        cluster.quorum().append(new CreateTopic("other" + batches, new Uuid(4, batches), List.of(replicas), Map.of()));
    }

    /** Either from its leader, so that it learns when it is out of sync, or from all brokers. The controller stays in reach of the leader. */
    private void cutOffFollower() {
        PartitionImage partition = partition();
        int follower = partition.replicas().stream()
                .filter(id -> id != partition.leader() && id != cluster.quorum().leader())
                .findFirst()
                .orElseThrow();
        boolean isNeededForQuorum = cluster.hosts().stream().anyMatch(SimulatedHost::isLostForGood);
        List<Integer> others = isNeededForQuorum || timeline.oneIn(2)
                ? List.of(partition.leader())
                : cluster.hosts().stream()
                        .map(SimulatedHost::id)
                        .filter(id -> id != follower)
                        .toList();
        cluster.trace().add("broker %d is cut off from the brokers %s", follower, others);
        for (int other : others) {
            cluster.network().cut(follower, other);
            cluster.network().cut(other, follower);
        }
    }

    private void awaitReaders(Simulation simulation) {
        int end = records.committed(PARTITION).size();
        awaitReaders(
                simulation,
                () -> readers.stream()
                        .filter(reader -> reader.offset() < end)
                        .map(reader -> reader + " lacks records before offset " + end + " of " + partition())
                        .toList());
    }

    /** @param behind describes the readers that lack records */
    private void awaitReaders(Simulation simulation, Supplier<List<String>> behind) {
        simulation.runUntil(() -> behind.get().isEmpty(), DELIVERY_NANOS_MAX);
        if (!behind.get().isEmpty()) {
            records.violations().add(Invariant.COMMITTED_RECORDS_REACH_READERS, "%s", behind.get());
            records.violations().check();
        }
    }
}
