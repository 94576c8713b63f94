package io.millrace.remote.restore;

import io.millrace.metadata.MetadataCommand;
import io.millrace.metadata.MetadataCommand.RecordOrigin;
import io.millrace.metadata.codec.CommandCodec;
import io.millrace.metadata.remote.RestoreOrigin;
import io.millrace.protocol.operation.OperationType;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * A request of {@code millrace restore}: one byte for {@code validateOnly}, and the command in the format of the metadata log. The response
 * is the origin of the cluster, as a RecordOrigin in that format.
 *
 * @param command a RecordOrigin or InheritRemoteLogs; empty to read the origin
 */
public record RestoreCall(boolean validateOnly, Optional<MetadataCommand> command) {
    public static final OperationType<RestoreCall, Optional<RestoreOrigin>> TYPE = new OperationType<>(
            "Restore",
            new OperationType.Codec<>(
                    RestoreCall::encode, bytes -> new RestoreCall(bytes.get() != 0, read(bytes.slice()))),
            new OperationType.Codec<>(
                    origin -> ByteBuffer.wrap(write(origin.map(RecordOrigin::new))),
                    bytes -> read(bytes).map(command -> ((RecordOrigin) command).origin())));

    private ByteBuffer encode() {
        byte[] bytes = write(command);
        return ByteBuffer.allocate(1 + bytes.length)
                .put((byte) (validateOnly ? 1 : 0))
                .put(bytes)
                .flip();
    }

    private static byte[] write(Optional<MetadataCommand> command) {
        return command.map(CommandCodec::encode).orElse(new byte[0]);
    }

    private static Optional<MetadataCommand> read(ByteBuffer bytes) {
        return Optional.of(bytes).filter(ByteBuffer::hasRemaining).map(CommandCodec::decode);
    }
}
