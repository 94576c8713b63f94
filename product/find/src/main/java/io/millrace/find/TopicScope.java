package io.millrace.find;

import io.millrace.api.find.FindQuery;
import io.millrace.api.find.TopicPattern;
import io.millrace.api.queues.DeadLetterOrigin;
import io.millrace.broker.operation.OperationContext;
import io.millrace.find.scan.OffsetSpan;
import io.millrace.find.scan.ScanCall;
import io.millrace.find.scan.ScanOperation;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.PartitionImage;
import io.millrace.metadata.TopicImage;
import io.millrace.metadata.config.TopicOrigin;
import io.millrace.metadata.config.keys.GroupConfigs;
import io.millrace.security.acl.ClientAccess;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.resource.ResourceType;

/** Lists the partitions that a search of one user covers, in the order of their topics' names. */
final class TopicScope {
    /** The default prefix of the dead-letter topics of queues and queries. */
    private static final String LETTER_PREFIX = "dlq.";

    private final ClusterImage image;
    private final ClientAccess user;
    private final List<TopicPattern> patterns;

    /** @throws InvalidRequestException for an invalid pattern */
    TopicScope(ClusterImage image, ClientAccess user, FindQuery query) {
        this.image = image;
        this.user = user;
        try {
            this.patterns = query.topics().stream().map(TopicPattern::new).toList();
        } catch (IllegalArgumentException e) {
            throw new InvalidRequestException(e.getMessage() + '.', e);
        }
    }

    /** Refuses a name or pattern without a topic. The error does not tell whether a topic exists that the user may not see. */
    void requireTopics(OperationContext context) {
        for (TopicPattern pattern : patterns) {
            if (!pattern.hasWildcard()) {
                context.requireOnTopic(AclOperation.READ, pattern.text());
                ScanOperation.requireSearchable(pattern.text());
            }
            if (image.topics().keySet().stream().noneMatch(name -> pattern.matches(name) && sees(name))) {
                throw new UnknownTopicOrPartitionException(pattern.noMatch());
            }
        }
    }

    /** The topics that the user has asked for and sees, but may not read. */
    Stream<String> forbidden() {
        return image.topics().keySet().stream()
                .filter(name -> isNamed(name) && sees(name) && !mayRead(name))
                .sorted();
    }

    /** The topics that the phase reads. */
    List<TopicImage> topics(ScanCall.Phase phase) {
        return image.topics().values().stream()
                .filter(topic -> phase == ScanCall.Phase.MATCH ? isSearched(topic.name()) : hasLetters(topic.name()))
                .filter(topic -> mayRead(topic.name()))
                .sorted(Comparator.comparing(TopicImage::name))
                .toList();
    }

    /** The partitions of the phase that follow this one. */
    Stream<OffsetSpan> after(ScanCall.Phase phase, TopicPartition last) {
        return topics(phase).stream()
                .filter(topic -> topic.name().compareTo(last.topic()) >= 0)
                .flatMap(topic -> IntStream.range(0, topic.partitions().size())
                        .filter(index ->
                                index > last.partition() || !topic.name().equals(last.topic()))
                        .mapToObj(index -> new OffsetSpan(
                                topic.name(),
                                topic.id().toString(),
                                index,
                                OffsetSpan.UNKNOWN,
                                OffsetSpan.UNKNOWN,
                                "")));
    }

    private boolean isSearched(String topic) {
        return patterns.isEmpty() ? TopicPattern.ALL.matches(topic) : isNamed(topic);
    }

    private boolean isNamed(String topic) {
        return patterns.stream().anyMatch(pattern -> pattern.matches(topic));
    }

    boolean hasLetters(String topic) {
        return TopicPattern.ALL.matches(topic)
                && (topic.startsWith(LETTER_PREFIX)
                        || Boolean.parseBoolean(config(ConfigResource.Type.TOPIC, topic)
                                .get(TopicConfig.ERRORS_DEADLETTERQUEUE_GROUP_ENABLE_CONFIG)));
    }

    /** Whether a share group writes its dead letters to a topic that the user may not read. */
    boolean hidesLettersOf(String group) {
        String topic = config(ConfigResource.Type.GROUP, group).getOrDefault(GroupConfigs.DEAD_LETTER_TOPIC, "");
        return !topic.isEmpty() && !mayRead(topic);
    }

    /** Whether a letter names a record of the present topic, or of the topic that this one is a copy of. An earlier one can have had its name. */
    boolean isCurrent(DeadLetterOrigin origin) {
        return origin.topicId().isEmpty()
                || image.topic(origin.topic())
                        .filter(topic -> topic.id().toString().equals(origin.topicId()))
                        .isPresent()
                || TopicOrigin.of(config(ConfigResource.Type.TOPIC, origin.topic()))
                        .topicIds()
                        .contains(origin.topicId());
    }

    /** Returns why the search can never read a partition again. The permission comes first, because it hides whether the topic exists. */
    Optional<String> obstacle(OffsetSpan span) {
        if (!mayRead(span.topic())) {
            return Optional.of(forbiddenReason());
        }
        return partition(span).isPresent() ? Optional.empty() : Optional.of("The topic was deleted during the search");
    }

    String forbiddenReason() {
        return user.principal() + " lacks the operation READ";
    }

    /** Returns -1 for a partition without one. */
    int leader(OffsetSpan span) {
        return partition(span)
                .filter(PartitionImage::hasLeader)
                .map(PartitionImage::leader)
                .orElse(-1);
    }

    private Optional<PartitionImage> partition(OffsetSpan span) {
        return image.topic(span.topic())
                .filter(topic -> topic.id().toString().equals(span.topicId()) && topic.hasPartition(span.partition()))
                .map(topic -> topic.partitions().get(span.partition()));
    }

    private Map<String, String> config(ConfigResource.Type type, String name) {
        return image.configs(new ConfigResource(type, name));
    }

    private boolean sees(String topic) {
        return user.allows(AclOperation.DESCRIBE, ResourceType.TOPIC, topic);
    }

    private boolean mayRead(String topic) {
        return user.allows(AclOperation.READ, ResourceType.TOPIC, topic);
    }
}
