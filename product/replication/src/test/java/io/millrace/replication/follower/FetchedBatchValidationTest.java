package io.millrace.replication.follower;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.protocol.RecordBatchFormat;
import io.millrace.replication.validation.TestBatches;
import java.nio.ByteBuffer;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.junit.jupiter.api.Test;

class FetchedBatchValidationTest {
    private final ByteBuffer first = batch(10, 2);
    private final ByteBuffer second = batch(12, 3);

    @Test
    void returnsCompleteBatchesFromFetchOffset() {
        ByteBuffer both = response(0);

        assertThat(FetchedBatchValidation.newBatches(both, 10)).isEqualTo(both);
        assertThat(FetchedBatchValidation.newBatches(both, 12)).isEqualTo(second);
        assertThat(FetchedBatchValidation.newBatches(both, 15).hasRemaining()).isFalse();
        assertThat(FetchedBatchValidation.newBatches(response(1), 10))
                .as("the second batch is incomplete")
                .isEqualTo(first);
    }

    @Test
    void rejectsWrongChecksum() {
        ByteBuffer both = response(0);
        int last = both.limit() - 1;
        both.put(last, (byte) (both.get(last) + 1));

        assertThatThrownBy(() -> FetchedBatchValidation.newBatches(both, 10))
                .isInstanceOf(CorruptRecordException.class)
                .hasMessageContaining("offset 12");
    }

    private ByteBuffer response(int missingBytes) {
        ByteBuffer both = ByteBuffer.allocate(first.remaining() + second.remaining());
        both.put(first.duplicate()).put(second.duplicate()).flip();
        return both.limit(both.limit() - missingBytes);
    }

    private static ByteBuffer batch(long baseOffset, int records) {
        ByteBuffer batch = TestBatches.batch(records, 1);
        RecordBatchFormat.assign(batch, 0, baseOffset, 3);
        return batch;
    }
}
