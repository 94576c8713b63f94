package io.millrace.simulation.cluster;

import io.millrace.metadata.BrokerRegistration;
import io.millrace.metadata.BrokerState;
import io.millrace.metadata.MetadataCommand.ChangeBrokerState;
import io.millrace.metadata.MetadataCommand.DataLoss;
import io.millrace.simulation.runtime.HostClock;
import io.millrace.simulation.runtime.Timeline;
import io.millrace.storage.sim.SimDisk;
import io.millrace.system.OsError;
import java.io.UncheckedIOException;
import java.util.Objects;
import java.util.Random;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/** A machine on which a broker runs. Its disk and clocks survive the broker's process. */
public final class SimulatedHost {
    private final Cluster cluster;
    private final int id;
    private final Uuid directoryId;
    private final HostClock clock;
    private SimDisk disk;
    private DataLoss loss = DataLoss.NONE;
    private int persistedEntries;
    private boolean lostForGood;
    private boolean hasFaultyFiles;
    private @Nullable Broker broker;

    SimulatedHost(Cluster cluster, int id) {
        this.cluster = cluster;
        this.id = id;
        this.directoryId = new Uuid(7, id + 1L);
        this.clock = HostClock.random(cluster.timeline());
        this.disk =
                new SimDisk(clock::nowMs, new Random(cluster.timeline().random().nextLong()));
    }

    public int id() {
        return id;
    }

    Uuid directoryId() {
        return directoryId;
    }

    HostClock clock() {
        return clock;
    }

    public SimDisk disk() {
        return disk;
    }

    /** The data that the next run of the broker reports as possibly lost. */
    public DataLoss loss() {
        return loss;
    }

    /** Number of metadata entries on the disk. */
    int persistedEntries() {
        return persistedEntries;
    }

    /** Number of metadata entries that a snapshot of the disk would have now. */
    public int metadataEntries() {
        return broker == null ? persistedEntries : broker.metadata().applied();
    }

    /** The disk was replaced with an older snapshot. */
    public void rewindMetadata(int entries) {
        persistedEntries = entries;
    }

    /** True from a fault of this host's files until its repair. The broker is not told. */
    public boolean hasFaultyFiles() {
        return hasFaultyFiles;
    }

    public void setFaultyFiles(boolean areFaulty) {
        hasFaultyFiles = areFaulty;
    }

    /** The running broker; null if there is none. */
    public @Nullable Broker broker() {
        return broker;
    }

    /** Starts the broker unless it is running, or the host is lost. A start that fails on a full disk is repeated later. */
    public void start() {
        if (broker != null || lostForGood) {
            return;
        }
        cluster.trace().add("broker %d starts, possible loss: %s", id, loss);
        try {
            broker = new Broker(cluster, this);
        } catch (UncheckedIOException e) {
            if (OsError.of(Objects.requireNonNull(e.getCause())) != OsError.NO_SPACE) {
                throw e;
            }
            cluster.trace().add("broker %d cannot start: its disk is full", id);
            disk = disk.afterKill();
            cluster.timeline().after(Timeline.SECONDS, this::start);
            return;
        }
        broker.start();
    }

    /** Ends the broker, which never starts again. Its records are gone. */
    public void loseForGood() {
        cluster.trace().add("broker %d is lost for good", id);
        terminate(Termination.KILL);
        lostForGood = true;
        loss = DataLoss.ALL;
    }

    /** Fences the broker at once, as the controller does when its address refuses connections. */
    public void fence() {
        BrokerRegistration registered = cluster.quorum().latest().brokers().get(id);
        if (registered != null) {
            cluster.quorum().append(new ChangeBrokerState(id, registered.epoch(), BrokerState.FENCED));
        }
    }

    public boolean isLostForGood() {
        return lostForGood;
    }

    /** The ways in which a run of the broker ends. */
    public enum Termination {
        SHUTDOWN,
        /** The process is killed; the page cache survives. */
        KILL,
        /** Any data that was not flushed may be lost. */
        POWER_FAILURE
    }

    public void terminate(Termination termination) {
        Broker running = broker;
        if (running == null) {
            return;
        }
        cluster.trace().add("broker %d ends: %s", id, termination);
        running.kill();
        broker = null;
        int applied = running.metadata().applied();
        persistedEntries = termination == Termination.SHUTDOWN
                ? applied
                : cluster.timeline().random().nextInt(applied + 1);
        if (termination == Termination.POWER_FAILURE) {
            loss = DataLoss.MEMORY_TOPICS;
            disk = disk.afterPowerFailure();
        } else {
            disk = disk.afterKill();
        }
    }

    /** The broker has no other disk, so it ends, and starts again after the disk was repaired. */
    void onDiskFailure() {
        cluster.trace().add("the disk of broker %d has failed", id);
        terminate(Termination.KILL);
        cluster.timeline().after(cluster.timeline().between(0, 3 * Timeline.SECONDS), this::start);
    }

    /** The broker has reported its loss to the controller. */
    void clearLoss() {
        loss = DataLoss.NONE;
    }
}
