package io.millrace.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.storage.OpenFileLimits;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FileDescriptorsTest {
    @ParameterizedTest
    @ValueSource(longs = {256, 512, 1_024, 4_096, 65_536, 1L << 30})
    void staysBelowLimit(long limit) {
        for (int directories = 1; directories <= 4; directories++) {
            FileDescriptors divided = FileDescriptors.divide(limit, 110, directories);
            long logFiles = divided.logFiles().inUseMax() + divided.logFiles().keptMax() * 2L * directories;
            assertThat(110 + logFiles + divided.connections()).isLessThan(limit);
        }
    }

    @Test
    void givesLogsTheirMaximumIfThereAreEnough() {
        assertThat(FileDescriptors.divide(1 << 20, 110, 1).logFiles().keptMax()).isEqualTo(512);
        assertThat(FileDescriptors.divide(1 << 20, 110, 1).connections()).isGreaterThan(900_000);
    }

    @Test
    void leavesMinimumOfEachIfLimitIsTooLow() {
        assertThat(FileDescriptors.divide(64, 110, 1)).isEqualTo(new FileDescriptors(new OpenFileLimits(4, 8), 8));
    }
}
