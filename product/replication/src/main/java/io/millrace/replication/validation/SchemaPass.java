package io.millrace.replication.validation;

import io.millrace.protocol.records.BatchMemory;
import io.millrace.protocol.records.RecordMemory;
import io.millrace.protocol.records.RecordMemory.Lease;
import io.millrace.protocol.records.RecordStream;
import io.millrace.replication.validation.SchemaCheck.Verdict;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.protocol.Errors;

/** One pass of a {@link SchemaCheck} over a batch of any compression. Loads one record at a time. Used by one thread at a time. */
public final class SchemaPass {
    /** Bounds the time that a batch can take from others. The Java producer splits a batch that is too large. */
    private static final long SECONDS_MAX = 10;

    private static final int FIRST_RECORD_BYTES_MAX = 64 << 10;
    private static final int BUFFER_BYTES_MIN = 1 << 10;

    /** Estimates the objects into which a check decodes a payload, for each of its bytes. */
    private static final int PAYLOAD_HEAP_FACTOR = 16;

    private final ByteBuffer batch;
    private final SchemaCheck check;
    private final boolean decodesPayloads;
    private int inspected;

    /** @param batch has passed {@link RecordBatchValidation#check} */
    public SchemaPass(ByteBuffer batch, SchemaCheck check, boolean decodesPayloads) {
        this.batch = batch;
        this.check = check;
        this.decodesPayloads = decodesPayloads;
    }

    /** Checks all records. Waits for memory, and must not run on an event loop. */
    public Verdict complete() {
        try {
            readRemaining();
            return check.finish();
        } catch (RecordTooLargeException tooLarge) {
            return refused(Errors.MESSAGE_TOO_LARGE, String.valueOf(tooLarge.getMessage()));
        } catch (InvalidRecordException malformed) {
            return refused(Errors.INVALID_RECORD, String.valueOf(malformed.getMessage()));
        } catch (IOException | CorruptRecordException broken) {
            return new Verdict.Refused(RejectedBatch.undecompressable(broken.getMessage()), 0);
        }
    }

    /** Starts again with more memory if a record needs that, because nobody may wait for memory while holding some. */
    private void readRemaining() throws IOException {
        long nanosLeft = TimeUnit.SECONDS.toNanos(SECONDS_MAX);
        long recordBytesMax = FIRST_RECORD_BYTES_MAX;
        while (recordBytesMax > 0) {
            long heapBytes = recordBytesMax * (decodesPayloads ? PAYLOAD_HEAP_FACTOR : 1);
            try (Lease _ =
                    RecordMemory.SHARED.reserve(BatchMemory.toStream(batch).plusHeap(heapBytes))) {
                long deadlineNanos = System.nanoTime() + nanosLeft;
                long needed = read(recordBytesMax, deadlineNanos);
                recordBytesMax = needed + needed / 4;
                nanosLeft = deadlineNanos - System.nanoTime();
            }
        }
    }

    private static void requireWithinLimits(RecordStream records, long deadlineNanos) {
        if (records.endPosition() > RecordStream.DECOMPRESSED_BYTES_MAX) {
            throw new RecordTooLargeException("The record batch has more than " + RecordStream.DECOMPRESSED_BYTES_MAX
                    + " bytes when decompressed.");
        }
        if (System.nanoTime() - deadlineNanos > 0) {
            throw new RecordTooLargeException("The schema validation of the record batch takes more than " + SECONDS_MAX
                    + " s. Send smaller batches.");
        }
    }

    /** Returns 0 at the end of the batch, or the size of the record before which it has stopped. */
    private int read(long recordBytesMax, long deadlineNanos) throws IOException {
        ByteBuffer loaded = ByteBuffer.allocate(BUFFER_BYTES_MIN);
        RecordCursor cursor = new RecordCursor(loaded, 0, 0, check);
        try (RecordStream records = RecordStream.of(batch)) {
            for (int index = 0; records.next(); index++) {
                int size = records.sizeInBytes();
                requireWithinLimits(records, deadlineNanos);
                if (size > recordBytesMax) {
                    return size;
                }
                if (index < inspected) {
                    continue;
                }
                if (size > loaded.capacity()) {
                    loaded = ByteBuffer.allocate((int) Math.min(recordBytesMax, 2L * size));
                    cursor = new RecordCursor(loaded, 0, 0, check);
                }
                records.loadFields(loaded.clear());
                cursor.readFields(index, 0, loaded.position());
                inspected++;
            }
        }
        return 0;
    }

    private static Verdict refused(Errors error, String message) {
        return new Verdict.Refused(RejectedBatch.of(error, message), 0);
    }
}
