package io.millrace.benchmarks.compare;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FullPageCacheTest {
    private static final long MB = 1 << 20;

    @Test
    void namesTheValidModes() {
        assertThat(FullPageCache.Mode.parse("emulated")).isEqualTo(FullPageCache.Mode.EMULATED);
        assertThatThrownBy(() -> FullPageCache.Mode.parse("true")).hasMessageContaining("yes, no or emulated");
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void emulationGivesEvictedMemoryBackToLinux() throws IOException {
        try (var memory = new EvictedMemory(400 * MB)) {
            memory.takeAll();
            long full = ownBytes();

            memory.shrinkTo(200 * MB);

            assertThat(full - ownBytes()).isCloseTo(200 * MB, within(100 * MB));
            assertThatThrownBy(() -> memory.shrinkTo(-1)).hasMessageContaining("more than the 400 MB");
        }
    }

    @ParameterizedTest
    @CsvSource({"100, 350, 0, 350", "100, 350, 80, 270", "300, 350, 80, 300", "-10, 50, 80, 0", "100, -1, 80, -1"})
    void emulationFreesAtMostItsLeadBeyondTheGrowthOfThePageCache(long unneeded, long uncached, long lead, long kept) {
        assertThat(EvictedMemory.keptBytes(unneeded, uncached, lead)).isEqualTo(kept);
    }

    private static long ownBytes() throws IOException {
        return ServerProcesses.procBytes("self/status", "RssAnon") + ServerProcesses.procBytes("self/status", "VmSwap");
    }
}
