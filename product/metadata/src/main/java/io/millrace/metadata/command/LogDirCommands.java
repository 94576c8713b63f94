package io.millrace.metadata.command;

import io.millrace.metadata.BrokerRegistration;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.CommandResult.PartitionResult;
import io.millrace.metadata.CommandResult.PartitionResults;
import io.millrace.metadata.ElectionSettings;
import io.millrace.metadata.MetadataCommand.AssignDirectories;
import io.millrace.metadata.MetadataCommand.DirectoryAssignment;
import io.millrace.metadata.MetadataLog.Applied;
import io.millrace.metadata.PartitionChangeBuilder;
import io.millrace.metadata.PartitionImage;
import io.millrace.metadata.TopicImage;
import io.millrace.metadata.legacy.LegacyRule;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * Records in which log directory each replica is stored (KIP-858), so that the failure of a directory only affects the replicas in it.
 */
final class LogDirCommands {
    private LogDirCommands() {}

    static Applied assign(ClusterImage image, AssignDirectories command) {
        BrokerRegistration broker = BrokerCommands.requireCurrent(image, command.brokerId(), command.brokerEpoch());
        ImageBuilder next = ImageBuilder.of(image);
        List<PartitionResult> results = new ArrayList<>();
        for (DirectoryAssignment assignment : command.assignments()) {
            if (next.image().deleted().topic(assignment.topicId()).isPresent()) {
                DeletedReplicas.assign(
                        next, broker.id(), assignment.topicId(), assignment.partitions(), assignment.directory());
            }
            for (int index : assignment.partitions()) {
                results.add(assign(next, broker, assignment, index));
            }
        }
        return next.doneIfChanged(new PartitionResults(results));
    }

    private static PartitionResult assign(
            ImageBuilder next, BrokerRegistration broker, DirectoryAssignment assignment, int index) {
        ClusterImage image = next.image();
        Optional<TopicImage> found = image.topic(assignment.topicId());
        if (found.isEmpty()) {
            return result("", assignment, index, Errors.UNKNOWN_TOPIC_ID, null);
        }
        TopicImage topic = found.get();
        if (index < 0 || index >= topic.partitions().size()) {
            return result(topic.name(), assignment, index, Errors.UNKNOWN_TOPIC_OR_PARTITION, null);
        }
        PartitionImage before = topic.partitions().get(index);
        if (!before.replicas().contains(broker.id())) {
            return result(topic.name(), assignment, index, Errors.NOT_LEADER_OR_FOLLOWER, before);
        }
        PartitionChangeBuilder change =
                new PartitionChangeBuilder(before, ElectionSettings.of(image, topic.name()), image.brokers());
        Uuid directory = assignment.directory();
        if (directory.equals(PartitionImage.LOST) && !LegacyRule.NO_LOST_REPLICAS.appliesTo(image)) {
            change.lostAllRecords(broker.id());
        } else {
            change.directory(broker.id(), directory);
        }
        if (!broker.hasOnlineDir(directory)) {
            change.removeFromInSync(broker.id());
        }
        PartitionImage after = change.build();
        next.partition(topic.name(), index, after);
        return result(topic.name(), assignment, index, Errors.NONE, after);
    }

    private static PartitionResult result(
            String topic, DirectoryAssignment assignment, int index, Errors error, @Nullable PartitionImage state) {
        return new PartitionResult(topic, assignment.topicId(), index, error, null, state);
    }
}
