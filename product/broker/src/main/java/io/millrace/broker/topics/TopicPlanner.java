package io.millrace.broker.topics;

import io.millrace.broker.topics.TopicPlan.Planned;
import io.millrace.broker.topics.TopicPlan.Refused;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.CommandResult;
import io.millrace.metadata.InternalTopics;
import io.millrace.metadata.MetadataCommand;
import io.millrace.metadata.MetadataCommand.CreatePartitions;
import io.millrace.metadata.MetadataCommand.CreateTopic;
import io.millrace.metadata.MetadataLog.Applied;
import io.millrace.metadata.RackSettings;
import io.millrace.metadata.StateParts;
import io.millrace.metadata.TopicImage;
import io.millrace.metadata.command.CommandProcessor;
import io.millrace.metadata.command.ExplicitReplicationFactor;
import io.millrace.metadata.config.CordonedLogDirs;
import io.millrace.metadata.controller.ReplicaPlacement;
import io.millrace.metadata.state.ClusterState;
import io.millrace.metadata.state.PinnedPartitions;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.InvalidTopicException;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.CreatePartitionsRequestData.CreatePartitionsAssignment;
import org.apache.kafka.common.message.CreatePartitionsRequestData.CreatePartitionsTopic;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableReplicaAssignment;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopicConfig;
import org.apache.kafka.common.protocol.Errors;

/**
 * Turns the topics of one CreateTopics or CreatePartitions request into metadata commands or errors (KIP-4, 195, 464).
 *
 * <p>The planner applies each command to its own copy of the cluster image. Later topics of the request are validated
 * against it, and a validate-only request gets the same result as a real one. The caller provides all random values.
 * Not thread-safe.
 */
public final class TopicPlanner {
    private static final int DEFAULT = -1;

    private final TopicDefaults defaults;
    private final ConfigCheck configCheck;
    private final ReplicaPlacement placement;
    private ClusterImage image;

    public TopicPlanner(ClusterImage image, TopicDefaults defaults, ConfigCheck configCheck) {
        this.image = image;
        this.defaults = defaults;
        this.configCheck = configCheck;
        this.placement = ReplicaPlacement.over(image);
    }

    /** Returns a refusal if a topic cannot have these configurations. */
    public interface ConfigCheck {
        Optional<Refused> check(String topic, Map<String, String> configs);
    }

    /**
     * @param id of the new topic
     * @param random selects the brokers of the replicas: 0 to {@link ReplicaPlacement#RANDOM_BOUND} - 1
     */
    public TopicPlan create(CreatableTopic topic, Uuid id, int random) {
        return nameError(topic.name())
                .or(() -> reservedNameError(topic.name(), id))
                .or(() -> configError(topic))
                .or(() -> assignmentError(topic))
                .<TopicPlan>map(refused -> refused)
                .orElseGet(() -> simulate(new CreateTopic(
                        topic.name(), id, assignment(topic, random), configsOf(topic), stateOf(topic))));
    }

    /** @param random as in {@link #create} */
    public TopicPlan addPartitions(CreatePartitionsTopic request, int random) {
        Optional<TopicImage> found = image.topic(request.name());
        if (found.isEmpty()) {
            return new Refused(Errors.UNKNOWN_TOPIC_OR_PARTITION, "Topic '" + request.name() + "' does not exist.");
        }
        TopicImage topic = found.get();
        if (InternalTopics.isSchemas(topic.id())) {
            return new Refused(
                    Errors.INVALID_REQUEST,
                    topic.name() + " holds the schema registry and must keep its single partition.");
        }
        int partitionCount = topic.partitions().size();
        return increaseError(request, topic)
                .<TopicPlan>map(refused -> refused)
                .orElseGet(() -> simulate(new CreatePartitions(
                        topic.id(),
                        partitionCount,
                        newAssignment(request, topic, random),
                        request.assignments() != null && canPin())));
    }

    /** The cluster image including the changes planned so far. */
    public ClusterImage image() {
        return image;
    }

    /** Number of partitions that the topic would have; 0 if the request is invalid. */
    public int partitions(CreatableTopic topic) {
        if (!topic.assignments().isEmpty()) {
            return topic.assignments().size();
        }
        return topic.numPartitions() == DEFAULT ? defaults.numPartitions() : Math.max(0, topic.numPartitions());
    }

