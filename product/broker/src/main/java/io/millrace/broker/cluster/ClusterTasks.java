package io.millrace.broker.cluster;

import io.millrace.broker.cluster.controller.ActiveController;
import io.millrace.broker.cluster.controller.ControllerHandover;
import io.millrace.broker.cluster.controller.ControllerTransfer;
import io.millrace.broker.cluster.logdir.DiskProbe;
import io.millrace.broker.cluster.logdir.FailedLogDirs;
import io.millrace.broker.cluster.logdir.LogDirStatus;
import io.millrace.broker.cluster.upgrade.ClusterMigration;
import io.millrace.broker.load.FullDiskReporter;
import io.millrace.broker.load.LoadReporter;
import io.millrace.broker.slow.Demotions;
import io.millrace.broker.slow.WorkReporter;
import io.millrace.broker.slow.WorkSources;
import io.millrace.metadata.BrokerRegistration;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.ClusterMember;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.codec.ControllerRequestCodec;
import io.millrace.metadata.controller.BalanceTask;
import io.millrace.metadata.controller.ControllerTasks;
import io.millrace.quorum.ratis.QuorumMembership;
import io.millrace.quorum.ratis.RatisMetadataLog;
import io.millrace.quorum.ratis.RatisSettings;
import io.millrace.quorum.ratis.UpgradableMetadataLog;
import io.millrace.system.BlockingPool;
import io.millrace.system.HostAddresses;
import io.millrace.system.RestingTimer;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Runs the periodic tasks of a cluster member on one thread of its own, which they do not block. They run every 50 ms, but only once a second while
 * nothing happens. Each sign of a failure wakes the timer, and it does not rest beyond the end of a timeout.
 */
