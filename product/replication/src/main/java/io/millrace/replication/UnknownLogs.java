package io.millrace.replication;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.DeletedTopics;
import io.millrace.metadata.InternalTopics;
import io.millrace.metadata.MetadataCommand.AdoptTopic;
import io.millrace.metadata.MetadataCommand.RecordUnknownTopics;
import io.millrace.metadata.MetadataCommand.UnknownTopic;
import io.millrace.metadata.TopicImage;
import io.millrace.protocol.KeptTopicName;
import io.millrace.protocol.UnknownTopicName;
import io.millrace.storage.LogConfig;
import io.millrace.storage.LogStore;
import io.millrace.storage.PartitionLog;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Gatherers;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the logs that the cluster metadata neither has nor proves to be deleted, under an {@link UnknownTopicName}. Gives them back to
 * their partitions when those are adopted. Only an operator deletes them. Safe for any thread.
 */
public final class UnknownLogs {
    private static final Logger LOG = LoggerFactory.getLogger(UnknownLogs.class);
    private static final int TOPICS_PER_COMMAND = 1_000;

    private final LogStore logs;
    private final DeletedTopicLogs names;
    private final Set<TopicIdPartition> kept = ConcurrentHashMap.newKeySet();

    UnknownLogs(LogStore logs, DeletedTopicLogs names) {
        this.logs = logs;
        this.names = names;
    }

    /** Whether the image has no decision about a log's partition. */
    static boolean isUnknown(TopicIdPartition log, ClusterImage image) {
        return topicOf(log, image)
                .map(topic -> log.partition() >= topic.partitions().size())
                .orElseGet(() -> !isDeleted(log, image));
    }

    private static Optional<TopicImage> topicOf(TopicIdPartition log, ClusterImage image) {
        Uuid id = image.deleted().currentId(log.topicId());
        return image.topic(id).or(() -> image.deleted().topic(id).map(DeletedTopics.Kept::topic));
    }

    /** A log gets a {@link KeptTopicName} only by a committed deletion. */
    private static boolean isDeleted(TopicIdPartition log, ClusterImage image) {
        return image.deleted().discarded().contains(log.topicId()) || KeptTopicName.matches(log.topic());
    }

    /**
     * Returns the commands that keep the outcomes of transactions for the logs that {@link #setAside} is going to find. The topic of the
     * schema registry has no transactions, and its fixed id has to stay free.
     */
    public List<RecordUnknownTopics> announcements(ClusterImage image, long nowMs) {
        return logs.stored().stream()
                .filter(log -> !UnknownTopicName.matches(log.topic())
                        && !InternalTopics.isSchemas(log.topicId())
                        && isUnknown(log, image))
                .map(log -> new UnknownTopic(log.topicId(), log.topic()))
                .distinct()
                .gather(Gatherers.windowFixed(TOPICS_PER_COMMAND))
                .map(topics -> new RecordUnknownTopics(topics, nowMs))
                .toList();
    }

    /** Frees the names of unknown logs. To be called at startup with the current image, before any log is opened. */
    public void setAside(ClusterImage image) {
        Set<TopicIdPartition> stored = logs.stored();
        for (TopicIdPartition log : stored) {
            if (UnknownTopicName.matches(log.topic())) {
                kept.add(log);
            } else if (isUnknown(log, image)) {
                TopicIdPartition aside = unknownName(log, image);
                if (stored.contains(aside)) {
                    putAsideSecondCopy(log).join();
                } else {
                    kept.add(names.rename(log, aside));
                }
            }
        }
        warnOfKeptLogs();
    }

    /**
     * Keeps the logs of partitions that have vanished from the image without a deletion, and returns the other logs. That happens if the
     * snapshot of a controller lacks metadata that this broker had. Runs on the metadata log's thread.
     */
    synchronized List<TopicIdPartition> setAsideVanished(List<TopicIdPartition> stopped, ClusterImage image) {
        if (stopped.stream().noneMatch(log -> isUnknown(log, image))) {
            return stopped;
        }
        Set<TopicIdPartition> stored = logs.stored();
        List<TopicIdPartition> others = new ArrayList<>();
        for (TopicIdPartition log : stopped) {
            TopicIdPartition aside = unknownName(log, image);
            if (!stored.contains(log) || !isUnknown(log, image)) {
                others.add(log);
            } else if (stored.contains(aside)) {
                closeAndPutAside(log, UnknownTopicName.of(log, "copy-" + image.version()));
            } else {
                kept.add(names.rename(log, aside));
            }
        }
        warnOfKeptLogs();
        return others;
    }

