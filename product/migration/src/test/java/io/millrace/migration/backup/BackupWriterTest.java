package io.millrace.migration.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.migration.records.BatchCounts;
import io.millrace.migration.records.BatchSource;
import io.millrace.migration.records.PartitionRange;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BackupWriterTest {
    private static final TopicPartition PARTITION = new TopicPartition("state", 0);

    private record CompactedLog(List<Long> offsets) implements BatchSource {
        @Override
        public List<ByteBuffer> read(PartitionRange range) {
            return offsets.stream()
                    .filter(offset -> offset >= range.start() && offset < range.end())
                    .map(offset -> MemoryRecords.withRecords(offset, Compression.NONE, new SimpleRecord(new byte[1]))
                            .buffer())
                    .toList();
        }

        @Override
        public long startOffset(TopicPartition partition) {
            return 0;
        }

        @Override
        public long endOffset(TopicPartition partition) {
            return offsets.getLast() + 1;
        }
    }

    @Test
    void readsOnUntilNoRecordCanHaveBeenReplacedBehindTheRange(@TempDir Path directory) throws IOException {
        var log = new CompactedLog(List.of(0L, 2L, 3L, 4L));
        var counts = new BatchCounts();
        try (var writer = new BackupWriter(directory.resolve("backup"))) {
            assertThat(writer.save(log, new PartitionRange(PARTITION, 0, 3, true), counts))
                    .isFalse();
            assertThat(writer.save(log, new PartitionRange(PARTITION, 0, 4, true), counts))
                    .isTrue();
        }
        assertThat(counts.records()).isEqualTo(3);
    }

    @Test
    void quietCompactedLogIsSavedAtOnce(@TempDir Path directory) throws IOException {
        try (var writer = new BackupWriter(directory.resolve("backup"))) {
            assertThat(writer.save(
                            new CompactedLog(List.of(0L, 2L)),
                            new PartitionRange(PARTITION, 0, 3, true),
                            new BatchCounts()))
                    .isTrue();
        }
    }
}
