package io.millrace.server.settings;

import io.millrace.broker.cluster.NodeSettings;
import io.millrace.metadata.config.EffectiveConfig;
import io.millrace.metadata.config.StaticConfig;
import io.millrace.metadata.config.keys.BrokerClusterKeys;
import io.millrace.metadata.config.keys.BrokerConfigs;
import io.millrace.metadata.config.keys.BrokerMoveKeys;
import io.millrace.metadata.config.keys.BrokerTransactionKeys;
import io.millrace.metadata.config.keys.ConfigValues;
import io.millrace.metadata.config.keys.TopicConfigs;
import io.millrace.metadata.controller.AutomationSettings;
import io.millrace.metadata.controller.ControllerTasks;
import io.millrace.metadata.controller.MissingReplicaPlacement.Factors;
import io.millrace.metadata.controller.MoveScheduler;
import io.millrace.quorum.ratis.RatisSettings;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Uuid;

/** Settings of the broker as a part of its cluster, and of the active controller. */
public final class ClusterSettings {
    private ClusterSettings() {}

    /** @param join HOST:PORT of brokers whose cluster this one joins */
    public static NodeSettings node(
            StaticConfig config, Path metaDirectory, List<String> join, Optional<Uuid> newClusterId) {
        ConfigValues values = EffectiveConfig.staticValues(config);
        return new NodeSettings(
                metaDirectory,
                values.find(BrokerConfigs.NODE_ID)
                        .map(id -> OptionalInt.of((Integer) id))
                        .orElse(OptionalInt.empty()),
                newClusterId,
                values.find(BrokerConfigs.BROKER_RACK).map(String.class::cast),
                join,
                "disk".equals(values.string(TopicConfigs.DURABILITY)),
                Math.max(1, values.intValue(BrokerConfigs.BROKER_HEARTBEAT_INTERVAL_MS)),
                values.bool(BrokerConfigs.CONTROLLED_SHUTDOWN_ENABLE),
                controller(config, values),
                image -> EffectiveConfig.clusterValues(config, image).longValue(BrokerMoveKeys.SLOW_BROKER_WAIT_MS),
                RatisSettings.Timing.of(
                        values.intValue(BrokerClusterKeys.QUORUM_ELECTION_TIMEOUT_MS),
                        values.intValue(BrokerClusterKeys.QUORUM_FETCH_TIMEOUT_MS),
                        values.intValue(BrokerClusterKeys.QUORUM_REQUEST_TIMEOUT_MS)));
    }

    private static ControllerTasks.Settings controller(StaticConfig config, ConfigValues values) {
        return new ControllerTasks.Settings(
                TimeUnit.MILLISECONDS.toNanos(Math.max(1, values.intValue(BrokerConfigs.BROKER_SESSION_TIMEOUT_MS))),
                values.bool(BrokerConfigs.AUTO_LEADER_REBALANCE_ENABLE),
                TimeUnit.SECONDS.toNanos(values.longValue(BrokerConfigs.LEADER_IMBALANCE_CHECK_INTERVAL_SECONDS)),
                moves(config, values));
    }

    private static MoveScheduler.Settings moves(StaticConfig config, ConfigValues values) {
        return new MoveScheduler.Settings(
                values.bool(BrokerConfigs.AUTO_REPLICATION_ENABLE),
                new Factors(
                        values.intValue(BrokerConfigs.DEFAULT_REPLICATION_FACTOR),
                        values.intValue(BrokerConfigs.OFFSETS_TOPIC_REPLICATION_FACTOR),
                        values.intValue(BrokerTransactionKeys.TOPIC_REPLICATION_FACTOR)),
                TimeUnit.MILLISECONDS.toNanos(values.longValue(BrokerConfigs.LOST_REPLICA_REPLACE_AFTER_MS)),
                image -> AutomationSettings.of(EffectiveConfig.clusterValues(config, image)));
    }
}
