package io.millrace.queues.redrive;

import io.millrace.broker.api.Futures;
import io.millrace.broker.groups.CoordinatorLookup;
import io.millrace.coordinator.share.SharePartitionKey;
import io.millrace.coordinator.share.ShareStateRequest;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.PartitionImage;
import io.millrace.metadata.TopicImage;
import io.millrace.queues.share.ShareEnvironment;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestGroup;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponseGroup;
import org.apache.kafka.common.protocol.Errors;

/** Reads how far the redrives of a share group have come in a partition of its dead-letter topic. Futures fail with the exception of a Kafka error. */
record RedrivePositions(ShareEnvironment environment, String group, Uuid letterTopicId, int letterPartition) {
    /** Returns the offset of the first letter that a partition of records has not handled; empty if the group does not read that partition. */
    CompletableFuture<OptionalLong> of(TopicImage topic, int partition) {
        // Only a read has the positions. It fences no leader that the metadata has not replaced.
        var read = new ShareStateRequest.Read(
                new SharePartitionKey(group, topic.id(), partition),
                topic.partitions().get(partition).leaderEpoch());
        return environment.states().submit(read).thenApply(result -> {
            if (result.error() == Errors.INVALID_REQUEST) {
                return OptionalLong.empty();
            }
            result.error().maybeThrow();
            return OptionalLong.of(result.state().redrives().offsetIn(letterTopicId, letterPartition));
        });
    }

    /** Returns the highest position of all partitions of the group, or 0. */
    CompletableFuture<Long> highest() {
        ClusterImage image = environment.image().get();
        int coordinator = CoordinatorLookup.coordinator(image, group);
        if (coordinator == PartitionImage.NO_LEADER) {
            return CompletableFuture.failedFuture(Errors.COORDINATOR_NOT_AVAILABLE.exception());
        }
        var request = new DescribeShareGroupOffsetsRequestData()
                .setGroups(List.of(new DescribeShareGroupOffsetsRequestGroup()
                        .setGroupId(group)
                        .setTopics(null)));
        return environment
                .brokers()
                .sendLatest(coordinator, request, new DescribeShareGroupOffsetsResponseData())
                .thenCompose(response -> ofAll(image, response.groups().getFirst()))
                .thenApply(all -> all.stream()
                        .mapToLong(position -> position.orElse(0))
                        .max()
                        .orElse(0));
    }

    private CompletableFuture<List<OptionalLong>> ofAll(
            ClusterImage image, DescribeShareGroupOffsetsResponseGroup found) {
        Errors.forCode(found.errorCode()).maybeThrow();
        return Futures.collect(found.topics().stream()
                .flatMap(read -> image.topic(read.topicId()).stream())
                .flatMap(topic -> IntStream.range(0, topic.partitions().size()).mapToObj(index -> of(topic, index)))
                .toList());
    }
}
