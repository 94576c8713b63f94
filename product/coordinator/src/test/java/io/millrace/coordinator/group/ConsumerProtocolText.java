package io.millrace.coordinator.group;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor.Assignment;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor.Subscription;
import org.apache.kafka.clients.consumer.internals.ConsumerProtocol;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.ConsumerProtocolAssignment;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.jspecify.annotations.Nullable;

/**
 * Converts the subscriptions and assignments of consumers to words of a {@link Transcript} and back. {@code @t/t-0} is
 * a subscription to topic t of a member that owns t-0, {@code @/t-0} is an assignment. Other words are plain text.
 */
final class ConsumerProtocolText {
    private ConsumerProtocolText() {}

    static byte[] toBytes(String word) {
        if (!word.startsWith("@")) {
            return word.getBytes(StandardCharsets.UTF_8);
        }
        String[] parts = word.substring(1).split("/", -1);
        List<TopicPartition> partitions = Arrays.stream(parts)
                .skip(1)
                .map(ConsumerProtocolText::partition)
                .toList();
        ByteBuffer bytes = parts[0].isEmpty()
                ? ConsumerProtocol.serializeAssignment(new Assignment(partitions))
                : ConsumerProtocol.serializeSubscription(
                        new Subscription(List.of(parts[0]), null, partitions, -1, Optional.empty()));
        byte[] array = new byte[bytes.remaining()];
        bytes.get(array);
        return array;
    }

    private static TopicPartition partition(String name) {
        int dash = name.lastIndexOf('-');
        return new TopicPartition(name.substring(0, dash), Integer.parseInt(name.substring(dash + 1)));
    }

    static String toText(byte[] bytes) {
        if (bytes.length < 2 || bytes[0] != 0) {
            return new String(bytes, StandardCharsets.UTF_8);
        }
        List<TopicPartition> assigned = readAssignment(bytes);
        if (assigned != null) {
            return "@" + names(assigned);
        }
        Subscription subscription = ConsumerProtocol.deserializeSubscription(ByteBuffer.wrap(bytes));
        return "@" + String.join(",", subscription.topics()) + names(subscription.ownedPartitions());
    }

    /** Null if the bytes are a subscription. Unlike that, an assignment uses exactly all of the bytes. */
    private static @Nullable List<TopicPartition> readAssignment(byte[] bytes) {
        try {
            ByteBuffer buffer = ByteBuffer.wrap(bytes);
            short version = buffer.getShort();
            var message = new ConsumerProtocolAssignment(new ByteBufferAccessor(buffer), version);
            List<TopicPartition> partitions = new ArrayList<>();
            message.assignedPartitions()
                    .forEach(topic -> topic.partitions()
                            .forEach(index -> partitions.add(new TopicPartition(topic.topic(), index))));
            return buffer.hasRemaining() ? null : partitions;
        } catch (RuntimeException invalid) {
            return null;
        }
    }

    private static String names(List<TopicPartition> partitions) {
        return partitions.stream()
                .map(partition -> "/" + partition.topic() + "-" + partition.partition())
                .sorted()
                .collect(Collectors.joining());
    }
}
