package io.millrace.metadata.command;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.CommandResult;
import io.millrace.metadata.CommandResult.PartitionResult;
import io.millrace.metadata.CommandResult.PartitionResults;
import io.millrace.metadata.ElectionSettings;
import io.millrace.metadata.MetadataCommand.ElectLeaders;
import io.millrace.metadata.MetadataCommand.ReportDamage;
import io.millrace.metadata.MetadataCommand.TopicPartitions;
import io.millrace.metadata.MetadataLog.Applied;
import io.millrace.metadata.PartitionChangeBuilder;
import io.millrace.metadata.PartitionImage;
import io.millrace.metadata.TopicImage;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/** Elects leaders on request, with the error codes of Kafka's controller (KIP-183, KIP-460). */
final class ElectionCommands {
    private ElectionCommands() {}

    static Applied elect(ClusterImage image, ElectLeaders command) {
        ImageBuilder next = ImageBuilder.of(image);
        List<PartitionResult> results = new ArrayList<>();
        @Nullable List<TopicPartitions> requested = command.topics();
        boolean isForAllTopics = requested == null;
        for (TopicPartitions topic : requested == null ? allPartitions(image) : requested) {
            for (int index : topic.partitions()) {
                PartitionResult result = elect(next, topic.topic(), index, command.unclean());
                if (!isForAllTopics || result.error() != Errors.ELECTION_NOT_NEEDED) {
                    results.add(result);
                }
            }
        }
        return next.doneIfChanged(new PartitionResults(results));
    }

    /** Records the damage of a replica, which may change the leader. */
    static Applied reportDamage(ClusterImage image, ReportDamage report) {
        BrokerCommands.requireCurrent(image, report.brokerId(), report.brokerEpoch());
        TopicImage topic = TopicCommands.requirePartition(image, report.topicId(), report.partition());
        PartitionImage after = new PartitionChangeBuilder(
                        topic.partitions().get(report.partition()),
                        ElectionSettings.of(image, topic.name()),
                        image.brokers())
                .damaged(report.brokerId(), report.damaged())
                .build();
        return ImageBuilder.of(image)
                .partition(topic.name(), report.partition(), after)
                .doneIfChanged(new CommandResult.Done());
    }

    private static List<TopicPartitions> allPartitions(ClusterImage image) {
        return image.topics().values().stream()
                .map(topic -> new TopicPartitions(
                        topic.name(),
                        IntStream.range(0, topic.partitions().size()).boxed().toList()))
                .toList();
    }

    private static PartitionResult elect(ImageBuilder next, String name, int index, boolean unclean) {
        ClusterImage image = next.image();
        Optional<TopicImage> found = image.topic(name);
        if (found.isEmpty()) {
            return unknown(name, index, "No such topic as " + name);
        }
        TopicImage topic = found.get();
        if (index < 0 || index >= topic.partitions().size()) {
            return unknown(name, index, "No such partition as " + name + "-" + index);
        }
        PartitionImage before = topic.partitions().get(index);
        if (unclean ? before.hasLeader() : before.leader() == before.replicas().getFirst()) {
            return result(topic, index, Errors.ELECTION_NOT_NEEDED, before);
        }
        PartitionChangeBuilder change =
                new PartitionChangeBuilder(before, ElectionSettings.of(image, name), image.brokers());
        PartitionImage after = (unclean ? change.allowUnclean() : change.electPreferred()).build();
        if (after.leader() == before.leader()) {
            return result(
                    topic,
                    index,
                    unclean ? Errors.ELIGIBLE_LEADERS_NOT_AVAILABLE : Errors.PREFERRED_LEADER_NOT_AVAILABLE,
                    before);
        }
        next.partition(name, index, after);
        return result(topic, index, Errors.NONE, after);
    }

    private static PartitionResult unknown(String topic, int index, String message) {
        return new PartitionResult(topic, Uuid.ZERO_UUID, index, Errors.UNKNOWN_TOPIC_OR_PARTITION, message, null);
    }

    private static PartitionResult result(TopicImage topic, int index, Errors error, PartitionImage state) {
        @Nullable String message = error == Errors.NONE ? null : error.message();
        return new PartitionResult(topic.name(), topic.id(), index, error, message, state);
    }
}
