package io.millrace.storage.compact;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.protocol.RecordBatchFormat;
import io.millrace.storage.LogDamage;
import io.millrace.storage.PartitionLog;
import io.millrace.storage.SimStore;
import io.millrace.storage.segment.SegmentName;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DamagedCompactionTest {
    @ParameterizedTest
    @ValueSource(ints = {RecordBatchFormat.BASE_OFFSET + 3, RecordBatchFormat.MAGIC, RecordBatchFormat.RECORDS + 10})
    void leavesADamagedLogAsItIsUntilItIsIntactAndCompactsTheOthers(int at) throws IOException {
        CompactionStore store = new CompactionStore();
        List<PartitionLog> logs = List.of(store.log(0), store.log(1));
        for (PartitionLog log : logs) {
            store.put(log, "key", "old");
            store.put(log, "key", "new");
            store.settle(log);
        }
        PartitionLog damaged = logs.getFirst();
        long size = damaged.sizeInBytes();
        Path file = SimStore.file(damaged, 0, SegmentName.LOG);
        store.disk.flipBit(file, at, 0);

        store.clean();
        store.clean();

        assertThat(damaged.damage()).extracting(LogDamage::lastOffset).containsExactly(0L);
        assertThat(damaged.sizeInBytes()).isEqualTo(size);
        assertThat(store.lines(logs.getLast())).containsExactly("key=new");

        store.disk.flipBit(file, at, 0);
        store.store.checks().verify(1, Optional.empty(), Long.MAX_VALUE);
        store.clean();
        assertThat(store.lines(damaged)).containsExactly("key=new");
    }
}
