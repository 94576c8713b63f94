package io.millrace.simulation;

import io.millrace.metadata.BrokerRegistration;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.MetadataCommand;
import io.millrace.metadata.MetadataCommand.AlterReassignments;
import io.millrace.metadata.MetadataCommand.DataLoss;
import io.millrace.metadata.MetadataCommand.ReplicaTarget;
import io.millrace.metadata.MetadataCommand.SetMaintenance;
import io.millrace.metadata.PartitionImage;
import io.millrace.metadata.SlowBrokers;
import io.millrace.metadata.TopicImage;
import io.millrace.simulation.check.OneTimeActions;
import io.millrace.simulation.check.RecordChecker;
import io.millrace.simulation.cluster.Broker;
import io.millrace.simulation.cluster.BrokerComponents;
import io.millrace.simulation.cluster.Cluster;
import io.millrace.simulation.cluster.SimulatedHost;
import io.millrace.simulation.cluster.SimulatedHost.Termination;
import io.millrace.simulation.cluster.WorkloadTopics;
import io.millrace.simulation.runtime.Timeline;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/** Injects random faults, often several at the same time, until all of them are repaired at the end. */
final class FaultInjector {
    private static final long MAX_OUTAGE_NANOS = 3 * Timeline.SECONDS;

    /** Later than the clocks of all hosts, so that every transaction may have begun before a deletion. */
    static final long FAR_FUTURE_MS = Long.MAX_VALUE / 2;

    private static final String VOLUME = BrokerComponents.DIRECTORY.getName(0).toString();

    private final Cluster cluster;
    private final RecordChecker checker;
    private final Timeline timeline;
    private final Random random;
    private final boolean isDurableOnDisk;
    private final int replicas;
    private final List<Runnable> faults;
    private boolean ended;

    FaultInjector(Cluster cluster, RecordChecker checker, SimulationPlan plan) {
        this.checker = checker;
        this.cluster = cluster;
        isDurableOnDisk = plan.isDurableOnDisk();
        replicas = plan.replicas(WorkloadTopics.PLAIN);
        timeline = cluster.timeline();
        random = timeline.random();
        faults = List.of(
                this::killBroker,
                this::killBrokerThenFailPower,
                this::failPowerOfOneHost,
                this::failPowerOfAllHosts,
                this::crashDuringWrite,
                this::stopBroker,
                this::restartAllBrokersInTurn,
                this::failDisk,
                this::fillDisk,
                this::pauseBroker,
                this::cutOneDirection,
                this::isolateBroker,
                this::slowDownNetwork,
                this::loseBrokerForGood,
                this::maintainBroker,
                this::demoteBroker,
                this::changeController,
                this::deleteAndRestoreTopic,
                this::reassignReplicas);
    }

    /** Injects a fault, and schedules the next one. */
    void start() {
        if (!ended) {
            faults.get(random.nextInt(faults.size())).run();
            timeline.after(timeline.between(20 * Timeline.MILLIS, 1_200 * Timeline.MILLIS), this::start);
        }
    }

    /** Repairs everything but a broker that is lost for good, and injects no more faults. */
    void repairAll() {
        ended = true;
        cluster.trace().add("all faults are repaired");
        cluster.network().repair();
        cluster.hosts().forEach(host -> {
            host.disk().crashAtChange(Integer.MAX_VALUE);
            host.disk().repair();
            host.disk().capacity(VOLUME, Long.MAX_VALUE);
        });
        startAllBrokers();
    }

    /** Repeats itself, because a broker may still be shutting down. */
    private void startAllBrokers() {
        cluster.hosts().forEach(SimulatedHost::start);
        timeline.after(Timeline.SECONDS, this::startAllBrokers);
    }

    private SimulatedHost randomHost() {
        return cluster.hosts().get(random.nextInt(cluster.hosts().size()));
    }

    private void startLater(SimulatedHost host) {
        timeline.after(timeline.between(10 * Timeline.MILLIS, MAX_OUTAGE_NANOS), host::start);
    }

    private void killBroker() {
        SimulatedHost host = randomHost();
        host.terminate(Termination.KILL);
        startLater(host);
    }

    /** The next run finds unflushed data of the killed one in the page cache, and must not take it for durable. */
    private void killBrokerThenFailPower() {
        SimulatedHost host = randomHost();
        host.terminate(Termination.KILL);
        timeline.after(timeline.between(10 * Timeline.MILLIS, 500 * Timeline.MILLIS), host::start);
        timeline.after(timeline.between(500 * Timeline.MILLIS, MAX_OUTAGE_NANOS), () -> {
            if (!ended) {
                failPower(host);
            }
        });
    }

    private void failPowerOfOneHost() {
        failPower(randomHost());
    }

