package io.millrace.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.server.settings.NetworkSettings;
import io.millrace.server.settings.ReplicationSettings;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EventLoopsTest {
    @ParameterizedTest
    @CsvSource({"3,2,2", "3,6,6", "3,10,8", "3,32,24", "1,32,24", "28,32,28", "64,32,32"})
    void networkThreadsOnlyRaiseTheEventLoopsUpToTheCores(String networkThreads, int cores, int eventLoops) {
        BrokerConfig config = BrokerConfig.of(Map.of("num.network.threads", networkThreads), Map.of(), Map.of());

        assertThat(NetworkSettings.eventLoops(config.values(), cores)).isEqualTo(eventLoops);
    }

    @ParameterizedTest
    @CsvSource({"1,2,1", "1,15,1", "1,32,4", "6,32,6"})
    void hasAtLeastOneFetcherForEightCores(String configured, int cores, int fetchers) {
        BrokerConfig config = BrokerConfig.of(Map.of("num.replica.fetchers", configured), Map.of(), Map.of());

        assertThat(ReplicationSettings.fetchers(config.values(), cores)).isEqualTo(fetchers);
    }
}
