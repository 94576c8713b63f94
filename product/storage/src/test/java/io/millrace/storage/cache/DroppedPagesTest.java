package io.millrace.storage.cache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.millrace.storage.Batches;
import io.millrace.storage.LogSlice;
import io.millrace.storage.PartitionLog;
import io.millrace.storage.TestStore;
import io.millrace.storage.partition.RelocatableLog;
import io.millrace.storage.partition.SegmentedLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DroppedPagesTest {
    private static final int RECORD_BYTES = 500_000;

    private final List<String> written = new ArrayList<>();

    /** Pages are dropped only when the C library is linked, which happens in the background. So the test writes until it sees an effect. */
    @Test
    void readsDroppedRecordsFromTheDisk(@TempDir Path directory) throws IOException {
        assumeTrue(List.of("ext4", "xfs").contains(Files.getFileStore(directory).type()), "Linux with a disk");
        try (var store = new TestStore(directory)) {
            PartitionLog log = store.log();
            SegmentedLog files = ((RelocatableLog) log).current();
            assertThat(files.directory()
                            .cache()
                            .take(CacheAllowance.BYTES, files.volume().steadyMs()))
                    .isTrue();

            await().atMost(Duration.ofMinutes(1)).until(() -> {
                append(log, 20);
                return written.size() >= 60 && !isCached(log, written.size() - 50);
            });

            assertThat(written.size()).isLessThan(2_000);
            assertThat(TestStore.values(log, 0).equals(written)).isTrue();
        }
    }

    private void append(PartitionLog log, int records) {
        for (int i = 0; i < records; i++) {
            written.add(written.size() + "v".repeat(RECORD_BYTES));
            TestStore.append(log, Batches.batch(1_000, written.getLast()));
        }
    }

    private static boolean isCached(PartitionLog log, long offset) {
        LogSlice slice = log.read(offset, 1, log.end(), true);
        try {
            return slice.cachedBytes(slice.sizeInBytes()) == slice.sizeInBytes();
        } finally {
            slice.release();
        }
    }
}
