package io.millrace.simulation.client;

import io.millrace.simulation.check.ShareChecker;
import io.millrace.simulation.check.SimulatedRecords;
import io.millrace.simulation.cluster.WorkloadTopics;
import io.millrace.simulation.runtime.Timeline;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData;
import org.apache.kafka.common.message.ShareAcknowledgeResponseData;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.jspecify.annotations.Nullable;

/**
 * Processes the records of one partition in a share session. It accepts, releases, rejects and renews them, at times too late, and
 * releases each fetch that has a bad record.
 */
final class ShareWorker {
    private static final int VERSION = 2;
    private static final int FINAL_EPOCH = -1;
    private static final int BAD_RECORD_INTERVAL = 37;
    private static final Uuid TOPIC_ID = WorkloadTopics.topicId(WorkloadTopics.JOBS);

    private final Client client;
    private final Timeline timeline;
    private final int partition;
    private final ShareChecker checker;
    /** Each session has its own member id, so that late requests of an earlier one do not touch its locks. */
    private int sessions;

    private int broker;
    private int epoch;

    /** @param counts the delivery counts by offset */
    private record Fetched(ShareChecker.Request request, SortedMap<Long, Integer> counts) {}

    ShareWorker(Client client, int partition, ShareChecker checker) {
        this.client = client;
        this.timeline = client.process().timeline();
        this.partition = partition;
        this.checker = checker;
    }

    /** Opens a new session at the leader. */
    void start() {
        checker.onLeaving(memberId());
        sessions++;
        epoch = 0;
        client.process()
                .after(
                        200 * Timeline.MILLIS,
                        () -> client.refreshLeaders(() -> {
                            broker = client.leader(partition).id();
                            if (broker < 0) {
                                start();
                            } else {
                                fetch();
                            }
                        }));
    }

    private String memberId() {
        return client.name() + "-" + sessions;
    }

    private void fetch() {
        var topic = new ShareFetchRequestData.FetchTopic().setTopicId(TOPIC_ID);
        topic.partitions().add(new ShareFetchRequestData.FetchPartition().setPartitionIndex(partition));
        ShareFetchRequestData request = new ShareFetchRequestData()
                .setGroupId(ShareWorkload.GROUP)
                .setMemberId(memberId())
                .setShareSessionEpoch(epoch++)
                .setMaxWaitMs(500)
                .setMaxBytes(timeline.oneIn(5) ? 200 : 1 << 14)
                .setMaxRecords(1 + timeline.random().nextInt(12))
                .setShareAcquireMode((byte) timeline.random().nextInt(2));
        request.topics().add(topic);
        ShareChecker.Request sent = checker.newRequest(memberId(), broker);
        exchange(ApiKeys.SHARE_FETCH, request, received -> {
            if (!(received instanceof ShareFetchResponseData response) || response.errorCode() != Errors.NONE.code()) {
                start();
            } else if (response.responses().isEmpty()) {
                fetch();
            } else {
                onFetched(
                        sent,
                        response.responses().iterator().next().partitions().getFirst());
            }
        });
    }

    private void onFetched(ShareChecker.Request sent, ShareFetchResponseData.PartitionData data) {
        SortedMap<Long, Integer> counts = new TreeMap<>();
        for (var range : data.acquiredRecords()) {
            for (long offset = range.firstOffset(); offset <= range.lastOffset(); offset++) {
                counts.put(offset, (int) range.deliveryCount());
            }
        }
        Errors error = Errors.forCode(data.errorCode());
        client.cluster().trace().add("%s gets %s from broker %d: %s", memberId(), counts, broker, error);
        ByteBuffer bytes = ((MemoryRecords) data.records()).buffer();
        if (SimulatedRecords.intact(bytes).remaining() < bytes.remaining()) {
            leave(); // damaged after the broker's check
        } else if (error != Errors.NONE) {
            // Kafka's client ignores the records of a partition with an error.
            checker.onDelivered(sent, counts, List.of());
            leave();
        } else {
            checker.onDelivered(sent, counts, SimulatedRecords.read((MemoryRecords) data.records(), 0));
            process(new Fetched(sent, counts));
        }
    }

