package io.millrace.network.limit;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class UnauthenticatedConnectionsTest {
    private static final int MAX = 8;

    private final AtomicLong nanos = new AtomicLong();
    private final UnauthenticatedConnections connections = new UnauthenticatedConnections(MAX, nanos::get);

    private EmbeddedChannel connect(String address, boolean accepted) throws UnknownHostException {
        EmbeddedChannel channel = new EmbeddedChannel();
        assertThat(connections.tryAdd(channel, InetAddress.getByName(address)))
                .as(address)
                .isEqualTo(accepted);
        return channel;
    }

    @Test
    void replacesOldestConnectionWhenFull() throws Exception {
        EmbeddedChannel first = connect("192.0.2.0", true);
        EmbeddedChannel second = connect("192.0.2.0", true);
        for (int i = 2; i < MAX; i++) {
            connect("192.0.2." + i / 2, true);
        }
        connect("198.51.100.1", false);

        nanos.addAndGet(UnauthenticatedConnections.SLOW_LOGIN_NANOS);
        EmbeddedChannel accepted = connect("198.51.100.1", true);

        assertThat(first.isOpen()).isFalse();
        assertThat(second.isOpen()).isTrue();
        assertThat(accepted.isOpen()).isTrue();
    }

    @Test
    void replacesConnectionOfSameIpv6NetworkWhenThatHasItsShare() throws Exception {
        EmbeddedChannel other = connect("2001:db8:0:1::1", true);
        EmbeddedChannel first = connect("2001:db8:0:2::1", true);
        connect("2001:db8:0:2::2", true);
        connect("2001:db8:0:2:3::3", false);

        nanos.addAndGet(UnauthenticatedConnections.SLOW_LOGIN_NANOS);
        connect("2001:db8:0:2:3::3", true);

        assertThat(first.isOpen()).isFalse();
        assertThat(other.isOpen()).isTrue();
    }

    @Test
    void keepsSlowLoginsWhileOtherClientsConnectAgainAndAgain() throws Exception {
        EmbeddedChannel slow = connect("192.0.2.1", true);
        EmbeddedChannel newest = connect("192.0.2.1", true);
        for (int second = 1; second < 10; second++) {
            nanos.addAndGet(UnauthenticatedConnections.AGE_NANOS_MIN);
            EmbeddedChannel next = connect("192.0.2.1", true);
            assertThat(newest.isOpen()).isFalse();
            newest = next;
        }
        assertThat(slow.isOpen()).isTrue();
    }

    @Test
    void authenticatedAndClosedConnectionsMakeRoom() throws Exception {
        EmbeddedChannel authenticated = connect("192.0.2.1", true);
        EmbeddedChannel closed = connect("192.0.2.1", true);
        connect("192.0.2.1", false);

        connections.remove(authenticated);
        connect("192.0.2.1", true);
        closed.close().syncUninterruptibly();
        connect("192.0.2.1", true);

        assertThat(authenticated.isOpen()).isTrue();
    }
}
