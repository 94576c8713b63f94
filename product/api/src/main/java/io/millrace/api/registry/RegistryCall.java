package io.millrace.api.registry;

import io.millrace.protocol.operation.OperationType;
import java.nio.ByteBuffer;
import org.apache.kafka.common.utils.Utils;

/**
 * A request of the schema registry's REST API as an operation.
 *
 * <pre>
 * request    FORWARDED_FOR NUL METHOD NUL TARGET NUL BODY, in UTF-8
 * response   HTTP status (int16), BODY in UTF-8
 * </pre>
 *
 * @param forwardedFor the principal that the receiver has to see, if a broker forwards the request to the leader; otherwise empty
 */
public record RegistryCall(String forwardedFor, String method, String target, String body) {
    public static final OperationType<RegistryCall, Reply> TYPE = new OperationType<>(
            "SchemaRegistry",
            new OperationType.Codec<>(RegistryCall::encode, RegistryCall::decode),
            new OperationType.Codec<>(Reply::encode, bytes -> new Reply(bytes.getShort(), Utils.utf8(bytes))));

    private static final int PARTS = 4;

    public record Reply(int status, String body) {
        private ByteBuffer encode() {
            byte[] text = Utils.utf8(body);
            return ByteBuffer.allocate(Short.BYTES + text.length)
                    .putShort((short) status)
                    .put(text)
                    .flip();
        }
    }

    private ByteBuffer encode() {
        return ByteBuffer.wrap(Utils.utf8(String.join("\0", forwardedFor, method, target, body)));
    }

    private static RegistryCall decode(ByteBuffer bytes) {
        String[] parts = Utils.utf8(bytes).split("\0", PARTS);
        if (parts.length < PARTS) {
            throw new IllegalArgumentException("It has " + parts.length + " of " + PARTS + " parts");
        }
        return new RegistryCall(parts[0], parts[1], parts[2], parts[3]);
    }
}
