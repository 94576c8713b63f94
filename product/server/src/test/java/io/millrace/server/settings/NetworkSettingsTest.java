package io.millrace.server.settings;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NetworkSettingsTest {
    @ParameterizedTest
    @CsvSource({"3,2,2", "3,6,6", "3,32,8", "1,32,8", "24,32,24", "64,32,32"})
    void networkThreadsOnlyRaiseTheEventLoopsUpToTheCores(int networkThreads, int cores, int eventLoops) {
        assertThat(NetworkSettings.eventLoops(networkThreads, cores)).isEqualTo(eventLoops);
    }
}
