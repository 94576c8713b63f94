package io.millrace.metadata.command;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.MetadataCommand.AdoptTopic;
import io.millrace.metadata.MetadataCommand.CreatePartitions;
import io.millrace.metadata.MetadataCommand.CreateTopic;
import io.millrace.metadata.MetadataCommand.DeleteTopic;
import io.millrace.metadata.MetadataLog.Applied;
import io.millrace.metadata.PartitionImage;
import io.millrace.metadata.ReadOnly;
import io.millrace.metadata.RefusedCommandException;
import io.millrace.metadata.TopicImage;
import io.millrace.metadata.config.PinnedReplicas;
import io.millrace.metadata.team.TeamRules;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.protocol.Errors;
import org.pcollections.HashTreePMap;
import org.pcollections.PVector;
import org.pcollections.TreePVector;

/** Creates, extends and deletes topics, with the checks and error codes of Kafka's controller. */
final class TopicCommands {
    private TopicCommands() {}

    /** Returns the topic of a partition, and refuses the command if either does not exist. */
    static TopicImage requirePartition(ClusterImage image, Uuid topicId, int partition) {
        return image.topic(topicId)
                .filter(found ->
                        partition >= 0 && partition < found.partitions().size())
                .orElseThrow(() -> new RefusedCommandException(
                        Errors.UNKNOWN_TOPIC_OR_PARTITION,
                        "Partition " + partition + " of the topic with id " + topicId + " does not exist"));
    }

    static Applied create(ClusterImage image, CreateTopic command) {
        String name = command.name();
        requireFreeName(image, name);
        requireUnusedId(image, command.id());
        ReadOnly.newTopic(image, name).ifPresent(reason -> {
            throw new RefusedCommandException(Errors.POLICY_VIOLATION, reason);
        });
        if (command.assignment().isEmpty()) {
            throw new RefusedCommandException(Errors.INVALID_PARTITIONS, "A topic needs at least one partition");
        }
        int replicas = command.assignment().getFirst().size();
        PVector<PartitionImage> partitions =
                ReplicaAssignments.append(image, TreePVector.empty(), command.assignment(), replicas);
        TeamRules.requireReplicationFactor(image, name, replicas);
        TeamRules.requirePartitions(image, name, partitions.size());
        return ImageBuilder.of(image)
                .topic(new TopicImage(name, command.id(), partitions))
                .configs(new ConfigResource(ConfigResource.Type.TOPIC, name), HashTreePMap.from(command.configs()))
                .stateOfTopic(name, command.state())
                .done();
    }

    static Applied adopt(ClusterImage image, AdoptTopic command) {
        CreateTopic adopted = command.topic();
        ImageBuilder next = ImageBuilder.of(image);
        TopicImage topic = image.topic(adopted.id())
                .orElseGet(() -> new TopicImage(adopted.name(), adopted.id(), TreePVector.empty()));
        PVector<PartitionImage> partitions = topic.partitions();
        if (adopted.assignment().isEmpty() || command.firstNew() != partitions.size()) {
            throw new RefusedCommandException(
                    Errors.INVALID_PARTITIONS,
                    "Topic '" + topic.name() + "' has " + partitions.size() + " partitions already");
        }
        if (partitions.isEmpty()) {
            requireFreeName(image, topic.name());
            if (!UnknownTopicCommands.awaitsAdoption(image, topic.id())) {
                requireUnusedId(image, topic.id());
            }
            next.configs(
                            new ConfigResource(ConfigResource.Type.TOPIC, topic.name()),
                            HashTreePMap.from(adopted.configs()))
                    .stateOfTopic(topic.name(), adopted.state());
        }
        for (List<Integer> replicas : adopted.assignment()) {
            ReplicaAssignments.requireValid(image, replicas);
            int leader = replicas.getFirst();
            if (!BrokerCommands.isActive(image, leader)) {
                throw new RefusedCommandException(
                        Errors.BROKER_NOT_AVAILABLE,
                        "Broker " + leader + " has records of the topic. Start it, and try again");
            }
            partitions = partitions.plus(new PartitionImage(
                    replicas, List.of(leader), leader, command.leaderEpoch(), command.leaderEpoch()));
        }
        return next.topic(new TopicImage(topic.name(), topic.id(), partitions))
                .deleted(UnknownTopicCommands.adopted(image, command))
                .nextProducerId(Math.max(image.nextProducerId(), command.nextProducerId()))
                .done();
    }

    static void requireFreeName(ClusterImage image, String name) {
        TopicNames.requireValid(name);
        if (image.topics().containsKey(name)) {
            throw new RefusedCommandException(Errors.TOPIC_ALREADY_EXISTS, "Topic '" + name + "' already exists");
        }
        TopicNames.requireNoCollision(image, name);
    }

    static void requireUnusedId(ClusterImage image, Uuid id) {
        if (Uuid.RESERVED.contains(id)
                || image.topicNames().containsKey(id)
                || image.deleted().currentIds().containsKey(id)) {
            throw new RefusedCommandException(
                    Errors.INVALID_REQUEST, "Topic id " + id + " is reserved or already in use");
        }
    }

    static Applied delete(ClusterImage image, DeleteTopic command) {
        ImageBuilder next = image.deleted().topic(command.id()).isPresent()
                ? ImageBuilder.of(image)
                : StandbyCommands.withoutTopic(image, require(image, command.id()));
        return next.deleted(image.deleted().without(command.id())).done();
    }

    static Applied createPartitions(ClusterImage image, CreatePartitions command) {
        TopicImage topic = require(image, command.topicId());
        int existing = topic.partitions().size();
        List<List<Integer>> added = command.assignment();
        if (added.isEmpty()) {
            throw new RefusedCommandException(
                    Errors.INVALID_PARTITIONS,
                    "The request adds no partitions to topic '" + topic.name() + "', which has " + existing);
        }
        if (command.firstNew() != existing) {
            throw new RefusedCommandException(
                    Errors.INVALID_PARTITIONS,
                    "Topic '" + topic.name() + "' has " + existing + " partitions instead of " + command.firstNew()
                            + ": it was changed at the same time. Try again");
        }
        int replicas = topic.partitions().getFirst().targetReplicas().size();
        PVector<PartitionImage> partitions = ReplicaAssignments.append(image, topic.partitions(), added, replicas);
        TeamRules.requirePartitions(image, topic.name(), added.size());
        ImageBuilder next = ImageBuilder.of(image).topic(new TopicImage(topic.name(), topic.id(), partitions));
        if (command.pins()) {
            ReassignmentCommands.pin(next, topic.name(), PinnedReplicas.range(existing, partitions.size()));
        }
        return next.done();
    }

    static TopicImage require(ClusterImage image, Uuid id) {
        return image.topic(id)
                .orElseThrow(() -> new RefusedCommandException(
                        Errors.UNKNOWN_TOPIC_ID, "The topic with id " + id + " does not exist"));
    }
}
