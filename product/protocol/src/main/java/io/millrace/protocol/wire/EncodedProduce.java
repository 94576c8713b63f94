package io.millrace.protocol.wire;

import io.millrace.protocol.LeaderClient;
import io.millrace.protocol.RecordBatchFormat;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Map;
import java.util.Random;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;

/**
 * A produce request with acks=all and one batch of random values. It is encoded once, and changed in place for each use. Used by one thread.
 *
 * <pre>
 * ... | partition (4) | size of the batch (4) | batch: ... end of the last value: stamp (8) | number of its headers (1)
 * </pre>
 */
public final class EncodedProduce {
    /** The last version that ends with the batch. Kafka has it since 2.4. */
    private static final short VERSION = 8;

    private static final int TIMEOUT_MS = 60_000;
    private static final int STAMP_FROM_END = Long.BYTES + 1;

    private final ByteBuffer frame;
    private final int batchAt;

    public EncodedProduce(String topic, MemoryRecords batch, String clientId) {
        ByteBuffer encoded = once(topic, 0, batch, clientId);
        frame = ByteBuffer.allocateDirect(encoded.remaining()).put(encoded).flip();
        batchAt = frame.limit() - batch.sizeInBytes();
    }

    /** Returns a request in the heap, for a single use. */
    public static ByteBuffer once(String topic, int partition, MemoryRecords batch, String clientId) {
        return WireConnection.request(
                LeaderClient.produceRequest(topic, Map.of(partition, batch), TIMEOUT_MS), VERSION, clientId);
    }

    /** Returns a batch of values that do not compress. */
    public static MemoryRecords randomBatch(int count, int valueBytes) {
        Random random = new Random(1);
        SimpleRecord[] records = new SimpleRecord[count];
        long nowMs = System.currentTimeMillis();
        Arrays.setAll(records, _ -> {
            byte[] value = new byte[valueBytes];
            random.nextBytes(value);
            return new SimpleRecord(nowMs, value);
        });
        return MemoryRecords.withRecords(Compression.NONE, records);
    }

    /** Returns the request for a partition. It is valid until the next call. */
    public ByteBuffer to(int partition) {
        return frame.putInt(batchAt - 2 * Integer.BYTES, partition);
    }

    /** Makes the batch differ from all others, and returns its new CRC. The values need at least eight bytes. */
    public int stamp(long stamp, long timestampMs) {
        frame.putLong(frame.limit() - STAMP_FROM_END, stamp)
                .putLong(batchAt + RecordBatchFormat.BASE_TIMESTAMP, timestampMs)
                .putLong(batchAt + RecordBatchFormat.MAX_TIMESTAMP, timestampMs);
        int crc = RecordBatchFormat.computeCrc(frame, batchAt);
        frame.putInt(batchAt + RecordBatchFormat.CRC, crc);
        return crc;
    }

    public static long stampOf(ByteBuffer batch) {
        return batch.getLong(batch.limit() - STAMP_FROM_END);
    }

    /** Reads the throttle time, which is the last field of a response. */
    public static int throttleMs(ByteBuffer response) {
        return response.getInt(response.limit() - Integer.BYTES);
    }

    /** Waits for the response to the oldest request, and returns its base offset. A refusal is the exception of its Kafka error code. */
    public static long awaitAcknowledgement(WireConnection connection) throws IOException {
        var result = LeaderClient.onlyResult(connection.receive(new ProduceResponseData(), VERSION));
        if (result.errorCode() != Errors.NONE.code()) {
            throw Errors.forCode(result.errorCode()).exception(result.errorMessage());
        }
        return result.baseOffset();
    }
}
