package io.millrace.protocol.operation;

import java.nio.ByteBuffer;
import java.util.Optional;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.protocol.Message;
import org.apache.kafka.common.protocol.types.RawTaggedField;
import org.apache.kafka.common.utils.Utils;

/**
 * The encoded request of an operation. It travels as a tagged field (KIP-482) of an IncrementalAlterConfigs request without resources.
 * A broker that does not know the field or the name changes nothing, and its response has no {@link OperationReply}.
 *
 * <pre>
 *   0    1  local: 0 or 1
 *   1    1  length n of the name
 *   2    n  name, in ASCII
 *   2+n     body
 * </pre>
 *
 * @param local whether the receiver must not pass the call to other brokers
 */
public record OperationCall(String name, boolean local, ByteBuffer body) {
    /** In a range that Kafka does not use. */
    static final int TAG = 10_013;

    private static final int NAME_OFFSET = 2;

    public IncrementalAlterConfigsRequestData request() {
        return withField(
                new IncrementalAlterConfigsRequestData(),
                TAG,
                ByteBuffer.allocate(NAME_OFFSET + name.length() + body.remaining())
                        .put((byte) (local ? 1 : 0))
                        .put((byte) name.length())
                        .put(Utils.utf8(name))
                        .put(body.slice())
                        .flip());
    }

    /** Returns empty if the request has no well-formed call. */
    public static Optional<OperationCall> in(Message request) {
        return field(request, TAG)
                .filter(field -> request instanceof IncrementalAlterConfigsRequestData alter
                        && !alter.validateOnly()
                        && field.remaining() > NAME_OFFSET
                        && field.get(1) > 0
                        && field.get(1) <= field.remaining() - NAME_OFFSET)
                .map(field -> new OperationCall(
                        Utils.utf8(field, NAME_OFFSET, field.get(1)),
                        field.get(0) != 0,
                        field.position(NAME_OFFSET + field.get(1)).slice()));
    }

    public static Optional<ByteBuffer> field(Message message, int tag) {
        return message.unknownTaggedFields().stream()
                .filter(field -> field.tag() == tag)
                .findFirst()
                .map(field -> ByteBuffer.wrap(field.data()));
    }

    public static <M extends Message> M withField(M message, int tag, ByteBuffer contents) {
        message.unknownTaggedFields().add(new RawTaggedField(tag, Utils.toArray(contents)));
        return message;
    }
}
