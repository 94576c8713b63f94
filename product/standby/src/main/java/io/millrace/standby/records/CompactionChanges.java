package io.millrace.standby.records;

import com.google.common.collect.Maps;
import io.millrace.broker.api.ChangeSubmitter;
import io.millrace.broker.api.CommandResults;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.MetadataCommand;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.StandbyMarks;
import io.millrace.metadata.StateParts;
import io.millrace.metadata.command.CommandProcessor;
import io.millrace.metadata.config.EffectiveConfig;
import io.millrace.metadata.config.StaticConfig;
import io.millrace.metadata.config.keys.ConfigValues;
import io.millrace.metadata.standby.EarlierCompaction;
import io.millrace.metadata.standby.FileCompaction;
import io.millrace.metadata.state.StateChange;
import io.millrace.security.acl.ClientAccess;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.requests.ApiError;

/** Stores an {@link EarlierCompaction} with each change that lets a primary keep tombstones for longer, or ends compaction. Safe for any thread. */
public record CompactionChanges(MetadataLog metadata, EffectiveConfig config, Executor blocking, ChangeSubmitter next)
        implements ChangeSubmitter {
    private static final Set<String> FILE_KEYS = Set.of("log.cleanup.policy", "log.cleaner.delete.retention.ms");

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

    /** Returns the command with the entries for its topics. */
    static MetadataCommand.ChangeConfigs recorded(
            EffectiveConfig config, ClusterImage image, MetadataCommand.ChangeConfigs command, long nowMs) {
        if (!needsEntries(image)) {
            return command;
        }
        ClusterImage after = CommandProcessor.apply(image, command).image();
        Stream<String> topics = command.changes().stream()
                .flatMap(change -> change.resource().type() == ConfigResource.Type.TOPIC
                        ? Stream.of(change.resource().name())
                        : image.topics().keySet().stream())
                .distinct();
        List<StateChange<?, ?>> state = new ArrayList<>(command.state());
        state.addAll(entries(config, image, topics, topic -> config.topicValues(after, topic), nowMs));
        return new MetadataCommand.ChangeConfigs(command.changes(), state);
    }

    /** Returns the command with which a broker that starts records its file, and what its earlier file has let it remove. Empty if they are equal. */
    public static Optional<MetadataCommand> atStart(EffectiveConfig config, ClusterImage image, long nowMs) {
        FileCompaction before = storedFile(image, config.brokerId());
        FileCompaction file = new FileCompaction(
                Map.copyOf(Maps.filterKeys(config.staticConfig().values(), FILE_KEYS::contains)));
        if (!StandbyMarks.storesRoles(image) || file.equals(before)) {
            return Optional.empty();
        }
        List<StateChange<?, ?>> state = new ArrayList<>();
        state.add(StateParts.FILE_COMPACTIONS.set(config.brokerId(), file));
        if (needsEntries(image)) {
            state.addAll(entries(
                    configOf(config.brokerId(), before),
                    image,
                    image.topics().keySet().stream(),
                    topic -> config.topicValues(image, topic),
                    nowMs));
        }
        return Optional.of(new MetadataCommand.ChangeState(state));
    }

    /** Returns the lowest delete.retention.ms with which any broker compacts a topic now. Empty below feature level 12, or if none compacts it. */
    public static Optional<Long> lowestTombstoneMs(ClusterImage image, String topic) {
        return image.brokers().keySet().stream()
                .filter(_ -> StandbyMarks.storesRoles(image))
                .map(id -> tombstoneMs(configOf(id, storedFile(image, id)).topicValues(image, topic)))
                .filter(ms -> ms < Long.MAX_VALUE)
                .min(Long::compare);
    }

    private static EffectiveConfig configOf(int brokerId, FileCompaction file) {
        return new EffectiveConfig(brokerId, new StaticConfig(file.values(), List.of()));
    }

    private static FileCompaction storedFile(ClusterImage image, int brokerId) {
        return image.state().get(StateParts.FILE_COMPACTIONS, brokerId).orElse(FileCompaction.NONE);
    }

    /** Only a cluster that some standby has copied needs them. */
    private static boolean needsEntries(ClusterImage image) {
        return StandbyMarks.storesRoles(image) && StandbyMarks.hasHadStandby(image);
    }

    private static List<StateChange<?, ?>> entries(
            EffectiveConfig before,
            ClusterImage image,
            Stream<String> topics,
            Function<String, ConfigValues> after,
            long nowMs) {
        List<StateChange<?, ?>> entries = new ArrayList<>();
        topics.forEach(topic -> {
            long beforeMs = tombstoneMs(before.topicValues(image, topic));
            if (beforeMs < tombstoneMs(after.apply(topic))) {
                long lowestMs = image.state()
                        .get(StateParts.EARLIER_COMPACTIONS, topic)
                        .map(earlier -> Math.min(beforeMs, earlier.tombstoneMs()))
                        .orElse(beforeMs);
                entries.add(StateParts.EARLIER_COMPACTIONS.set(topic, new EarlierCompaction(lowestMs, nowMs)));
            }
        });
        return entries;
    }

    private static long tombstoneMs(ConfigValues topic) {
        return topic.list(TopicConfig.CLEANUP_POLICY_CONFIG).contains(TopicConfig.CLEANUP_POLICY_COMPACT)
                ? topic.longValue(TopicConfig.DELETE_RETENTION_MS_CONFIG)
                : Long.MAX_VALUE;
    }
}
