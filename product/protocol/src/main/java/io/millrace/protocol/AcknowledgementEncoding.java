package io.millrace.protocol;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.message.ProduceResponseData.TopicProduceResponse;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Writable;
import org.apache.kafka.common.utils.internals.ByteUtils;
import org.jspecify.annotations.Nullable;

/**
 * Encodes the most frequent response, that to a produce request without errors. Its layout is nearly fixed, so this takes a fraction of the time
 * of Kafka's generated code, and gives the same bytes.
 */
final class AcknowledgementEncoding implements ResponseFrame.Encoding {
    /** Index, error code, three longs, no record errors, no message, no tagged fields. */
    private static final int PARTITION_BYTES = Integer.BYTES + Short.BYTES + 3 * Long.BYTES + 3;

    /** Correlation id and throttle time, each with no tagged fields behind it. */
    private static final int FIXED_BYTES = 2 * (Integer.BYTES + 1);

    /** Larger responses are rare, and must not be built on the heap as a whole. */
    private static final int SIZE_MAX = 16 << 10;

    private static final byte NO_TAGGED_FIELDS = 0;
    private static final byte EMPTY_ARRAY = 1;
    private static final byte NULL_STRING = 0;

    private final int correlationId;
    private final boolean hasTopicIds;
    private final ProduceAcknowledgement response;
    private final int size;

    private AcknowledgementEncoding(int correlationId, boolean hasTopicIds, ProduceAcknowledgement response, int size) {
        this.correlationId = correlationId;
        this.hasTopicIds = hasTopicIds;
        this.response = response;
        this.size = size;
    }

    /** Returns null for any other response. */
    static @Nullable AcknowledgementEncoding of(RequestHeader request, ApiMessage body) {
        short version = request.responseVersion();
        if (!(body instanceof ProduceAcknowledgement response) || version < ProduceBatches.FIRST_FLEXIBLE_VERSION) {
            return null;
        }
        boolean hasTopicIds = version >= ProduceBatches.FIRST_VERSION_WITH_TOPIC_IDS;
        int size = FIXED_BYTES + lengthBytes(response.topics().size());
        for (TopicProduceResponse topic : response.topics()) {
            int partitions = topic.partitionResponses().size();
            size += (hasTopicIds ? 2 * Long.BYTES : nameBytes(topic.name()))
                    + lengthBytes(partitions)
                    + partitions * PARTITION_BYTES
                    + 1;
            if (size > SIZE_MAX) {
                return null;
            }
        }
        return new AcknowledgementEncoding(request.correlationId(), hasTopicIds, response, size);
    }

    private static int nameBytes(String name) {
        int bytes = name.getBytes(StandardCharsets.UTF_8).length;
        return lengthBytes(bytes) + bytes;
    }

    private static int lengthBytes(int length) {
        return ByteUtils.sizeOfUnsignedVarint(length + 1);
    }

    @Override
    public int size() {
        return size;
    }

    @Override
    public int sizeExcludingZeroCopy() {
        return size;
    }

    @Override
    public void writeFrame(Writable target) {
        ByteBuffer out = ByteBuffer.allocate(Integer.BYTES + size);
        out.putInt(size).putInt(correlationId).put(NO_TAGGED_FIELDS);
        putLength(out, response.topics().size());
        for (TopicProduceResponse topic : response.topics()) {
            put(out, topic);
        }
        out.putInt(response.throttleTimeMs()).put(NO_TAGGED_FIELDS);
        target.writeByteArray(out.array());
    }

    private void put(ByteBuffer out, TopicProduceResponse topic) {
        if (hasTopicIds) {
            out.putLong(topic.topicId().getMostSignificantBits())
                    .putLong(topic.topicId().getLeastSignificantBits());
        } else {
            byte[] name = topic.name().getBytes(StandardCharsets.UTF_8);
            putLength(out, name.length);
            out.put(name);
        }
        putLength(out, topic.partitionResponses().size());
        for (PartitionProduceResponse partition : topic.partitionResponses()) {
            out.putInt(partition.index())
                    .putShort(partition.errorCode())
                    .putLong(partition.baseOffset())
                    .putLong(partition.logAppendTimeMs())
                    .putLong(partition.logStartOffset())
                    .put(EMPTY_ARRAY)
                    .put(NULL_STRING)
                    .put(NO_TAGGED_FIELDS);
        }
        out.put(NO_TAGGED_FIELDS);
    }

    private static void putLength(ByteBuffer out, int length) {
        ByteUtils.writeUnsignedVarint(length + 1, out);
    }
}
