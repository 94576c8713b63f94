package io.millrace.network.limit;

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

        counts.add("A", ONE);
        counts.add("A", OTHER);
        assertThat(counts.hasRoomFor(ONE)).isFalse();
        assertThat(counts.hasRoomFor(OTHER)).isTrue();
        counts.add("A", OTHER);
        assertThat(counts.hasRoomFor(OTHER)).isFalse();
        counts.remove("A", ONE);
        assertThat(counts.hasRoomFor(ONE)).isTrue();
        assertThat(counts.total()).isEqualTo(2);
    }

    @Test
    void limitsConnectionsOfEachListener() {
        ConnectionCounts counts =
                new ConnectionCounts(new ConnectionQuota(10, Map.of("A", 1), 10, Map.of(), AcceptLimits.NONE));
        counts.add("A", ONE);

        assertThat(counts.hasRoom("A")).isFalse();
        assertThat(counts.hasRoom("B")).isTrue();
    }
}
