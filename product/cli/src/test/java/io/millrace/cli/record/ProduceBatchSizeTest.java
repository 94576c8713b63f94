package io.millrace.cli.record;

import static io.millrace.cli.record.ProduceBatchSize.LARGE_FILE_BYTES;
import static io.millrace.cli.record.ProduceBatchSize.USUAL_BYTES;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProduceBatchSizeTest {
    @ParameterizedTest
    @CsvSource({
        "all, none, false, 1048588, 262144",
        "all, none, false, 100000, 100000",
        "all, none, false, , 65536",
        "all, none, true, 1048588, 65536",
        "all, gzip, true, 1500, 1500",
        "1, zstd, false, 1048588, 65536",
        "0, none, true, 20000, 20000"
    })
    void sendsALargeFileInLargeBatchesOnlyIfTheyAreKnownToFit(
            String acks, String compression, boolean hasKeys, @Nullable Integer limit, int expected) {
        assertThat(ProduceBatchSize.choose(
                        Map.of("acks", acks, "compression.type", compression),
                        LARGE_FILE_BYTES + 1,
                        hasKeys,
                        () -> limit == null ? OptionalInt.empty() : OptionalInt.of(limit)))
                .isEqualTo(expected);
    }

    @Test
    void opensNoFurtherConnectionForASmallInput() {
        assertThat(ProduceBatchSize.choose(Map.of("acks", "all", "compression.type", "none"), 0, false, () -> {
                    throw new AssertionError("asked for the limit");
                }))
                .isEqualTo(USUAL_BYTES);
    }
}
