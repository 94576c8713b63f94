package io.millrace.migration.records;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.protocol.RecordBatchFormat;
import java.nio.ByteBuffer;
import java.util.List;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;

class ImportRequestsTest {
    @Test
    void copiesBatchWithMoreRecordsThanItsHeaderSaysUnchangedBehindAGap() {
        SimpleRecord entry = new SimpleRecord(1, new byte[1], new byte[1]);
        ByteBuffer batch = MemoryRecords.withRecords(5, Compression.gzip().build(), entry, entry)
                .buffer()
                .putInt(RecordBatchFormat.RECORD_COUNT, 1);
        batch.putInt(RecordBatchFormat.CRC, RecordBatchFormat.computeCrc(batch, 0));
        var requests = new ImportRequests(0);

        requests.addCompacted(batch);

        assertThat(requests.batchesByRequest()).containsExactly(List.of(RawBatches.empty(0, 5), batch));
    }

    @Test
    void refusesABatchThatBeginsBeforeTheEndOfTheLog() {
        SimpleRecord entry = new SimpleRecord(1, new byte[1], new byte[1]);
        ByteBuffer batch =
                MemoryRecords.withRecords(5, Compression.NONE, entry, entry).buffer();

        assertThatThrownBy(() -> new ImportRequests(6).add(batch)).hasMessageContaining("begins at offset 5");
    }

    @Test
    void emptyBatchCoversTheGapsOnBothSidesAndKeepsItsLastSequence() {
        ByteBuffer retained = RawBatches.empty(3, 4)
                .putLong(RecordBatchFormat.PRODUCER_ID, 7)
                .putInt(RecordBatchFormat.BASE_SEQUENCE, 20);
        ByteBuffer marker = RawBatches.abortMarker(9, 7, (short) 0);
        var requests = new ImportRequests(1);

        requests.add(retained);
        requests.add(marker);

        List<ByteBuffer> batches = requests.batchesByRequest().getFirst();
        assertThat(batches).hasSize(2).endsWith(marker);
        var empty = MemoryRecords.readableRecords(batches.getFirst())
                .batches()
                .iterator()
                .next();
        assertThat(empty.isValid()).isTrue();
        assertThat(List.of(empty.baseOffset(), empty.nextOffset(), empty.producerId()))
                .containsExactly(1L, 9L, 7L);
        assertThat(empty.lastSequence()).isEqualTo(20);
    }
}
