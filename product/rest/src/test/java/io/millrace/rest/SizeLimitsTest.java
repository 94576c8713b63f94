package io.millrace.rest;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Random;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.DefaultRecord;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class SizeLimitsTest {
    private static final long SEED = 1;

    @ParameterizedTest
    @EnumSource(CompressionType.class)
    void leavesRoomForTheGrowthOfRandomBytes(CompressionType codec) {
        for (int limit : new int[] {300, 20_000, 1 << 20}) {
            int room = new SizeLimits(limit, 1 << 30, codec != CompressionType.NONE).roomBytes();
            byte[] value = new byte[room - DefaultRecord.sizeInBytes(0, 0, -1, room, Record.EMPTY_HEADERS) + room];
            new Random(SEED).nextBytes(value);

            var batch = MemoryRecords.withRecords(Compression.of(codec).build(), new SimpleRecord(value));

            assertThat(batch.sizeInBytes()).isBetween(limit * 2 / 3, limit);
        }
    }
}
