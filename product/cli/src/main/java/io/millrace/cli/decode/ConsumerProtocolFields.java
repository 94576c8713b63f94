package io.millrace.cli.decode;

import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor.Subscription;
import org.apache.kafka.clients.consumer.internals.ConsumerProtocol;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.types.SchemaException;

/**
 * Decodes subscriptions and assignments of consumers in classic groups. They are in Kafka's consumer protocol, which only the consumers
 * themselves interpret. Other members of groups may use other formats, whose bytes stay as they are.
 */
final class ConsumerProtocolFields {
    private ConsumerProtocolFields() {}

    static Object subscription(byte[] bytes) {
        return decode(bytes, buffer -> fields(ConsumerProtocol.deserializeSubscription(buffer)));
    }

    static Object assignment(byte[] bytes) {
        return decode(
                bytes,
                buffer -> Map.of(
                        "partitions",
                        names(ConsumerProtocol.deserializeAssignment(buffer).partitions())));
    }

    private static Map<String, Object> fields(Subscription subscription) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("topics", subscription.topics());
        fields.put("ownedPartitions", names(subscription.ownedPartitions()));
        subscription.generationId().ifPresent(generation -> fields.put("generation", generation));
        subscription.rackId().ifPresent(rack -> fields.put("rackId", rack));
        return fields;
    }

    private static List<String> names(List<TopicPartition> partitions) {
        return partitions.stream().map(TopicPartition::toString).toList();
    }

    private static Object decode(byte[] bytes, Function<ByteBuffer, Object> decoder) {
        if (bytes.length == 0) {
            return bytes; // a member without an assignment
        }
        try {
            return decoder.apply(ByteBuffer.wrap(bytes));
        } catch (SchemaException e) {
            return bytes;
        }
    }
}
