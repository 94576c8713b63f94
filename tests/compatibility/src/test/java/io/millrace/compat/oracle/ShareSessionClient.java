package io.millrace.compat.oracle;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.compat.JavaClients;
import java.io.IOException;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData.AcknowledgePartition;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData.AcknowledgeTopic;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData.AcknowledgementBatch;
import org.apache.kafka.common.message.ShareAcknowledgeResponseData;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/** The share session of one member for one partition. Its requests are not recorded. */
final class ShareSessionClient {
    private final Exchange exchange;
    private final String id;
    private final Uuid topic;
    private final int partition;
    private int epoch;

    ShareSessionClient(Exchange exchange, int number, Uuid topic, int partition) {
        this.exchange = exchange;
        this.id = new Uuid(1, number).toString();
        this.topic = topic;
        this.partition = partition;
    }

    /** Waits for records, and returns their delivery counts by offset. */
    SortedMap<Long, Integer> fetch(int recordsMax, boolean isExact) throws IOException {
        SortedMap<Long, Integer> counts = new TreeMap<>();
        long deadline = System.nanoTime() + JavaClients.LIMIT.toNanos();
        while (counts.isEmpty() && System.nanoTime() < deadline) {
            var request = ShareGroupScenarios.fetch(exchange, epoch++, topic, partition)
                    .setMemberId(id)
                    .setMaxRecords(recordsMax)
                    .setBatchSize(recordsMax)
                    .setShareAcquireMode((byte) (isExact ? 1 : 0));
            var response = (ShareFetchResponseData) exchange.sendUnrecorded(ApiKeys.SHARE_FETCH, request);
            assertThat(Errors.forCode(response.errorCode())).isEqualTo(Errors.NONE);
            response.responses().stream()
                    .flatMap(found -> found.partitions().stream())
                    .flatMap(found -> found.acquiredRecords().stream())
                    .forEach(range -> {
                        for (long offset = range.firstOffset(); offset <= range.lastOffset(); offset++) {
                            counts.put(offset, (int) range.deliveryCount());
                        }
                    });
        }
        assertThat(counts).as("records after %s", exchange.transcript()).isNotEmpty();
        return counts;
    }

    /** Sends one batch for consecutive offsets, with a single type if they all have the same, as Kafka's client does. */
    Errors acknowledge(SortedMap<Long, AcknowledgeType> types) throws IOException {
        var asked = new AcknowledgePartition().setPartitionIndex(partition);
        List<AcknowledgementBatch> batches = asked.acknowledgementBatches();
        types.forEach((offset, type) -> {
            if (!types.containsKey(offset - 1)) {
                batches.add(new AcknowledgementBatch().setFirstOffset(offset));
            }
            batches.getLast().setLastOffset(offset).acknowledgeTypes().add(type.id);
        });
        for (AcknowledgementBatch batch : batches) {
            List<Byte> distinct = batch.acknowledgeTypes().stream().distinct().toList();
            if (distinct.size() == 1) {
                batch.setAcknowledgeTypes(distinct);
            }
        }
        var askedTopic = new AcknowledgeTopic().setTopicId(topic);
        askedTopic.partitions().add(asked);
        var request = new ShareAcknowledgeRequestData()
                .setGroupId(exchange.name("g"))
                .setMemberId(id)
                .setShareSessionEpoch(epoch++);
        request.topics().add(askedTopic);
        var response = (ShareAcknowledgeResponseData) exchange.sendUnrecorded(ApiKeys.SHARE_ACKNOWLEDGE, request);
        assertThat(Errors.forCode(response.errorCode())).isEqualTo(Errors.NONE);
        return Errors.forCode(
                response.responses().iterator().next().partitions().getFirst().errorCode());
    }
}
