package io.millrace.protocol.operation;

import java.nio.ByteBuffer;
import java.util.Optional;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.Message;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/**
 * The encoded response of an operation: an error code (int16) and the body, under the tag of the {@link OperationCall}.
 *
 * @param body after an error its message, in UTF-8
 */
public record OperationReply(Errors error, ByteBuffer body) {
    public static OperationReply of(ByteBuffer body) {
        return new OperationReply(Errors.NONE, body);
    }

    public static OperationReply failed(Errors error, @Nullable String message) {
        return new OperationReply(error, ByteBuffer.wrap(Utils.utf8(message == null ? error.message() : message)));
    }

    public static Optional<OperationReply> in(Message response) {
        return OperationCall.field(response, OperationCall.TAG).map(OperationReply::decode);
    }

    public static OperationReply decode(ByteBuffer field) {
        return new OperationReply(Errors.forCode(field.getShort()), field.slice());
    }

    public ByteBuffer encode() {
        return ByteBuffer.allocate(Short.BYTES + body.remaining())
                .putShort(error.code())
                .put(body.slice())
                .flip();
    }

    public IncrementalAlterConfigsResponseData response() {
        return OperationCall.withField(new IncrementalAlterConfigsResponseData(), OperationCall.TAG, encode());
    }

    public @Nullable String errorMessage() {
        return error == Errors.NONE ? null : Utils.utf8(body);
    }

    public ByteBuffer bodyOrThrow() {
        if (error != Errors.NONE) {
            throw error.exception(errorMessage());
        }
        return body;
    }
}
