package io.millrace.broker.console.groups;

import java.nio.ByteBuffer;
import java.util.List;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.ConsumerProtocolAssignment;
import org.apache.kafka.common.protocol.ByteBufferAccessor;

/** Reads the assignment of a member of a classic group: a version (int16) and a ConsumerProtocolAssignment. */
final class ClassicAssignment {
    private ClassicAssignment() {}

    /** Returns the partitions. Empty if the member is not a consumer, or has another format. */
    static List<TopicPartition> partitions(byte[] assignment) {
        if (assignment.length < Short.BYTES) {
            return List.of();
        }
        ByteBuffer buffer = ByteBuffer.wrap(assignment);
        short version = buffer.getShort();
        if (version < 0) {
            return List.of();
        }
        try {
            short known = (short) Math.min(version, ConsumerProtocolAssignment.HIGHEST_SUPPORTED_VERSION);
            return new ConsumerProtocolAssignment(new ByteBufferAccessor(buffer), known)
                    .assignedPartitions().stream()
                            .flatMap(topic -> topic.partitions().stream()
                                    .map(partition -> new TopicPartition(topic.topic(), partition)))
                            .toList();
        } catch (RuntimeException otherFormat) {
            return List.of(); // the group's clients define the format
        }
    }
}
