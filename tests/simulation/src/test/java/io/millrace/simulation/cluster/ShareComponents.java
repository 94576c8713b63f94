package io.millrace.simulation.cluster;

import io.millrace.coordinator.ShardEnvironment;
import io.millrace.coordinator.ShardLimits;
import io.millrace.coordinator.group.share.ShareGroupConfig.Limited;
import io.millrace.coordinator.share.Redrives;
import io.millrace.coordinator.share.ShareStateRequest;
import io.millrace.coordinator.share.ShareStateResult;
import io.millrace.coordinator.share.ShareStateStore;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.config.EffectiveConfig;
import io.millrace.metadata.config.StaticConfig;
import io.millrace.metadata.config.keys.ConfigValues;
import io.millrace.protocol.BrokerRequests;
import io.millrace.protocol.state.StateBudget;
import io.millrace.protocol.state.StateKind;
import io.millrace.queues.share.DeadLetterCounts;
import io.millrace.queues.share.DeadLetterSettings;
import io.millrace.queues.share.ShareEnvironment;
import io.millrace.queues.share.ShareGroupSettings;
import io.millrace.queues.share.ShareStateClient;
import io.millrace.queues.state.ShareCoordinator;
import io.millrace.replication.Replicas;
import io.millrace.security.acl.Authorizer;
import io.millrace.server.ShareGroups;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.protocol.Errors;

/** The share coordinator and the share-partitions of one broker, connected as at a real start. */
final class ShareComponents {
    private static final int MESSAGE_BYTES_MAX = 1 << 20;
    private static final ConfigValues VALUES = EffectiveConfig.staticValues(StaticConfig.EMPTY);

    /** The limits allow groups with values that are small enough for a short run. */
    private static final ShareGroupSettings.Defaults DEFAULTS = new ShareGroupSettings.Defaults(
            new Limited("share.delivery.count.limit", 5, 2, 10),
            new Limited("share.partition.max.record.locks", 2_000, 1, 2_000),
            new Limited("share.record.lock.duration.ms", 30_000, 1, 30_000),
            new DeadLetterSettings.Defaults("", false));

    private ShareComponents() {}

    /** Lets some writes after a redrive time out and arrive later. Random faults are too short for that. */
    private static ShareStateStore delayingRedrives(Cluster cluster, ShareStateStore states, ShardEnvironment shards) {
        Set<Redrives.Position> seen = new HashSet<>();
        return request -> {
            if (request instanceof ShareStateRequest.Write write
                    && seen.addAll(write.redrives().positions())
                    && cluster.timeline().oneIn(4)) {
                var _ = shards.timer().schedule(cluster.timeline().between(0, 1_500), () -> {
                    var _ = states.submit(write);
                });
                cluster.trace().add("the write of a redrive times out: %s", write.partition());
                cluster.failedShareWriteNanos()
                        .put(write.partition().partition(), cluster.timeline().nowNanos());
                return CompletableFuture.completedFuture(ShareStateResult.failed(Errors.NETWORK_EXCEPTION));
            }
            return states.submit(request);
        };
    }

    /** Creates no topics: the workload does. */
    static ShareGroups open(
            Cluster cluster, MetadataLog metadata, Replicas replicas, BrokerRequests brokers, ShardEnvironment shards) {
        ShareCoordinator coordinator = new ShareCoordinator(
                BrokerComponents.COORDINATOR_PARTITIONS,
                shards,
                new ShardLimits(1_000, () -> MESSAGE_BYTES_MAX),
                metadata::image);
        ShareStateClient states = new ShareStateClient(
                replicas.brokerId(), metadata::image, coordinator, brokers, shards.clock(), shards.timer(), () -> {});
        ShareEnvironment environment = new ShareEnvironment(
                cluster.coordinators().shareStates(delayingRedrives(cluster, states, shards)),
                cluster.deadLetters().before(brokers),
                replicas.reads(),
                metadata::image,
                DEFAULTS,
                () -> cluster.bug().lockTime(shards.clock().get()),
                shards.timer(),
                shards.loader(),
                shards.loader(),
                Authorizer.notEnforced(),
                (_, _) -> {},
                _ -> MESSAGE_BYTES_MAX,
                new DeadLetterCounts());
        return ShareGroups.create(
                VALUES, coordinator, replicas, StateBudget.unlimited(StateKind.SHARE_SESSIONS), environment);
    }
}