    private void process(Fetched fetched) {
        long nanosMax = timeline.oneIn(8) ? 2 * ShareWorkload.LOCK_NANOS : 30 * Timeline.MILLIS;
        client.process()
                .after(timeline.between(0, nanosMax), timeline.oneIn(25) ? this::leave : () -> acknowledge(fetched));
    }

    private AcknowledgeType decide(Fetched fetched) {
        if (timeline.oneIn(8)
                || fetched.counts().keySet().stream().anyMatch(offset -> offset % BAD_RECORD_INTERVAL == 5)) {
            return AcknowledgeType.RELEASE;
        }
        return timeline.oneIn(10) ? AcknowledgeType.REJECT : AcknowledgeType.ACCEPT;
    }

    private void acknowledge(Fetched fetched) {
        boolean isRenewal = timeline.oneIn(10);
        SortedMap<Long, AcknowledgeType> types = new TreeMap<>();
        fetched.counts()
                .keySet()
                .forEach(offset -> types.put(offset, isRenewal ? AcknowledgeType.RENEW : decide(fetched)));
        ShareChecker.Request sent = checker.newRequest(memberId(), broker);
        types.forEach((offset, type) -> checker.onSent(sent, offset, type));
        exchange(ApiKeys.SHARE_ACKNOWLEDGE, acknowledgement(epoch++, types).setIsRenewAck(isRenewal), received -> {
            if (received instanceof ShareAcknowledgeResponseData response
                    && response.errorCode() == Errors.NONE.code()) {
                onAcknowledged(fetched, sent, types, response);
            } else {
                start();
            }
        });
    }

    private void onAcknowledged(
            Fetched fetched,
            ShareChecker.Request sent,
            SortedMap<Long, AcknowledgeType> types,
            ShareAcknowledgeResponseData response) {
        Errors error = Errors.forCode(
                response.responses().iterator().next().partitions().getFirst().errorCode());
        client.cluster().trace().add("%s has sent %s: %s", memberId(), types, error);
        if (error == Errors.NONE) {
            types.forEach((offset, type) -> checker.onConfirmed(
                    fetched.request(),
                    sent,
                    offset,
                    type,
                    Objects.requireNonNull(fetched.counts().get(offset))));
        }
        if (error == Errors.NONE && types.containsValue(AcknowledgeType.RENEW)) {
            process(fetched);
        } else {
            fetch();
        }
    }

    private void leave() {
        checker.onLeaving(memberId());
        exchange(ApiKeys.SHARE_ACKNOWLEDGE, acknowledgement(FINAL_EPOCH, new TreeMap<>()), _ -> start());
    }

    private ShareAcknowledgeRequestData acknowledgement(int sessionEpoch, SortedMap<Long, AcknowledgeType> types) {
        var acknowledged = new ShareAcknowledgeRequestData.AcknowledgePartition().setPartitionIndex(partition);
        var batches = acknowledged.acknowledgementBatches();
        types.forEach((offset, type) -> {
            if (!types.containsKey(offset - 1)) {
                batches.add(new ShareAcknowledgeRequestData.AcknowledgementBatch().setFirstOffset(offset));
            }
            batches.getLast().setLastOffset(offset).acknowledgeTypes().add(type.id);
        });
        var topic = new ShareAcknowledgeRequestData.AcknowledgeTopic().setTopicId(TOPIC_ID);
        topic.partitions().add(acknowledged);
        var request = new ShareAcknowledgeRequestData()
                .setGroupId(ShareWorkload.GROUP)
                .setMemberId(memberId())
                .setShareSessionEpoch(sessionEpoch);
        request.topics().add(topic);
        return request;
    }

    /** Continues in an event of its own. The response is null if the connection has ended. */
    private void exchange(ApiKeys key, ApiMessage request, Consumer<@Nullable ApiMessage> next) {
        client.send(broker, key, VERSION, request, response -> client.process().after(0, () -> next.accept(response)));
    }
}