    private void failPower(SimulatedHost host) {
        boolean isAllowed = isDurableOnDisk || othersHaveAllRecords(host);
        host.terminate(isAllowed ? Termination.POWER_FAILURE : Termination.KILL);
        startLater(host);
    }

    /** At the worst moment: right after a client got an acknowledgement, or learnt that its transaction is committed. */
    private void failPowerOfAllHosts() {
        OneTimeActions moment = random.nextBoolean() ? checker.onAcknowledgement() : checker.onTransactionCommit();
        moment.add(() -> {
            if (!ended) {
                cluster.hosts().forEach(this::failPower);
            }
        });
    }

    /**
     * Topics with {@code durability=memory} survive the power failure of one host at a time, if other replicas have all records. A broker
     * that has lost records reports it, leaves the in-sync replicas, and must catch up before the next host may fail.
     */
    private boolean othersHaveAllRecords(SimulatedHost host) {
        return cluster.hosts().stream().allMatch(other -> other.equals(host) || other.loss() == DataLoss.NONE)
                && cluster.hosts().stream().noneMatch(SimulatedHost::hasFaultyFiles)
                && cluster.quorum().latest().deleted().kept().isEmpty()
                && cluster.quorum().latest().topics().values().stream()
                        .flatMap(topic -> topic.partitions().stream())
                        .noneMatch(partition -> isOnlyCompleteReplica(host.id(), partition));
    }

    private static boolean isOnlyCompleteReplica(int id, PartitionImage partition) {
        return Stream.concat(partition.inSync().stream(), partition.recovery().eligible().stream())
                .allMatch(complete -> complete == id);
    }

    private void crashDuringWrite() {
        SimulatedHost host = randomHost();
        if (isDurableOnDisk && host.broker() != null) {
            cluster.trace().add("broker %d will crash during a write", host.id());
            host.disk().crashAtChange(1 + random.nextInt(40));
            timeline.after(MAX_OUTAGE_NANOS, host::start);
        }
    }

    private void stopBroker() {
        SimulatedHost host = randomHost();
        @Nullable Broker broker = host.broker();
        if (broker != null) {
            broker.stop();
            timeline.after(timeline.between(Timeline.SECONDS, 3 * MAX_OUTAGE_NANOS), host::start);
        }
    }

    private void restartAllBrokersInTurn() {
        long pause = timeline.between(Timeline.SECONDS, 3 * Timeline.SECONDS);
        for (SimulatedHost host : cluster.hosts()) {
            timeline.after(pause * (1 + host.id()), () -> {
                Broker broker = host.broker();
                if (broker != null && !ended) {
                    broker.stop();
                }
            });
            timeline.after(pause * (3 + host.id()), host::start);
        }
    }

    private void failDisk() {
        SimulatedHost host = randomHost();
        if (isDurableOnDisk && host.broker() != null) {
            cluster.trace().add("the disk of broker %d will fail", host.id());
            host.disk().failAtChange(1 + random.nextInt(40));
        }
    }

    private void fillDisk() {
        SimulatedHost host = randomHost();
        int freeBytes = random.nextInt(2_000);
        cluster.trace().add("the disk of broker %d has %d free bytes", host.id(), freeBytes);
        host.disk().capacity(VOLUME, (long) host.disk().usedBytes(VOLUME) + freeBytes);
        timeline.after(timeline.between(0, 2 * MAX_OUTAGE_NANOS), () -> {
            cluster.trace().add("the disk of broker %d has space again", host.id());
            host.disk().capacity(VOLUME, Long.MAX_VALUE);
        });
    }

    /** Half of the pauses are longer than the broker's session. */
    private void pauseBroker() {
        SimulatedHost host = randomHost();
        Broker broker = host.broker();
        if (broker != null) {
            long nanos = timeline.between(0, 2 * MAX_OUTAGE_NANOS);
            cluster.trace().add("broker %d pauses for %d ms", host.id(), nanos / Timeline.MILLIS);
            broker.process().pause(nanos);
        }
    }

    private void cutOneDirection() {
        int from = randomHost().id();
        int to = randomHost().id();
        cluster.trace().add("broker %d cannot reach broker %d", from, to);
        cluster.network().cut(from, to);
        timeline.after(
                timeline.between(0, MAX_OUTAGE_NANOS), () -> cluster.network().repair(from, to));
    }

    private void isolateBroker() {
        int isolated = randomHost().id();
        cluster.trace().add("broker %d is isolated from the other brokers", isolated);
        for (SimulatedHost other : cluster.hosts()) {
            if (other.id() != isolated) {
                cluster.network().cut(isolated, other.id());
                cluster.network().cut(other.id(), isolated);
            }
        }
        timeline.after(timeline.between(0, 2 * MAX_OUTAGE_NANOS), () -> {
            for (SimulatedHost other : cluster.hosts()) {
                cluster.network().repair(isolated, other.id());
                cluster.network().repair(other.id(), isolated);
            }
        });
    }

