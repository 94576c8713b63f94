package io.millrace.replication;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.Deletion;
import io.millrace.protocol.KeptTopicName;
import io.millrace.protocol.UnknownTopicName;
import io.millrace.storage.LogStore;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives the logs of deleted and restored topics the names that an image asks for, and deletes those that it has no place
 * for. The result depends only on the image, so it is the same for a broker that has missed changes. Runs on the metadata
 * log's thread.
 */
record DeletedTopicLogs(int brokerId, LogStore logs) {
    private static final Logger LOG = LoggerFactory.getLogger(DeletedTopicLogs.class);

    /** The name and id that a log should have on this broker. Empty if it should not exist. */
    Optional<TopicIdPartition> place(TopicIdPartition log, ClusterImage image) {
        Uuid id = image.deleted().currentId(log.topicId());
        int index = log.partition();
        return image.topic(id)
                .filter(topic -> index < topic.partitions().size()
                        && topic.partitions().get(index).replicas().contains(brokerId))
                .map(topic -> new TopicIdPartition(id, index, topic.name()))
                .or(() -> image.deleted()
                        .topic(id)
                        .filter(kept -> kept.hasReplica(index, brokerId))
                        .map(_ -> KeptTopicName.of(id, index)));
    }

    /** @param stopped the partitions of the topics that {@code after} lacks */
    void changed(ClusterImage before, ClusterImage after, List<TopicIdPartition> stopped) {
        List<TopicIdPartition> affected = new ArrayList<>(stopped);
        if (before.version() == 0 && !after.deleted().isEmpty()) {
            affected.addAll(found(after));
        } else if (!before.deleted().kept().equals(after.deleted().kept())) {
            before.deleted().kept().forEach((id, kept) -> {
                if (!kept.equals(after.deleted().kept().get(id))) {
                    kept.partitionsOn(brokerId).forEach(index -> affected.add(KeptTopicName.of(id, index)));
                }
            });
        }
        // All names are freed before any is taken: two topics may have exchanged theirs.
        List<TopicIdPartition> unnamed = new ArrayList<>();
        for (TopicIdPartition log : affected) {
            Optional<TopicIdPartition> place = place(log, after);
            if (place.isEmpty()) {
                delete(log);
            } else if (!place.get().equals(log)) {
                unnamed.add(rename(log, KeptTopicName.of(log.topicId(), log.partition())));
            }
        }
        unnamed.forEach(log -> rename(log, place(log, after).orElseThrow()));
    }

    /**
     * The logs that the last run has left of topics that were deleted at some time. A log directory that was offline may have
     * an outdated copy under a former id, which is deleted.
     */
    private Collection<TopicIdPartition> found(ClusterImage image) {
        Map<TopicIdPartition, TopicIdPartition> newest = new LinkedHashMap<>();
        List<TopicIdPartition> stored = logs.stored().stream()
                .filter(log -> !UnknownTopicName.matches(log.topic()) && !UnknownLogs.isUnknown(log, image))
                .filter(log -> image.deleted().currentIds().containsKey(log.topicId())
                        || image.deleted().deletions().containsKey(log.topicId()))
                .sorted(Comparator.comparingInt(log -> age(log, image)))
                .toList();
        for (TopicIdPartition log : stored) {
            TopicIdPartition key = KeptTopicName.of(image.deleted().currentId(log.topicId()), log.partition());
            if (newest.putIfAbsent(key, log) != null) {
                delete(log);
            }
        }
        return newest.values();
    }

    /** Lowest for the current id of a topic, highest for its first. */
    private static int age(TopicIdPartition log, ClusterImage image) {
        Uuid current = image.deleted().currentId(log.topicId());
        List<Uuid> ids = image.deleted().deletionsOf(current).reversed().stream()
                .map(Deletion::topicId)
                .toList();
        return log.topicId().equals(current) ? -1 : ids.indexOf(log.topicId());
    }

    TopicIdPartition rename(TopicIdPartition from, TopicIdPartition to) {
        if (!from.equals(to)) {
            var _ = logs.kept().rename(from, to).whenComplete((_, failure) -> {
                if (failure != null) {
                    LOG.warn(
                            "{}: cannot rename the log to {}; the broker tries again at its next start: {}",
                            from,
                            to,
                            failure.toString());
                }
            });
        }
        return to;
    }

    void delete(TopicIdPartition log) {
        var _ = logs.delete(log).whenComplete((_, failure) -> {
            if (failure != null) {
                LOG.warn("{}: cannot delete the log's files; the broker tries again at its next start", log, failure);
            }
        });
    }
}