    /** Number of partitions that would be added; 0 if the request is invalid. */
    public int increase(CreatePartitionsTopic request) {
        return image.topic(request.name())
                .map(topic -> Math.max(0, request.count() - topic.partitions().size()))
                .orElse(0);
    }

    private TopicPlan simulate(MetadataCommand command) {
        Applied applied = CommandProcessor.apply(image, command);
        if (applied.result() instanceof CommandResult.Refused refused) {
            return new Refused(refused.error(), refused.message());
        }
        image = applied.image();
        return new Planned(command);
    }

    /**
     * Checked first: a client that creates a topic unless it exists must get TOPIC_ALREADY_EXISTS, even if the rest of
     * its request is invalid.
     */
    private Optional<Refused> nameError(String name) {
        try {
            Topic.validate(name);
        } catch (InvalidTopicException e) {
            return refused(Errors.INVALID_TOPIC_EXCEPTION, String.valueOf(e.getMessage()));
        }
        return image.topic(name).isPresent()
                ? refused(Errors.TOPIC_ALREADY_EXISTS, "Topic '" + name + "' already exists.")
                : Optional.empty();
    }

    private static Optional<Refused> reservedNameError(String name, Uuid id) {
        return name.equals(InternalTopics.SCHEMAS) && !InternalTopics.isSchemas(id)
                ? refused(
                        Errors.INVALID_REQUEST,
                        "The name " + name + " is reserved for the schema registry. Choose another one.")
                : Optional.empty();
    }

    private Optional<Refused> configError(CreatableTopic topic) {
        for (CreatableTopicConfig config : topic.configs()) {
            if (config.value() == null) {
                return refused(Errors.INVALID_CONFIG, "Null value not supported for topic configs: " + config.name());
            }
        }
        return configCheck.check(topic.name(), configsOf(topic));
    }

    private static Map<String, String> configsOf(CreatableTopic topic) {
        Map<String, String> configs = new LinkedHashMap<>();
        topic.configs().forEach(config -> configs.put(config.name(), config.value()));
        return configs;
    }

    private Optional<Refused> assignmentError(CreatableTopic topic) {
        return topic.assignments().isEmpty() ? countError(topic) : manualAssignmentError(topic);
    }

    private Optional<Refused> countError(CreatableTopic topic) {
        if (topic.replicationFactor() != DEFAULT && topic.replicationFactor() < 1) {
            return refused(
                    Errors.INVALID_REPLICATION_FACTOR,
                    "Replication factor must be larger than 0, or -1 to use the default value.");
        }
        if (topic.numPartitions() != DEFAULT && topic.numPartitions() < 1) {
            return refused(Errors.INVALID_PARTITIONS, "Number of partitions was set to an invalid non-positive value.");
        }
        return brokerCountError(replicationFactor(topic));
    }

    private Optional<Refused> brokerCountError(int replicationFactor) {
        if (!placement.hasActiveBroker()) {
            return replicationFactorError(
                    replicationFactor, "All brokers are currently fenced, or have all their log directories cordoned.");
        }
        return replicationFactor <= placement.brokers()
                ? Optional.empty()
                : replicationFactorError(
                        replicationFactor,
                        "The target replication factor of " + replicationFactor + " cannot be reached because only "
                                + placement.brokers()
                                + " broker(s) are registered or some brokers have all their log directories cordoned.");
    }

    private static Optional<Refused> replicationFactorError(int replicationFactor, String reason) {
        return refused(
                Errors.INVALID_REPLICATION_FACTOR,
                "Unable to replicate the partition " + replicationFactor + " time(s): " + reason);
    }

    private Optional<Refused> manualAssignmentError(CreatableTopic topic) {
        if (topic.replicationFactor() != DEFAULT || topic.numPartitions() != DEFAULT) {
            return refused(
                    Errors.INVALID_REQUEST,
                    "A manual partition assignment was specified, but "
                            + (topic.replicationFactor() != DEFAULT ? "replication factor" : "numPartitions")
                            + " was not set to -1.");
        }
        List<CreatableReplicaAssignment> sorted = sorted(topic);
        for (int i = 0; i < sorted.size(); i++) {
            if (sorted.get(i).partitionIndex() != i) {
                return refused(
                        Errors.INVALID_REPLICA_ASSIGNMENT,
                        "partitions should be a consecutive 0-based integer sequence");
            }
        }
        return cordonedBrokerError(sorted.stream().map(CreatableReplicaAssignment::brokerIds));
    }

