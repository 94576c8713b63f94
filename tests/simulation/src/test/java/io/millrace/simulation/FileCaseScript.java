package io.millrace.simulation;

import io.millrace.metadata.MetadataCommand;
import io.millrace.metadata.MetadataCommand.SetMaintenance;
import io.millrace.simulation.check.ReplicaChecker;
import io.millrace.simulation.cluster.Broker;
import io.millrace.simulation.cluster.Cluster;
import io.millrace.simulation.cluster.SimulatedHost;
import io.millrace.simulation.cluster.WorkloadTopics;
import io.millrace.simulation.files.FaultyDisk;
import io.millrace.simulation.files.FileCase;
import io.millrace.simulation.files.FileKind;
import io.millrace.simulation.runtime.Timeline;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.apache.kafka.common.Uuid;

/**
 * Runs one {@link FileCase} while clients work. It stops one broker or all, hits the files of one, and starts them in a random order. Then
 * it makes the hit broker the leader of all partitions, so that clients depend on its files.
 */
final class FileCaseScript {
    private static final long SNAPSHOT_NANOS = 400 * Timeline.MILLIS;

    private static final long RARE_FILE_NANOS_MAX = 6 * Timeline.SECONDS;

    /** Some files, and their older versions, exist only after a restart or a longer time. A temporary file rarely keeps its bytes in a crash. */
    private static final int ROUNDS_MAX = 60;

    private final Simulation simulation;
    private final Cluster cluster;
    private final Timeline timeline;
    private final ReplicaChecker replicas;
    private final FileCase fileCase;
    private final SimulatedHost hit;
    private final FaultyDisk disk;

    FileCaseScript(Simulation simulation, Cluster cluster, ReplicaChecker replicas, FileCase fileCase) {
        this.simulation = simulation;
        this.cluster = cluster;
        this.replicas = replicas;
        this.fileCase = fileCase;
        timeline = cluster.timeline();
        hit = cluster.hosts().get(timeline.random().nextInt(cluster.hosts().size()));
        disk = new FaultyDisk(cluster, hit);
    }

    void run() {
        simulation.startRereading();
        for (int round = 1; !restartWithFault(); round++) {
            if (round == ROUNDS_MAX) {
                throw new AssertionError("The broker never had a file for the case " + fileCase);
            }
        }
        leadAllForASecond();
    }

    private void leadAllForASecond() {
        maintainOthers(true);
        simulation.await("the hit broker leads all partitions", this::leadsAll);
        simulation.runFor(Timeline.SECONDS);
        maintainOthers(false);
    }

    private boolean restartWithFault() {
        for (int left = timeline.random().nextInt(3, 8); left > 0; left--) {
            disk.takeSnapshot();
            simulation.runFor(timeline.between(SNAPSHOT_NANOS / 2, 2 * SNAPSHOT_NANOS));
        }
        replicas.watchAll();
        createRareFile();
        boolean hitLeadsFirst = timeline.oneIn(2);
        List<SimulatedHost> stopped =
                new ArrayList<>(hitLeadsFirst || timeline.oneIn(2) ? cluster.hosts() : List.of(hit));
        Collections.shuffle(stopped, timeline.random());
        replicas.watchAll();
        boolean isControlled = !hitLeadsFirst && timeline.oneIn(2);
        stopped.forEach(host -> stop(host, isControlled));
        simulation.await("the brokers have stopped", () -> stopped.stream().allMatch(host -> host.broker() == null));
        boolean isHit = disk.apply(fileCase.kind(), fileCase.fault());
        long delayNanosMax = timeline.oneIn(2) ? 200 * Timeline.MILLIS : 5 * Timeline.SECONDS;
        if (hitLeadsFirst) {
            // The worst order: the hit broker is the last in-sync replica, and returns before the other eligible one.
            stopped.remove(hit);
            stopped.forEach(SimulatedHost::fence);
            hit.start();
            stopped.removeFirst().start();
        }
        stopped.forEach(host -> timeline.after(timeline.between(0, delayNanosMax), host::start));
        simulation.await(
                "all brokers have registered",
                () -> cluster.hosts().stream()
                        .map(SimulatedHost::broker)
                        .allMatch(broker -> broker != null && broker.isRegistered()));
        return isHit;
    }

    /** Causes what a kind of file needs in order to exist: damage, a renamed log, a background check, or a crash during an operation. */
    private void createRareFile() {
        FileKind kind = fileCase.kind();
        if (kind == FileKind.DAMAGED_SEGMENT || kind == FileKind.INCOMPLETE_PRODUCERS) {
            hit.terminate(SimulatedHost.Termination.KILL);
            disk.damageRecordsThatTheStartReads();
            hit.start();
            simulation.runUntil(disk.watchFor(kind), RARE_FILE_NANOS_MAX);
        } else if (kind == FileKind.CHECKPOINT_GENERATION) {
            renameLogs();
        } else if (kind == FileKind.VERIFY_CHECKPOINT) {
            simulation.runUntil(disk.watchFor(kind), RARE_FILE_NANOS_MAX);
        } else if (kind.isTemporary()) {
            if (kind == FileKind.TRUNCATIONS) {
                divergeFromOthers();
            }
            disk.crashBeside(kind);
            simulation.runUntil(() -> hit.broker() == null, RARE_FILE_NANOS_MAX);
        }
    }

    private void renameLogs() {
        Uuid id = WorkloadTopics.topicId(WorkloadTopics.PLAIN);
        cluster.quorum().append(new MetadataCommand.KeepDeletedTopic(id, FaultInjector.FAR_FUTURE_MS, Long.MAX_VALUE));
        simulation.runFor(SNAPSHOT_NANOS);
        disk.takeSnapshot();
        cluster.quorum().append(new MetadataCommand.RestoreTopic(id, WorkloadTopics.PLAIN, id));
        simulation.runFor(SNAPSHOT_NANOS);
    }

    /** The hit broker appends records that no follower gets, and loses its leadership. */
    private void divergeFromOthers() {
        leadAllForASecond();
        cluster.hosts().forEach(other -> cluster.network().cut(hit.id(), other.id()));
        simulation.runFor(SNAPSHOT_NANOS);
        hit.fence();
        simulation.runFor(2 * Timeline.SECONDS);
        cluster.network().repair();
    }

    private void stop(SimulatedHost host, boolean isControlled) {
        Broker broker = host.broker();
        if (broker == null || fileCase.isKilled()) {
            host.terminate(SimulatedHost.Termination.KILL);
        } else if (isControlled) {
            broker.stop();
        } else {
            broker.stopWithoutHandover();
        }
    }

    private void maintainOthers(boolean isOn) {
        cluster.hosts().stream()
                .filter(host -> !host.equals(hit))
                .forEach(host -> cluster.quorum().append(new SetMaintenance(host.id(), isOn, 0)));
    }

    private boolean leadsAll() {
        return cluster.quorum().latest().topics().values().stream()
                .flatMap(topic -> topic.partitions().stream())
                .allMatch(partition ->
                        partition.leader() == hit.id() && partition.inSync().containsAll(partition.replicas()));
    }
}
