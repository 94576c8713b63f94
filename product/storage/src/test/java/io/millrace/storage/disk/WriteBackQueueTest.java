package io.millrace.storage.disk;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WriteBackQueueTest {
    @ParameterizedTest
    @CsvSource({"0, false", "16384, false", "16388, true", "3000000000, true"})
    void countsOnlyPagesThatAreBeingWritten(long kilobytes, boolean isLong, @TempDir Path directory)
            throws IOException {
        Path meminfo = Files.writeString(directory.resolve("meminfo"), """
                MemTotal:       24000000 kB
                Dirty:           2000000 kB
                Writeback:      %8d kB
                WritebackTmp:      50000 kB
                """.formatted(kilobytes));

        assertThat(WriteBackQueue.isLong(meminfo)).isEqualTo(isLong);
    }

    @Test
    void countsAsShortIfLinuxDoesNotReportIt(@TempDir Path directory) throws IOException {
        Path meminfo = directory.resolve("meminfo");
        assertThat(WriteBackQueue.isLong(meminfo)).isFalse();

        Files.writeString(meminfo, "MemTotal:       24000000 kB\n");
        assertThat(WriteBackQueue.isLong(meminfo)).isFalse();
    }
}
