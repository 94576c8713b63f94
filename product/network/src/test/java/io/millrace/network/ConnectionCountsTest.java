package io.millrace.network;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ConnectionCountsTest {
    private static final InetAddress ONE = InetAddress.ofLiteral("192.0.2.1");
    private static final InetAddress OTHER = InetAddress.ofLiteral("192.0.2.2");

    @Test
    void limitsConnectionsOfEachAddress() {
        ConnectionCounts counts =
                new ConnectionCounts(new ConnectionQuota(10, Map.of(), 1, Map.of(OTHER, 2), AcceptLimits.NONE));

        assertThat(counts.tryAdd("A", ONE)).isTrue();
        assertThat(counts.tryAdd("A", ONE)).isFalse();
        assertThat(counts.tryAdd("A", OTHER)).isTrue();
        assertThat(counts.tryAdd("A", OTHER)).isTrue();
        assertThat(counts.tryAdd("A", OTHER)).isFalse();
        counts.remove("A", ONE);
        assertThat(counts.tryAdd("A", ONE)).isTrue();
        assertThat(counts.total()).isEqualTo(3);
    }

    @Test
    void limitsConnectionsOfEachListener() {
        ConnectionCounts counts =
                new ConnectionCounts(new ConnectionQuota(10, Map.of("A", 1), 10, Map.of(), AcceptLimits.NONE));
        counts.tryAdd("A", ONE);

        assertThat(counts.hasRoom("A")).isFalse();
        assertThat(counts.hasRoom("B")).isTrue();
    }

    @Test
    void protectsFirstListenerWhileOthersHaveConnectionsToClose() {
        ConnectionCounts counts = new ConnectionCounts(new ConnectionQuota(2, 10));
        counts.addListener("BROKERS");
        counts.addListener("CLIENTS");
        counts.tryAdd("CLIENTS", ONE);
        counts.tryAdd("BROKERS", ONE);

        assertThat(counts.hasRoom("CLIENTS")).isFalse();
        assertThat(counts.hasRoom("BROKERS")).isTrue();
        counts.tryAdd("BROKERS", ONE);
        assertThat(counts.excess()).isEqualTo(1);
        counts.remove("CLIENTS", ONE);
        assertThat(counts.hasRoom("BROKERS")).isFalse();
    }

    @Test
    void doesNotProtectTheOnlyListener() {
        ConnectionCounts counts = new ConnectionCounts(new ConnectionQuota(1, 10));
        counts.addListener("BROKERS");
        counts.tryAdd("BROKERS", ONE);

        assertThat(counts.hasRoom("BROKERS")).isFalse();
    }
}
