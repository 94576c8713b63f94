package io.millrace.rest.queue;

import io.millrace.coordinator.group.share.HttpMembers;
import io.millrace.metadata.PartitionImage;
import io.millrace.metadata.TopicImage;
import io.millrace.network.user.UserRequests;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareFetchRequestData.FetchPartition;
import org.apache.kafka.common.message.ShareFetchRequestData.FetchTopic;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.message.ShareFetchResponseData.PartitionData;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.Errors;

/** A topic as a share group reads it, and the requests of one user for it. None of them waits for records. */
record QueueTopic(UserRequests requests, String group, TopicImage topic) {
    private static final int FETCH_BYTES_MAX = 512 << 10;
    private static final byte RECORD_LIMIT_MODE = 1;

    int leader(int partition) {
        return topic.partitions().get(partition).leader();
    }

    /** Groups the partitions by leader: first the preferred ones, and then the others in a random order, so that none is neglected. */
    Collection<List<Integer>> byLeader(List<Integer> preferred) {
        List<Integer> all = new ArrayList<>(
                IntStream.range(0, topic.partitions().size()).boxed().toList());
        Collections.shuffle(all, ThreadLocalRandom.current());
        return Stream.concat(preferred.stream().filter(topic::hasPartition), all.stream())
                .distinct()
                .collect(Collectors.groupingBy(this::leader, LinkedHashMap::new, Collectors.toList()))
                .values();
    }

    /** Locks records in partitions with the same leader. */
    CompletableFuture<ShareFetchResponseData> fetch(List<Integer> partitions, Uuid delivery, int recordsMax) {
        int leader = leader(partitions.getFirst());
        if (leader == PartitionImage.NO_LEADER) {
            return CompletableFuture.failedFuture(
                    new IOException("Partition " + partitions.getFirst() + " has no leader"));
        }
        var wanted = new FetchTopic().setTopicId(topic.id());
        partitions.forEach(partition -> wanted.partitions().add(new FetchPartition().setPartitionIndex(partition)));
        var request = new ShareFetchRequestData()
                .setGroupId(group)
                .setMemberId(HttpMembers.id(delivery.toString()))
                .setMaxBytes(FETCH_BYTES_MAX)
                .setMaxRecords(recordsMax)
                .setShareAcquireMode(RECORD_LIMIT_MODE);
        request.topics().add(wanted);
        return requests.sendLatest(leader, request, new ShareFetchResponseData());
    }

    static List<PartitionData> partitions(ShareFetchResponseData response) {
        return response.responses().stream()
                .flatMap(each -> each.partitions().stream())
                .toList();
    }

    /** The first error of the response or one of its partitions. */
    static Errors error(ShareFetchResponseData response) {
        return Stream.concat(
                        Stream.of(response.errorCode()),
                        partitions(response).stream().map(PartitionData::errorCode))
                .map(Errors::forCode)
                .filter(error -> error != Errors.NONE)
                .findFirst()
                .orElse(Errors.NONE);
    }

    /** Joins the group, or renews the membership. Completes with whether the member has all partitions yet. */
    CompletableFuture<Boolean> heartbeat(int thisBroker) {
        var join = new ShareGroupHeartbeatRequestData()
                .setGroupId(group)
                .setMemberId(HttpMembers.id(thisBroker + "-" + topic.name()))
                .setSubscribedTopicNames(List.of(topic.name()));
        return requests.sendLatest(
                        thisBroker,
                        new FindCoordinatorRequestData().setCoordinatorKeys(List.of(group)),
                        new FindCoordinatorResponseData())
                .thenCompose(found -> {
                    var coordinator = found.coordinators().getFirst();
                    Errors.forCode(coordinator.errorCode()).maybeThrow();
                    return requests.sendLatest(coordinator.nodeId(), join, new ShareGroupHeartbeatResponseData());
                })
                .thenApply(response -> {
                    if (response.errorCode() != Errors.NONE.code()) {
                        throw Errors.forCode(response.errorCode()).exception(response.errorMessage());
                    }
                    return response.assignment().topicPartitions().stream()
                            .anyMatch(each -> each.topicId().equals(topic.id())
                                    && each.partitions().size()
                                            >= topic.partitions().size());
                });
    }
}