    /** Cordoned brokers get no new replicas, not even by a manual assignment (KIP-1066). */
    private Optional<Refused> cordonedBrokerError(Stream<List<Integer>> assignment) {
        return assignment
                .flatMap(List::stream)
                .map(image.brokers()::get)
                .filter(broker -> broker != null && CordonedLogDirs.coverAll(image, broker))
                .findFirst()
                .flatMap(broker -> refused(
                        Errors.INVALID_REPLICA_ASSIGNMENT,
                        "The manual partition assignment includes broker " + broker.id()
                                + ", but all its log directories are cordoned."));
    }

    private static List<CreatableReplicaAssignment> sorted(CreatableTopic topic) {
        List<CreatableReplicaAssignment> sorted = new ArrayList<>(topic.assignments());
        sorted.sort(Comparator.comparingInt(CreatableReplicaAssignment::partitionIndex));
        return sorted;
    }

    private List<List<Integer>> assignment(CreatableTopic topic, int random) {
        return topic.assignments().isEmpty()
                ? RackSettings.withLeadersIn(
                        RackSettings.leaderRack(configsOf(topic)),
                        placement.place(partitions(topic), replicationFactor(topic), random, image.replicas()),
                        image)
                : sorted(topic).stream()
                        .map(CreatableReplicaAssignment::brokerIds)
                        .toList();
    }

    /**
     * The default replication factor is limited to the number of brokers. Replicas are added when there are more
     * brokers.
     */
    private int replicationFactor(CreatableTopic topic) {
        return topic.replicationFactor() == DEFAULT
                ? Math.max(1, Math.min(defaults.replicationFactor(), placement.brokers()))
                : topic.replicationFactor();
    }

    /**
     * Remembers that the user has chosen the replication factor. With a single broker there is no choice, so the factor
     * of the request does not count.
     */
    private ClusterState stateOf(CreatableTopic topic) {
        ClusterState state = ClusterState.EMPTY;
        boolean isExplicit = !topic.assignments().isEmpty() || topic.replicationFactor() != DEFAULT;
        if (isExplicit && placement.brokers() > 1 && !InternalTopics.isReserved(topic.name())) {
            state = state.with(ExplicitReplicationFactor.mark(topic.name()));
        }
        if (!topic.assignments().isEmpty() && canPin()) {
            state = state.with(StateParts.PINNED_PARTITIONS.set(
                    topic.name(), PinnedPartitions.all(topic.assignments().size())));
        }
        return state;
    }

    /** An assignment to the only broker is no choice either. */
    private boolean canPin() {
        return image.brokers().size() > 1;
    }

    private Optional<Refused> increaseError(CreatePartitionsTopic request, TopicImage topic) {
        int added = request.count() - topic.partitions().size();
        if (added <= 0) {
            int partitionCount = topic.partitions().size();
            return refused(
                    Errors.INVALID_PARTITIONS,
                    added == 0
                            ? "Topic already has " + partitionCount + " partition(s)."
                            : "The topic " + request.name() + " currently has " + partitionCount + " partition(s); "
                                    + request.count() + " would not be an increase.");
        }
        List<CreatePartitionsAssignment> assignments = request.assignments();
        if (assignments == null) {
            return brokerCountError(replicationFactor(topic));
        }
        return assignments.size() == added
                ? cordonedBrokerError(assignments.stream().map(CreatePartitionsAssignment::brokerIds))
                : refused(
                        Errors.INVALID_REPLICA_ASSIGNMENT,
                        "Attempted to add " + added + " additional partition(s), but only " + assignments.size()
                                + " assignment(s) were specified.");
    }

    private List<List<Integer>> newAssignment(CreatePartitionsTopic request, TopicImage topic, int random) {
        List<CreatePartitionsAssignment> assignments = request.assignments();
        if (assignments == null) {
            int added = request.count() - topic.partitions().size();
            return RackSettings.withLeadersIn(
                    RackSettings.leaderRack(image, topic.name()),
                    placement.place(added, replicationFactor(topic), random, image.replicas()),
                    image);
        }
        return assignments.stream().map(CreatePartitionsAssignment::brokerIds).toList();
    }

    private static int replicationFactor(TopicImage topic) {
        return topic.partitions().getFirst().targetReplicas().size();
    }

    private static Optional<Refused> refused(Errors error, String message) {
        return Optional.of(new Refused(error, message));
    }
}
