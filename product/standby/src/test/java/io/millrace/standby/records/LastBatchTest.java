package io.millrace.standby.records;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.protocol.RecordBatchFormat;
import java.nio.ByteBuffer;
import java.util.stream.Stream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.Test;

class LastBatchTest {
    private static final ByteBuffer OWN = batch(5, 1_000, "a", "b");

    private static ByteBuffer batch(long offset, long timeMs, String... values) {
        return MemoryRecords.withRecords(
                        offset,
                        Compression.NONE,
                        Stream.of(values)
                                .map(value -> new SimpleRecord(timeMs, Utils.utf8(value)))
                                .toArray(SimpleRecord[]::new))
                .buffer();
    }

    @Test
    void acceptsOnlyTheSameBatch() {
        assertThat(LastBatch.matches(OWN, batch(5, 1_000, "a", "b"), false)).isTrue();
        assertThat(LastBatch.matches(OWN, batch(5, 1_000, "a", "c"), false)).isFalse();
        assertThat(LastBatch.matches(OWN, batch(6, 1_000, "b", "c"), false)).isFalse();
        assertThat(LastBatch.matches(OWN, batch(7, 1_000, "c"), false)).isFalse();
    }

    @Test
    void acceptsWhatCompactionDoesButNoOtherBatch() {
        ByteBuffer thinned = batch(5, 900, "a", "b").putInt(RecordBatchFormat.HEADER_SIZE - Integer.BYTES, 1);

        assertThat(LastBatch.matches(OWN, thinned, true)).isTrue();
        assertThat(LastBatch.matches(OWN, batch(7, 2_000, "c"), true)).isTrue();
        assertThat(LastBatch.matches(OWN, batch(5, 2_000, "x", "y"), true)).isFalse();
        assertThat(LastBatch.matches(OWN, batch(6, 1_000, "y"), true)).isFalse();
    }
}
