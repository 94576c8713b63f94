package io.millrace.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.HexFormat;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DecompressionLimitsTest {
    private static final String HEADER = "82534e41505059000000000100000001";
    private static final String BLOCK = "010061";

    private static boolean isValid(String hex) {
        return DecompressionLimits.hasValidSnappySizes(
                ByteBuffer.wrap(HexFormat.of().parseHex("ff" + hex)), 1);
    }

    @ParameterizedTest
    @ValueSource(strings = {BLOCK, HEADER, HEADER + "00000003" + BLOCK + HEADER + "00000003" + BLOCK})
    void acceptsBlocksAndStreams(String hex) {
        assertThat(isValid(hex)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "ffffffff070061",
                HEADER + "1f000000" + BLOCK,
                HEADER + "fffffffc",
                HEADER + HEADER + HEADER + "00000003" + BLOCK,
                HEADER + "00000003" + BLOCK + "00000005ffffffff07"
            })
    void rejectsFalseSizes(String hex) {
        assertThat(isValid(hex)).isFalse();
    }

    @Test
    void acceptsDataThatCompressesBest() {
        ByteBuffer batch = MemoryRecords.withRecords(Compression.snappy().build(), new SimpleRecord(new byte[1 << 20]))
                .buffer();

        assertThat(DecompressionLimits.hasValidSnappySizes(batch, RecordBatchFormat.RECORDS))
                .isTrue();
    }
}
