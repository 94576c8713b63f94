package io.millrace.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import org.junit.jupiter.api.Test;

class LocalAddressTest {
    private static final LocalAddress.HostNameLookup UNRESOLVED = () -> {
        throw new UnknownHostException("box: Name or service not known");
    };

    private final InetAddress loopback = InetAddress.ofLiteral("127.0.0.1");
    private final InetAddress linkLocal = InetAddress.ofLiteral("fe80::1");
    private final InetAddress ipv6 = InetAddress.ofLiteral("2001:db8::7");
    private final InetAddress ipv4 = InetAddress.ofLiteral("192.0.2.7");

    @Test
    void advertisesHostNameIfItResolves() throws Exception {
        assertThat(LocalAddress.advertised("PLAINTEXT", () -> "box.example", List.of(ipv4)))
                .isEqualTo("box.example");
    }

    @Test
    void advertisesReachableAddressIfHostNameDoesNotResolve() throws Exception {
        assertThat(LocalAddress.advertised("PLAINTEXT", UNRESOLVED, List.of(loopback, linkLocal, ipv6, ipv4)))
                .isEqualTo("192.0.2.7");
        assertThat(LocalAddress.advertised("PLAINTEXT", UNRESOLVED, List.of(loopback, linkLocal, ipv6)))
                .isEqualTo("2001:db8:0:0:0:0:0:7");
    }

    @Test
    void failsWithAdviceIfThereIsNothingToAdvertise() {
        assertThatThrownBy(() -> LocalAddress.advertised("EXTERNAL", UNRESOLVED, List.of(loopback, linkLocal)))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("host name does not resolve")
                .hasMessageContaining("set advertised.listeners=EXTERNAL://HOST:PORT");
    }
}
