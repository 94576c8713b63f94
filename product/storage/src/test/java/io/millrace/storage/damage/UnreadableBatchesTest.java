package io.millrace.storage.damage;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.protocol.RecordBatchFormat;
import io.millrace.storage.CheckProgress;
import io.millrace.storage.PartitionLog;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;

class UnreadableBatchesTest {
    private final DamagedStore store = new DamagedStore();

    UnreadableBatchesTest() throws IOException {}

    /** Appends a batch of two records for each letter: {@code r} is readable, and {@code U} is not. */
    private PartitionLog fill(int partition, String batches) {
        PartitionLog log = store.sim().log(partition, DamagedStore.CONFIG);
        SimpleRecord entry = new SimpleRecord(1, new byte[200]);
        batches.chars().forEach(kind -> {
            ByteBuffer batch = MemoryRecords.withRecords(
                            kind == 'r' ? Compression.gzip().build() : Compression.NONE, entry, entry)
                    .buffer()
                    .putShort(RecordBatchFormat.ATTRIBUTES, CompressionType.GZIP.id);
            store.sim().append(log, batch.putInt(RecordBatchFormat.CRC, RecordBatchFormat.computeCrc(batch, 0)));
        });
        return log;
    }

    private static List<String> ranges(CheckProgress progress) {
        return progress.unreadable().stream()
                .map(range -> range.partition() + ":" + range.firstOffset() + "-" + range.lastOffset())
                .toList();
    }

    @Test
    void joinsNeighboursAcrossSegmentsAndMarksNoDamage() {
        PartitionLog log = fill(0, "rUUUUUUrU");
        fill(1, "Ur");

        CheckProgress progress = store.verify();

        assertThat(ranges(progress)).containsExactly("0:2-13", "0:16-17", "1:0-1");
        assertThat(progress.unreadable().getFirst().reason()).contains("Not in GZIP format");
        assertThat(progress.damagedRanges()).isZero();
        assertThat(store.checks().damage()).isEmpty();
        assertThat(DamagedStore.read(log, 2)).startsWith(2L);
    }

    @Test
    void onlyCountsRangesBeyondTheLimit() {
        fill(0, "UUr".repeat(UnreadableBatches.LISTED_MAX + 3));

        CheckProgress progress = store.verify();

        assertThat(progress.unreadableRanges()).isEqualTo(UnreadableBatches.LISTED_MAX + 3);
        assertThat(ranges(progress)).hasSize(UnreadableBatches.LISTED_MAX).endsWith("0:594-597");
    }
}
