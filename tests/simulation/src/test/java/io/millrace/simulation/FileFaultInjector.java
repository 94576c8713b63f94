package io.millrace.simulation;

import io.millrace.simulation.check.ReplicaChecker;
import io.millrace.simulation.cluster.Cluster;
import io.millrace.simulation.cluster.SimulatedHost;
import io.millrace.simulation.files.FaultyDisk;
import io.millrace.simulation.runtime.Timeline;
import java.util.List;

/** Hits the files of brokers that other faults have stopped, or kills one for that. The next fault waits until all replicas are repaired. */
final class FileFaultInjector {
    private final Cluster cluster;
    private final Timeline timeline;
    private final ReplicaChecker replicas;
    private final List<FaultyDisk> disks;
    private boolean ended;

    FileFaultInjector(Cluster cluster, ReplicaChecker replicas) {
        this.cluster = cluster;
        this.replicas = replicas;
        timeline = cluster.timeline();
        disks = cluster.hosts().stream()
                .map(host -> new FaultyDisk(cluster, host))
                .toList();
    }

    /** Injects a fault if the cluster has to survive it, and schedules the next attempt. */
    void start() {
        if (ended) {
            return;
        }
        disks.forEach(FaultyDisk::takeSnapshot);
        List<SimulatedHost> hosts = cluster.hosts();
        if (hosts.stream().anyMatch(SimulatedHost::hasFaultyFiles)) {
            if (hosts.stream().allMatch(host -> host.broker() != null)
                    && replicas.differences().isEmpty()) {
                cluster.trace().add("the faulty files are repaired");
                hosts.forEach(host -> host.setFaultyFiles(false));
            }
        } else if (hosts.stream().noneMatch(SimulatedHost::isLostForGood)) {
            SimulatedHost host = hosts.get(timeline.random().nextInt(hosts.size()));
            if (host.broker() == null || timeline.oneIn(5)) {
                hit(host);
            }
        }
        timeline.after(timeline.between(100 * Timeline.MILLIS, 700 * Timeline.MILLIS), this::start);
    }

    void stop() {
        ended = true;
    }

    private void hit(SimulatedHost host) {
        replicas.watchAll();
        host.terminate(SimulatedHost.Termination.KILL);
        host.setFaultyFiles(disks.get(host.id()).applyAny());
        timeline.after(timeline.between(10 * Timeline.MILLIS, 2 * Timeline.SECONDS), host::start);
    }
}
