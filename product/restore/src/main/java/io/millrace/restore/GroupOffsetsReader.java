package io.millrace.restore;

import io.millrace.coordinator.group.GroupCoordinator;
import io.millrace.coordinator.group.record.ShareStateTopic;
import io.millrace.coordinator.group.share.ShareGroupPartitions;
import io.millrace.coordinator.share.SharePartitionKey;
import io.millrace.coordinator.share.ShareState;
import io.millrace.coordinator.share.ShareStateRequest;
import io.millrace.coordinator.share.ShareStateResult;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.TopicImage;
import io.millrace.protocol.BrokerRequests;
import io.millrace.remote.restore.SavedGroup;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiPredicate;
import java.util.function.Function;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.ListGroupsResponseData.ListedGroup;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/** Reads the positions of the groups that this broker coordinates. Throws a KafkaException if it cannot read all. */
final class GroupOffsetsReader {
    /** Leaves room for the requests of clients in the queues of the shards. */
    private static final int REQUESTS_MAX = 100;

    private static final GroupCoordinator.GroupClient CLIENT =
            new GroupCoordinator.GroupClient(ApiKeys.OFFSET_FETCH.latestVersion(), BrokerRequests.BROKER_CLIENT_ID, "");

    private final PointSources sources;
    private final BiPredicate<ClusterImage, TopicImage> covered;
    private final ClusterImage image;
    private final Deadline deadline;

    GroupOffsetsReader(PointSources sources, BiPredicate<ClusterImage, TopicImage> covered, Deadline deadline) {
        this.covered = covered;
        this.sources = sources;
        this.image = sources.metadata().image();
        this.deadline = deadline;
    }

    /** Reads the committed offsets. Those of open transactions do not count. */
    List<SavedGroup> consumerGroups() {
        return inPieces(
                        ids(false),
                        id -> sources.groups()
                                .fetchOffsets(
                                        CLIENT,
                                        new OffsetFetchRequestGroup()
                                                .setGroupId(id)
                                                .setTopics(null),
                                        false))
                .stream()
                .map(this::saved)
                .toList();
    }

    private SavedGroup saved(OffsetFetchResponseGroup group) {
        Errors.forCode(group.errorCode()).maybeThrow();
        Map<TopicIdPartition, SavedGroup.Position> offsets = new HashMap<>();
        for (var fetched : group.topics()) {
            covered(image.topic(fetched.name()))
                    .ifPresent(topic -> fetched.partitions().stream()
                            .filter(partition -> partition.committedOffset() >= 0)
                            .forEach(partition -> offsets.put(
                                    PointCoverage.id(topic, partition.partitionIndex()),
                                    new SavedGroup.Position(
                                            partition.committedOffset(),
                                            Objects.requireNonNullElse(partition.metadata(), "")))));
        }
        return new SavedGroup(group.groupId(), false, offsets);
    }

    List<SavedGroup> shareGroups() {
        return ids(true).stream().map(this::shareGroup).toList();
    }

    private SavedGroup shareGroup(String id) {
        ShareGroupPartitions found = deadline.await(sources.groups().sharePartitions(id));
        if (found.error() != Errors.GROUP_ID_NOT_FOUND) {
            found.error().maybeThrow();
        }
        List<TopicIdPartition> partitions = new ArrayList<>();
        for (ShareStateTopic read : found.topics()) {
            covered(image.topic(read.id()))
                    .ifPresent(topic ->
                            read.partitions().forEach(index -> partitions.add(PointCoverage.id(topic, index))));
        }
        List<ShareStateResult> results = inPieces(
                partitions,
                partition -> sources.shareStates()
                        .submit(new ShareStateRequest.Summarize(
                                new SharePartitionKey(id, partition.topicId(), partition.partition()))));
        Map<TopicIdPartition, SavedGroup.Position> offsets = new HashMap<>();
        for (int index = 0; index < results.size(); index++) {
            results.get(index).error().maybeThrow();
            long start = results.get(index).state().startOffset();
            if (start != ShareState.NO_OFFSET) {
                offsets.put(partitions.get(index), new SavedGroup.Position(start, ""));
            }
        }
        return new SavedGroup(id, true, offsets);
    }

    private Optional<TopicImage> covered(Optional<TopicImage> topic) {
        return topic.filter(present -> covered.test(image, present));
    }

    private List<String> ids(boolean share) {
        ListGroupsResponseData listed =
                deadline.await(sources.groups().listGroups(CLIENT, new ListGroupsRequestData()));
        Errors.forCode(listed.errorCode()).maybeThrow();
        return listed.groups().stream()
                .filter(group -> (GroupType.parse(group.groupType()) == GroupType.SHARE) == share)
                .map(ListedGroup::groupId)
                .toList();
    }

    private <T, R> List<R> inPieces(List<T> items, Function<T, CompletableFuture<R>> request) {
        List<R> results = new ArrayList<>();
        for (int from = 0; from < items.size(); from += REQUESTS_MAX) {
            List<T> piece = items.subList(from, Math.min(items.size(), from + REQUESTS_MAX));
            piece.stream().map(request).toList().forEach(result -> results.add(deadline.await(result)));
        }
        return results;
    }
}