final class ClusterTasks implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterTasks.class);
    private static final Duration TICK = Duration.ofMillis(50);

    private final int brokerId;
    private final long sessionNanos;
    private final MetadataLog metadata;
    private final RatisMetadataLog quorum;
    private final ActiveController controller;
    private final BalanceTask balancing;
    private final BrokerHeartbeats heartbeats;
    private final ClockExchange clocks;
    private final ControllerTransfer transfer;
    private final ControllerHandover handover;
    private final Demotions demotions;
    private final ScheduledThreadPoolExecutor timer;
    private final RestingTimer ticks;
    /** Measures the load and plans the balancing, which would delay heartbeats. */
    private final BlockingPool background = new BlockingPool("cluster-load", 2);
    /** Null until this broker serves. */
    private volatile @Nullable LogDirWatch logDirs;

    /** Null until this broker serves. */
    private volatile @Nullable ControllerLoss withoutController;

    /** Null until this broker serves. */
    private volatile @Nullable ProduceLatency latency;
    /** The members whose addresses the quorum knows. */
    private PMap<Integer, ClusterMember> members = HashTreePMap.empty();

    /** What reacts to log directories that fail, stall, are slow or are full, and reports the load. */
    private record LogDirWatch(
            FailedLogDirs failed,
            DiskProbe probe,
            StalledDiskHandler stalled,
            LoadReporter load,
            WorkReporter work,
            FullDiskReporter full) {}

    ClusterTasks(int brokerId, UpgradableMetadataLog metadata, RatisMetadataLog quorum, NodeSettings settings) {
        this.brokerId = brokerId;
        sessionNanos = settings.controller().sessionNanos();
        this.metadata = metadata;
        this.quorum = quorum;
        long heartbeatNanos = TimeUnit.MILLISECONDS.toNanos(settings.heartbeatMs());
        ControllerTasks tasks = new ControllerTasks(metadata, settings.controller(), System::nanoTime);
        controller = new ActiveController(brokerId, quorum.membership(), tasks, heartbeatNanos);
        demotions = new Demotions(metadata, settings.slowWaitMs(), System::nanoTime);
        quorum.setControllerRequestHandler(
                request -> ControllerRequestCodec.handle(tasks, controller::quorum, demotions::receive, request));
        balancing = new BalanceTask(metadata, tasks, background);
        transfer = ControllerTransfer.of(brokerId, quorum.membership());
        handover = new ControllerHandover(brokerId, transfer);
        timer = new ScheduledThreadPoolExecutor(
                1, Thread.ofPlatform().name("cluster").daemon().factory());
        ticks = new RestingTimer(timer, TICK, this::tick);
        heartbeats = new BrokerHeartbeats(
                brokerId, metadata, quorum::sendToController, ticks::wake, heartbeatNanos, sessionNanos);
        clocks = new ClockExchange(brokerId, metadata.clock(), quorum::sendToController);
        quorum.onEvent(ticks::wake);
        ticks.start();
    }

    ClockExchange clocks() {
        return clocks;
    }

    BrokerHeartbeats heartbeats() {
        return heartbeats;
    }

    /** Starts the tasks of a broker that serves clients. */
    void serve(LogDirStatus status, FailedLogDirs failed, DiskProbe probe, ClientControl clients, WorkSources sources) {
        stopWatching();
        withoutController = new ControllerLoss(clients, sessionNanos);
        latency = new ProduceLatency(clients::produceTotals, System.nanoTime());
        var work = new WorkReporter(brokerId, sources, quorum::sendToController, System.nanoTime());
        logDirs = new LogDirWatch(
                failed,
                probe,
                new StalledDiskHandler(
                        probe::isStalled,
                        work::hasOutdatedLeaders,
                        heartbeats,
                        transfer,
                        metadata,
                        clients::refuseClients),
                new LoadReporter(status::load, quorum::sendToController, background),
                work,
                new FullDiskReporter(brokerId, status::isAnyFull, metadata::submit, System.nanoTime()));
        status.onFault(ticks::wake);
    }

    private void stopWatching() {
        @Nullable LogDirWatch present = logDirs;
        if (present != null) {
            present.probe.close();
        }
    }

    /** See {@link RestingTimer.Task}. */
    private long tick() {
        try {
            long now = System.nanoTime();
            ClusterImage image = metadata.image();
            @Nullable LogDirWatch watch = logDirs;
            if (watch != null) {
                watch.work.tick(image, now);
                watch.stalled.tick();
            }
            watchController(now);
            if (!members.equals(image.members())) {
                members = image.members();
                members.values().forEach(this::updateAddress);
            }
            if (ClusterMigration.isDue(image)) {
                return 0;
            }
            controller.tick(image, now);
            demotions.tick(controller.term());
            handover.tick(image, demotions.isDemoting(brokerId), now);
            @Nullable ProduceLatency meter = latency;
            long latencyNanos = meter == null ? 0 : meter.tick(now);
            Optional<String> leader = quorum.membership().leader();
            heartbeats.tick(now, leader, latencyNanos);
            clocks.tick(now, leader);
            balancing.tick(now);
            if (watch != null) {
                watch.failed.tick(metadata.image());
                watch.full.tick(metadata.image(), now);
                watch.load.tick(image, now, leader);
            }
            boolean isQuiet = leader.isPresent() && latencyNanos == 0 && areAllActive(image);
            return watch != null && isQuiet && watch.work.isIdle() ? restNanos(watch, now) : 0;
        } catch (IOException | RuntimeException e) {
            LOG.atLevel(timer.isShutdown() ? Level.DEBUG : Level.WARN)
                    .setCause(e)
                    .log("A periodic cluster task has failed and will be repeated");
            return 0;
        }
    }

    private static boolean areAllActive(ClusterImage image) {
        for (BrokerRegistration broker : image.brokers().values()) {
            if (!broker.active()) {
                return false;
            }
        }
        return image.brokers().size() == image.members().size();
    }

    private long restNanos(LogDirWatch watch, long nowNanos) {
        return Math.min(
                Math.min(heartbeats.restNanos(nowNanos), watch.probe.nanosUntilStalled()), controller.restNanos());
    }

    private void watchController(long nowNanos) {
        @Nullable ControllerLoss loss = withoutController;
        if (loss == null) {
            return;
        }
        QuorumMembership membership = quorum.membership();
        loss.tick(
                heartbeats.silentNanos(nowNanos),
                () -> membership.members().stream()
                        .map(member -> new ControllerLoss.Voter(
                                RatisSettings.brokerId(member.peer()) == brokerId,
                                membership.refusedSince(member.peer()).isPresent()))
                        .toList());
    }

    private void updateAddress(ClusterMember member) {
        Optional.ofNullable(Utils.getHost(member.address())).ifPresent(HostAddresses.OF_PROCESS::learn);
        quorum.membership().updateAddress(RatisSettings.peerId(member.id(), member.directory()), member.address());
    }

    @Override
    public void close() {
        timer.shutdownNow();
        background.shutdown();
        stopWatching();
    }
}
