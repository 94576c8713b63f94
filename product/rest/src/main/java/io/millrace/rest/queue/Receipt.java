package io.millrace.rest.queue;

import io.millrace.api.queues.SettleRecordsCall.Settlement;
import io.millrace.rest.poll.TokenText;
import java.util.Optional;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.ByteBufferAccessor;

/**
 * Names one delivery of a record.
 *
 * @param delivery random for each fetch. The leader keeps it with the lock
 */
record Receipt(Uuid topicId, int partition, long offset, Uuid delivery) {
    private static final byte KIND = (byte) 0xAC;
    private static final int BYTES_MAX = 48;

    static Optional<Receipt> parse(String text) {
        return TokenText.decode(KIND, text, bytes -> {
            var in = new ByteBufferAccessor(bytes);
            return new Receipt(in.readUuid(), in.readVarint(), in.readVarlong(), in.readUuid());
        });
    }

    String text() {
        var out = new ByteBufferAccessor(TokenText.start(KIND, BYTES_MAX));
        out.writeUuid(topicId);
        out.writeVarint(partition);
        out.writeVarlong(offset);
        out.writeUuid(delivery);
        return TokenText.encode(out.buffer());
    }

    Settlement settlement(byte type) {
        return new Settlement(topicId.toString(), partition, offset, delivery.toString(), type);
    }
}
