package io.millrace.protocol.released;

import io.millrace.protocol.operation.OperationCall;
import io.millrace.protocol.operation.OperationReply;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData;
import org.apache.kafka.common.protocol.ApiMessage;

/** Operations with a tagged field of their own in IncrementalAlterConfigs. The field has the body of the call or reply. */
public enum ReleasedFields implements ReleasedEncoding {
    POINT_STEP(10_010, "RestorePointStep"),
    /** The first byte of the call's body travels as {@code validateOnly}. */
    RESTORE(10_011, "Restore"),
    /** The response has no error code. */
    REGISTRY(10_012, "SchemaRegistry");

    private final int tag;
    private final String operation;

    ReleasedFields(int tag, String operation) {
        this.tag = tag;
        this.operation = operation;
    }

    @Override
    public Optional<OperationCall> call(ApiMessage request) {
        if (!(request instanceof IncrementalAlterConfigsRequestData alter)) {
            return Optional.empty();
        }
        return OperationCall.field(request, tag)
                .map(field -> this == RESTORE
                        ? ByteBuffer.allocate(1 + field.remaining())
                                .put((byte) (alter.validateOnly() ? 1 : 0))
                                .put(field)
                                .flip()
                        : field)
                .map(body -> new OperationCall(operation, true, body));
    }

    @Override
    public ApiMessage response(ApiMessage request, OperationReply reply) {
        return OperationCall.withField(
                new IncrementalAlterConfigsResponseData(),
                tag,
                this == REGISTRY ? reply.bodyOrThrow() : reply.encode());
    }

    @Override
    public Optional<ApiMessage> request(OperationCall call) {
        if (!call.name().equals(operation)) {
            return Optional.empty();
        }
        ByteBuffer body = call.body().slice();
        var request = new IncrementalAlterConfigsRequestData().setValidateOnly(this == RESTORE && body.get() != 0);
        return Optional.of(OperationCall.withField(request, tag, body));
    }

    @Override
    public Optional<OperationReply> reply(ApiMessage response) {
        return OperationCall.field(response, tag).map(this == REGISTRY ? OperationReply::of : OperationReply::decode);
    }
}
