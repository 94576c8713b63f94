package io.millrace.broker.cluster;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.FeatureLevel;
import io.millrace.metadata.FeatureLevelRange;
import io.millrace.metadata.MetadataCommand.AdmitBroker;
import io.millrace.metadata.controller.ControllerTasks;
import io.millrace.quorum.ratis.RatisSettings;
import io.millrace.quorum.ratis.UpgradableMetadataLog;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.ToLongFunction;
import org.apache.kafka.common.Uuid;

/**
 * Settings of this broker as a part of its cluster.
 *
 * @param nodeId {@code node.id}; empty for the id of the data directory, or one that the cluster assigns
 * @param newClusterId {@code cluster.id}, which is used if this broker founds a cluster
 * @param join HOST:PORT of brokers whose cluster this one joins
 * @param durable whether topics without a {@code durability} of their own are kept on disk
 * @param heartbeatMs {@code broker.heartbeat.interval.ms}
 * @param controlledShutdown {@code controlled.shutdown.enable}
 * @param controller settings for the time in which this broker is the active controller
 * @param slowWaitMs reads {@code slow.broker.wait.ms}
 * @param quorum timeouts of the metadata quorum
 */
public record NodeSettings(
        Path metaDirectory,
        OptionalInt nodeId,
        Optional<Uuid> newClusterId,
        Optional<String> rack,
        List<String> join,
        boolean durable,
        long heartbeatMs,
        boolean controlledShutdown,
        ControllerTasks.Settings controller,
        ToLongFunction<ClusterImage> slowWaitMs,
        RatisSettings.Timing quorum) {
    public NodeSettings {
        join = List.copyOf(join);
    }

    /**
     * Whether the broker belongs to a cluster of several brokers, or joins one. Then it must be reachable before it can
     * start.
     */
    public boolean isMember() {
        return !join.isEmpty() || UpgradableMetadataLog.isCluster(metaDirectory);
    }

    public boolean isAboutToJoin() {
        return !join.isEmpty() && !UpgradableMetadataLog.isCluster(metaDirectory);
    }

    /** The command that admits this broker to its cluster. A cluster that an older program runs at a lower level refuses it. */
    AdmitBroker admission(int id, Uuid directory, String address) {
        return new AdmitBroker(
                id,
                directory,
                address,
                rack.orElse(null),
                new FeatureLevelRange(FeatureLevel.OLDEST, FeatureLevel.LATEST));
    }
}
