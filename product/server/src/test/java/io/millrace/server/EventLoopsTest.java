package io.millrace.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.server.settings.NetworkSettings;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EventLoopsTest {
    @ParameterizedTest
    @CsvSource({"3,2,2", "3,6,6", "3,32,8", "1,32,8", "24,32,24", "64,32,32"})
    void networkThreadsOnlyRaiseTheEventLoopsUpToTheCores(String networkThreads, int cores, int eventLoops) {
        BrokerConfig config = BrokerConfig.of(Map.of("num.network.threads", networkThreads), Map.of(), Map.of());

        assertThat(NetworkSettings.eventLoops(config.values(), cores)).isEqualTo(eventLoops);
    }
}
