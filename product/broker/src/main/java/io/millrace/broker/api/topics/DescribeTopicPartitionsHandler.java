package io.millrace.broker.api.topics;

import io.millrace.broker.api.ApiHandler;
import io.millrace.broker.api.AuthorizedOperations;
import io.millrace.broker.api.ListenerView;
import io.millrace.broker.api.OfflineReplicas;
import io.millrace.broker.api.RequestContext;
import io.millrace.metadata.InternalTopics;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.PartitionImage;
import io.millrace.metadata.TopicImage;
import java.util.Collection;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.DescribeTopicPartitionsRequestData;
import org.apache.kafka.common.message.DescribeTopicPartitionsRequestData.TopicRequest;
import org.apache.kafka.common.message.DescribeTopicPartitionsResponseData;
import org.apache.kafka.common.message.DescribeTopicPartitionsResponseData.Cursor;
import org.apache.kafka.common.message.DescribeTopicPartitionsResponseData.DescribeTopicPartitionsResponsePartition;
import org.apache.kafka.common.message.DescribeTopicPartitionsResponseData.DescribeTopicPartitionsResponseTopic;
import org.apache.kafka.common.protocol.Errors;

/**
 * DescribeTopicPartitions, version 0 (KIP-966): returns topics in pages, ordered by name. A page contains at most the
 * requested number of partitions; its cursor is the first partition of the next page. As in Kafka, a partition without
 * a leader is not an error.
 *
 * @param partitionLimit max.request.partition.size.limit, the maximum number of partitions per page
 */
public record DescribeTopicPartitionsHandler(MetadataLog metadata, OfflineReplicas offlineReplicas, int partitionLimit)
        implements ApiHandler<DescribeTopicPartitionsRequestData> {
    @Override
    public Class<DescribeTopicPartitionsRequestData> requestType() {
        return DescribeTopicPartitionsRequestData.class;
    }

    @Override
    public CompletionStage<DescribeTopicPartitionsResponseData> handle(
            RequestContext context, DescribeTopicPartitionsRequestData request) {
        ListenerView view = new ListenerView(metadata.image(), context.listenerName(), offlineReplicas);
        int limit = Math.max(1, Math.min(partitionLimit, request.responsePartitionLimit()));
        Page page = new Page(view, limit);
        int from = request.cursor() == null ? 0 : request.cursor().partitionIndex();
        for (String name : names(view, request)) {
            if (!page.add(name, from)) {
                break;
            }
            from = 0;
        }
        return CompletableFuture.completedFuture(page.response);
    }

    private static Collection<String> names(ListenerView view, DescribeTopicPartitionsRequestData request) {
        NavigableSet<String> names = new TreeSet<>();
        if (request.topics().isEmpty()) {
            names.addAll(view.image().topics().keySet());
        } else {
            request.topics().stream().map(TopicRequest::name).forEach(names::add);
        }
        return request.cursor() == null
                ? names
                : fromCursor(names, request.cursor(), request.topics().isEmpty());
    }

    /**
     * If the request is for all topics, the topic of the cursor may have been deleted since the last page. Otherwise it
     * must be one of the requested topics.
     */
    private static Collection<String> fromCursor(
            NavigableSet<String> names, DescribeTopicPartitionsRequestData.Cursor cursor, boolean isForAllTopics) {
        if (cursor.partitionIndex() < 0) {
            throw new InvalidRequestException("Invalid cursor: partition " + cursor.partitionIndex() + " is negative.");
        }
        if (isForAllTopics) {
            names.add(cursor.topicName());
        }
        if (!names.contains(cursor.topicName())) {
            throw new InvalidRequestException(
                    "Invalid cursor: topic '" + cursor.topicName() + "' is not one of the requested topics.");
        }
        return names.tailSet(cursor.topicName());
    }

    /** A page that is being filled. */
    private static final class Page {
        private final DescribeTopicPartitionsResponseData response = new DescribeTopicPartitionsResponseData();
        private final ListenerView view;
        private int remaining;

        Page(ListenerView view, int limit) {
            this.view = view;
            this.remaining = limit;
        }

        /** Returns false if the page is full. The cursor then points to the first partition that did not fit. */
        boolean add(String name, int from) {
            if (remaining == 0) {
                return stopAt(name, from);
            }
            Optional<TopicImage> topic = view.image().topic(name);
            if (topic.isEmpty()) {
                response.topics().add(unknownTopic(name));
                return true;
            }
            return add(topic.get(), from);
        }

        private boolean add(TopicImage topic, int from) {
            List<PartitionImage> partitions = topic.partitions();
            int to = Math.min(partitions.size(), (int) Math.min(Integer.MAX_VALUE, (long) from + remaining));
            DescribeTopicPartitionsResponseTopic description = describe(topic);
            for (int index = from; index < to; index++) {
                description.partitions().add(partition(index, view.partition(topic, index)));
            }
            remaining -= Math.max(0, to - from);
            response.topics().add(description);
            return to == partitions.size() || stopAt(topic.name(), to);
        }

        private boolean stopAt(String topic, int partition) {
            response.setNextCursor(new Cursor().setTopicName(topic).setPartitionIndex(partition));
            return false;
        }

        private static DescribeTopicPartitionsResponseTopic unknownTopic(String name) {
            Errors error = Topic.isValid(name) ? Errors.UNKNOWN_TOPIC_OR_PARTITION : Errors.INVALID_TOPIC_EXCEPTION;
            return new DescribeTopicPartitionsResponseTopic()
                    .setErrorCode(error.code())
                    .setName(name)
                    .setIsInternal(Topic.isInternal(name))
                    .setTopicAuthorizedOperations(AuthorizedOperations.TOPIC);
        }

        private static DescribeTopicPartitionsResponseTopic describe(TopicImage topic) {
            return new DescribeTopicPartitionsResponseTopic()
                    .setName(topic.name())
                    .setTopicId(topic.id())
                    .setIsInternal(InternalTopics.contains(topic))
                    .setTopicAuthorizedOperations(AuthorizedOperations.TOPIC);
        }

        private DescribeTopicPartitionsResponsePartition partition(int index, PartitionImage partition) {
            boolean hasReachableLeader = view.leaderError(partition) == Errors.NONE;
            return new DescribeTopicPartitionsResponsePartition()
                    .setPartitionIndex(index)
                    .setLeaderId(hasReachableLeader ? partition.leader() : PartitionImage.NO_LEADER)
                    .setLeaderEpoch(partition.leaderEpoch())
                    .setReplicaNodes(partition.replicas())
                    .setIsrNodes(partition.inSync())
                    .setEligibleLeaderReplicas(partition.recovery().eligible())
                    .setLastKnownElr(partition.recovery().lastLeader())
                    .setOfflineReplicas(view.offlineReplicasOf(partition));
        }
    }
}
