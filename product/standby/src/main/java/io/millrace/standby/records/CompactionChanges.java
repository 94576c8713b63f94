package io.millrace.standby.records;

import io.millrace.broker.api.ChangeSubmitter;
import io.millrace.broker.api.CommandResults;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.MetadataCommand;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.StandbyMarks;
import io.millrace.metadata.StateParts;
import io.millrace.metadata.command.CommandProcessor;
import io.millrace.metadata.config.EffectiveConfig;
import io.millrace.metadata.config.keys.ConfigValues;
import io.millrace.metadata.standby.EarlierCompaction;
import io.millrace.metadata.state.StateChange;
import io.millrace.security.acl.ClientAccess;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.requests.ApiError;

/** Stores an {@link EarlierCompaction} with each change that lets a primary keep tombstones for longer, or ends compaction. Safe for any thread. */
public record CompactionChanges(MetadataLog metadata, EffectiveConfig config, Executor blocking, ChangeSubmitter next)
        implements ChangeSubmitter {
    @Override
    public CompletableFuture<ApiError> submit(ClientAccess client, MetadataCommand change, boolean validateOnly) {
        if (change instanceof MetadataCommand.ChangeConfigs configs
                && configs.changes().stream().anyMatch(CompactionChanges::concernsTombstones)) {
            return CommandResults.latestImage(metadata)
                    .thenApplyAsync(image -> recorded(config, image, configs, System.currentTimeMillis()), blocking)
                    .thenCompose(command -> next.submit(client, command, validateOnly));
        }
        return next.submit(client, change, validateOnly);
    }

    /** The keys of brokers end with those of topics. */
    private static boolean concernsTombstones(MetadataCommand.ConfigChange change) {
        return Stream.concat(change.set().keySet().stream(), change.remove().stream())
                .anyMatch(key -> key.endsWith(TopicConfig.DELETE_RETENTION_MS_CONFIG)
                        || key.endsWith(TopicConfig.CLEANUP_POLICY_CONFIG));
    }

    /** Returns the command with the entries for its topics. Only a cluster that some standby has copied needs them. */
    static MetadataCommand.ChangeConfigs recorded(
            EffectiveConfig config, ClusterImage image, MetadataCommand.ChangeConfigs command, long nowMs) {
        if (!StandbyMarks.storesRoles(image)
                || image.state().keys(StateParts.COPY_COUNTS).isEmpty()) {
            return command;
        }
        ClusterImage after = CommandProcessor.apply(image, command).image();
        List<StateChange<?, ?>> state = new ArrayList<>(command.state());
        command.changes().stream()
                .flatMap(change -> change.resource().type() == ConfigResource.Type.TOPIC
                        ? Stream.of(change.resource().name())
                        : image.topics().keySet().stream())
                .distinct()
                .forEach(topic -> {
                    long beforeMs = tombstoneMs(config.topicValues(image, topic));
                    if (beforeMs < tombstoneMs(config.topicValues(after, topic))) {
                        long lowestMs = image.state()
                                .get(StateParts.EARLIER_COMPACTIONS, topic)
                                .map(earlier -> Math.min(beforeMs, earlier.tombstoneMs()))
                                .orElse(beforeMs);
                        state.add(StateParts.EARLIER_COMPACTIONS.set(topic, new EarlierCompaction(lowestMs, nowMs)));
                    }
                });
        return new MetadataCommand.ChangeConfigs(command.changes(), state);
    }

    private static long tombstoneMs(ConfigValues topic) {
        return topic.list(TopicConfig.CLEANUP_POLICY_CONFIG).contains(TopicConfig.CLEANUP_POLICY_COMPACT)
                ? topic.longValue(TopicConfig.DELETE_RETENTION_MS_CONFIG)
                : Long.MAX_VALUE;
    }
}
