package io.millrace.admin;

import io.millrace.api.report.UnknownLogRow;
import io.millrace.broker.api.topics.PartitionLimits;
import io.millrace.broker.topics.TopicDefaults;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.InternalTopics;
import io.millrace.metadata.MetadataCommand.AdoptTopic;
import io.millrace.metadata.MetadataCommand.CreateTopic;
import io.millrace.metadata.config.SchemasTopicRules;
import io.millrace.protocol.RecordImport;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.errors.InvalidPartitionsException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.internals.Topic;

/** Computes the command that makes unknown logs a topic again. Pure. */
record AdoptionPlan(ClusterImage image, TopicDefaults defaults) {
    /** As in an election: the later epoch counts, and then the longer log. */
    private static final Comparator<UnknownLogRow> BEST_FIRST = Comparator.comparingInt(UnknownLogRow::leaderEpoch)
            .thenComparingLong(UnknownLogRow::endOffset)
            .reversed();

    /** Producers of other logs, and those that have not written yet, can have ids above the last one in these logs. */
    private static final long SKIPPED_PRODUCER_IDS = 1L << 32;

    /**
     * @param logs all copies with one topic id; at least one
     * @param newName empty for the name that the topic had
     * @param partitions 0 to end with the last partition that has a log
     */
    AdoptTopic command(List<UnknownLogRow> logs, String newName, int partitions) {
        UnknownLogRow any = logs.getFirst();
        Uuid id = Uuid.fromString(any.topicId());
        String name = newName.isEmpty() ? any.topic() : newName;
        int firstNew = image.topic(id).map(topic -> topic.partitions().size()).orElse(0);
        if (logs.stream().allMatch(log -> log.partition() < firstNew)) {
            throw new InvalidPartitionsException(
                    "Topic " + any.topic()
                            + " has other logs for these partitions. Read the unknown ones with 'millrace log dump PATH', or discard them.");
        }
        if (!name.equals(any.topic())
                && (firstNew > 0 || InternalTopics.isReserved(name) || InternalTopics.isSchemas(id))) {
            throw new InvalidRequestException(
                    "The logs of " + any.topic() + " cannot get the name " + name + ". Leave out --as.");
        }
        TreeMap<Integer, List<Integer>> copies = logs.stream()
                .sorted(BEST_FIRST)
                .collect(Collectors.groupingBy(
                        UnknownLogRow::partition,
                        TreeMap::new,
                        Collectors.mapping(UnknownLogRow::broker, Collectors.toList())));
        int needed = copies.lastKey() + 1;
        int count = partitions > 0 ? partitions : Math.max(needed, configuredPartitions(name));
        requireValid(firstNew, needed, count);
        List<List<Integer>> assignment = IntStream.range(firstNew, count)
                .mapToObj(index -> copies.getOrDefault(index, copies.lastEntry().getValue()))
                .toList();
        int lastEpoch = logs.stream().mapToInt(UnknownLogRow::leaderEpoch).reduce(0, Math::max);
        return new AdoptTopic(
                new CreateTopic(name, id, assignment, configs(name, id)),
                firstNew,
                Math.addExact(lastEpoch, AdoptTopic.MIN_LEADER_EPOCH),
                nextProducerId(logs));
    }

    private static long nextProducerId(List<UnknownLogRow> logs) {
        long lastId = logs.stream().mapToLong(UnknownLogRow::lastProducerId).reduce(-1, Math::max);
        return lastId < 0
                ? 0
                : lastId + Math.min(SKIPPED_PRODUCER_IDS, (RecordImport.FIRST_PRODUCER_ID - lastId) / 2) + 1;
    }

    private void requireValid(int firstNew, int needed, int count) {
        if (count < needed) {
            throw new InvalidPartitionsException(
                    "The logs need at least " + needed + " partitions, not " + count + '.');
        }
        Optional<String> violation = PartitionLimits.check(image, count - firstNew);
        if (violation.isPresent()) {
            throw new PolicyViolationException(violation.get());
        }
    }

    /** A partition without records has no log, but coordinators find their state by the number of partitions. */
    private int configuredPartitions(String name) {
        return switch (name) {
            case Topic.GROUP_METADATA_TOPIC_NAME -> defaults.offsets().partitions();
            case Topic.TRANSACTION_STATE_TOPIC_NAME -> defaults.transactions().partitions();
            case Topic.SHARE_GROUP_STATE_TOPIC_NAME -> defaults.shareState().partitions();
            default -> 0;
        };
    }

    /** The topic's own configuration is lost, and the defaults of the brokers might delete its records. */
    private static Map<String, String> configs(String name, Uuid id) {
        if (InternalTopics.isSchemas(id)) {
            return SchemasTopicRules.FIXED;
        }
        return Topic.isInternal(name)
                ? Map.of(
                        TopicConfig.CLEANUP_POLICY_CONFIG,
                        TopicConfig.CLEANUP_POLICY_COMPACT,
                        TopicConfig.COMPRESSION_TYPE_CONFIG,
                        "producer",
                        TopicConfig.UNCLEAN_LEADER_ELECTION_ENABLE_CONFIG,
                        "false")
                : Map.of(
                        TopicConfig.CLEANUP_POLICY_CONFIG,
                        TopicConfig.CLEANUP_POLICY_DELETE,
                        TopicConfig.RETENTION_MS_CONFIG,
                        "-1",
                        TopicConfig.RETENTION_BYTES_CONFIG,
                        "-1");
    }
}