    private void slowDownNetwork() {
        long maxDelayNanos = timeline.between(Timeline.MILLIS, 100 * Timeline.MILLIS);
        cluster.trace().add("messages take up to %d ms", maxDelayNanos / Timeline.MILLIS);
        cluster.network().setMaxDelay(maxDelayNanos);
    }

    private void reassignReplicas() {
        List<Integer> brokers = new ArrayList<>(cluster.hosts().stream()
                .filter(host -> !host.isLostForGood())
                .map(SimulatedHost::id)
                .toList());
        Collections.shuffle(brokers, random);
        TopicImage topic = cluster.quorum().latest().topics().get(WorkloadTopics.PLAIN);
        if (topic != null) {
            int partition = random.nextInt(topic.partitions().size());
            ReplicaTarget target = new ReplicaTarget(WorkloadTopics.PLAIN, partition, brokers.subList(0, replicas));
            cluster.quorum().append(new AlterReassignments(List.of(target), true));
        }
    }

    /**
     * Only the controller's repair restores the replicas. The cluster needs a spare broker for that, and it does not repair a
     * reassignment of a user.
     */
    private void loseBrokerForGood() {
        SimulatedHost host = randomHost();
        if (replicas > 1
                && cluster.hosts().size() > SimulationPlan.REPLICATION_FACTOR
                && cluster.hosts().stream().noneMatch(SimulatedHost::isLostForGood)
                && othersHaveAllRecords(host)
                && !isTargetOfUser(host.id())) {
            host.loseForGood();
        }
    }

    private boolean isTargetOfUser(int brokerId) {
        ClusterImage image = cluster.quorum().latest();
        TopicImage topic = image.topic(WorkloadTopics.PLAIN).orElseThrow();
        return IntStream.range(0, topic.partitions().size())
                .filter(index -> image.moves().move(topic.id(), index).isEmpty())
                .mapToObj(topic.partitions()::get)
                .anyMatch(partition ->
                        partition.isReassigning() && partition.targetReplicas().contains(brokerId));
    }

    private void maintainBroker() {
        int id = randomHost().id();
        cluster.quorum().append(new SetMaintenance(id, true, 0));
        timeline.after(
                timeline.between(0, MAX_OUTAGE_NANOS), () -> cluster.quorum().append(new SetMaintenance(id, false, 0)));
    }

    /** Nothing keeps several brokers from being demoted here, although the controller would not do that. */
    private void demoteBroker() {
        int id = randomHost().id();
        var evidence = new SlowBrokers.Evidence(SlowBrokers.Symptom.DISK, 100, 1);
        cluster.quorum().append(SlowBrokers.mark(new SlowBrokers.Mark(id, evidence, 0)));
        timeline.after(
                timeline.between(0, MAX_OUTAGE_NANOS), () -> cluster.quorum().append(SlowBrokers.unmark(id)));
    }

    /** Clients keep running. They must find all records, offsets and outcomes of transactions afterwards. */
    private void deleteAndRestoreTopic() {
        String name = random.nextBoolean() ? WorkloadTopics.PLAIN : WorkloadTopics.TRANSACTIONAL;
        Uuid id = WorkloadTopics.topicId(name);
        cluster.trace().add("topic %s will be deleted and restored", name);
        cluster.quorum()
                .append(new MetadataCommand.KeepDeletedTopic(
                        id, timeline.nowNanos() / Timeline.MILLIS + FAR_FUTURE_MS, Long.MAX_VALUE));
        timeline.after(timeline.between(Timeline.MILLIS, MAX_OUTAGE_NANOS), () -> restore(id, name));
    }

    /** Repeats itself, because the quorum may be unavailable. */
    private void restore(Uuid id, String name) {
        if (cluster.quorum().latest().topic(id).isEmpty()) {
            if (cluster.hosts().stream().noneMatch(host -> hasMissedDeletion(host, id))) {
                cluster.quorum().append(new MetadataCommand.RestoreTopic(id, name, id));
            }
            timeline.after(Timeline.SECONDS, () -> restore(id, name));
        }
    }

    /** The operation that restores a topic waits for such a broker. */
    private boolean hasMissedDeletion(SimulatedHost host, Uuid id) {
        Broker broker = host.broker();
        BrokerRegistration registration = cluster.quorum().latest().brokers().get(host.id());
        return broker != null
                && registration != null
                && !registration.fenced()
                && broker.replicas().topic(id) != null;
    }

    private void changeController() {
        cluster.quorum().changeLeader();
    }
}