    private static TopicIdPartition unknownName(TopicIdPartition log, ClusterImage image) {
        return UnknownTopicName.of(log, topicOf(log, image).isPresent() ? "" : log.topic());
    }

    /** The rename closes the log, and frees its name at once. */
    private void closeAndPutAside(TopicIdPartition log, TopicIdPartition renamed) {
        var _ = logs.kept()
                .rename(log, renamed)
                .thenCompose(_ -> putAsideSecondCopy(renamed))
                .whenComplete((_, failure) -> {
                    if (failure != null) {
                        LOG.warn("{}: cannot move the log to the directory 'returned'", log, failure);
                    }
                });
    }

    private CompletableFuture<Void> putAsideSecondCopy(TopicIdPartition log) {
        LOG.warn("{} is a second copy of an unknown log. Moving it to the directory 'returned'", log);
        return logs.putAside(log);
    }

    private void warnOfKeptLogs() {
        if (!kept.isEmpty()) {
            LOG.warn(
                    "This broker keeps {} log(s) that the cluster metadata does not know, such as {}. Clients cannot read them."
                            + " List them with 'millrace topic unknown', then use 'millrace topic adopt TOPIC' or 'millrace topic discard TOPIC'",
                    kept.size(),
                    kept.iterator().next().topicPartition());
        }
    }

    /** Runs on the metadata log's thread, before the new partitions exist. Never replaces a log. */
    synchronized void changed(ClusterImage before, ClusterImage after) {
        List<TopicIdPartition> adopted = kept.stream()
                .filter(log -> !before.has(log) && isAdopted(log, after))
                .toList();
        Set<TopicIdPartition> taken = adopted.isEmpty() ? new HashSet<>() : new HashSet<>(logs.stored());
        for (TopicIdPartition log : adopted) {
            Optional<TopicIdPartition> place = names.place(log, after);
            if (place.isPresent() && taken.add(place.get())) {
                kept.remove(log);
                LOG.info("{}: using the log that was kept as unknown", names.rename(log, place.get()));
            }
        }
    }

    /** A log without a former name is a further partition of a known topic. CreatePartitions can give its number to an unrelated one. */
    private static boolean isAdopted(TopicIdPartition log, ClusterImage image) {
        return image.has(log)
                && (!UnknownTopicName.formerName(log.topic()).isEmpty()
                        || image.topic(log.topicId())
                                        .orElseThrow()
                                        .partitions()
                                        .get(log.partition())
                                        .leaderEpoch()
                                >= AdoptTopic.MIN_LEADER_EPOCH);
    }

    public int count() {
        return kept.size();
    }

    /** Opens a log for inspection, without retention and compaction. Empty if it has been adopted or discarded. */
    public synchronized Optional<CompletableFuture<PartitionLog>> open(TopicIdPartition log) {
        LogConfig usual = LogConfig.DEFAULTS;
        LogConfig unlimited = new LogConfig(
                usual.durability(),
                LogConfig.Cleanup.NONE,
                usual.segmentBytes(),
                usual.segmentMs(),
                usual.segmentJitterMs(),
                usual.segmentIndexBytes(),
                usual.indexIntervalBytes(),
                -1,
                -1,
                usual.fileDeleteDelayMs(),
                usual.maxMessageBytes(),
                usual.timestampType(),
                usual.tiering());
        return kept.contains(log) ? Optional.of(logs.open(log, unlimited)) : Optional.empty();
    }

    /** Opens or creates an unknown log for records that belong to no partition. */
    synchronized CompletableFuture<PartitionLog> create(TopicIdPartition log) {
        TopicIdPartition aside = UnknownTopicName.of(log, log.topic());
        kept.add(aside);
        return open(aside).orElseThrow();
    }

    /** Deletes the unknown logs with a topic id. Completes with their number. */
    public synchronized CompletableFuture<Integer> discard(Uuid topicId) {
        List<TopicIdPartition> selected =
                kept.stream().filter(log -> log.topicId().equals(topicId)).toList();
        selected.forEach(kept::remove);
        return CompletableFuture.allOf(selected.stream().map(logs::delete).toArray(CompletableFuture[]::new))
                .thenApply(_ -> selected.size());
    }
}
