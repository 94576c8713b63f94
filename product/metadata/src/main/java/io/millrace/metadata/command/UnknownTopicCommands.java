package io.millrace.metadata.command;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.DeletedTopics;
import io.millrace.metadata.Deletion;
import io.millrace.metadata.MetadataCommand.AdoptTopic;
import io.millrace.metadata.MetadataCommand.RecordUnknownTopics;
import io.millrace.metadata.MetadataCommand.UnknownTopic;
import io.millrace.metadata.MetadataLog.Applied;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.pcollections.HashTreePMap;

/**
 * Gives a topic with unknown logs a {@link Deletion}. Coordinators then record the outcomes of its transactions as for a deleted topic, and
 * its leaders write the markers after the adoption.
 */
final class UnknownTopicCommands {
    private UnknownTopicCommands() {}

    static Applied record(ClusterImage image, RecordUnknownTopics command) {
        DeletedTopics deleted = image.deleted();
        for (UnknownTopic topic : command.topics()) {
            Uuid id = topic.id();
            List<Deletion> deletions = new ArrayList<>(deleted.deletionsOf(id));
            if ((image.isUnknown(id) || image.topic(id).isPresent())
                    && deletions.stream().noneMatch(Deletion::awaitsAdoption)) {
                deletions.add(
                        new Deletion(id, topic.name(), command.timeMs(), Deletion.UNKNOWN_EPOCH, HashTreePMap.empty()));
                deleted = deleted.with(id, deletions);
            }
        }
        return ImageBuilder.of(image).deleted(deleted).done();
    }

    static boolean awaitsAdoption(ClusterImage image, Uuid id) {
        return image.isUnknown(id) && !image.deleted().deletionsOf(id).isEmpty();
    }

    /**
     * Lets the recorded outcomes apply to the adopted logs. They must not end later transactions in partitions that the topic has had
     * all along, so those need a higher leader epoch, as a recovery gives them.
     */
    static DeletedTopics adopted(ClusterImage image, AdoptTopic command) {
        Uuid id = command.topic().id();
        int lastEpoch = command.leaderEpoch() - AdoptTopic.MIN_LEADER_EPOCH;
        List<Deletion> deletions = new ArrayList<>(image.deleted().deletionsOf(id));
        if (deletions.stream().noneMatch(Deletion::awaitsAdoption)
                || image.topic(id).stream()
                        .flatMap(topic -> topic.partitions().stream())
                        .anyMatch(partition -> partition.leaderEpoch() <= lastEpoch)) {
            return image.deleted();
        }
        deletions.replaceAll(each -> each.awaitsAdoption()
                ? new Deletion(id, each.name(), each.timeMs(), lastEpoch, each.transactions())
                : each);
        return image.deleted().with(id, deletions);
    }
}
