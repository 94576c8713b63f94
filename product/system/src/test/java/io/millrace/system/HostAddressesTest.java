package io.millrace.system;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class HostAddressesTest {
    private static final InetAddress FIRST = InetAddress.ofLiteral("127.0.0.2");
    private static final InetAddress SECOND = InetAddress.ofLiteral("127.0.0.3");

    private final AtomicInteger lookups = new AtomicInteger();
    private volatile CompletableFuture<Optional<InetAddress>> answer =
            CompletableFuture.completedFuture(Optional.of(FIRST));

    private InetAddress lookUp(String host) throws UnknownHostException {
        lookups.incrementAndGet();
        return answer.join().orElseThrow(() -> new UnknownHostException(host));
    }

    @Test
    void keepsTheLastAddressWhileLookupsFailAndFollowsAChange() {
        var addresses = new HostAddresses(this::lookUp, Duration.ofMinutes(1));
        assertThat(addresses.resolve("a", 1).getAddress()).isEqualTo(FIRST);

        answer = CompletableFuture.completedFuture(Optional.empty());
        assertThat(addresses.resolve("a", 1).getAddress()).isEqualTo(FIRST);
        assertThat(addresses.resolve("b", 1).isUnresolved()).isTrue();

        answer = CompletableFuture.completedFuture(Optional.of(SECOND));
        assertThat(addresses.resolve("a", 1).getAddress()).isEqualTo(SECOND);
    }

    @Test
    void doesNotWaitForALookupThatHangsAndStartsNoSecond() {
        var addresses = new HostAddresses(this::lookUp, Duration.ofMillis(1));
        assertThat(addresses.resolve("a", 1).getAddress()).isEqualTo(FIRST);

        answer = new CompletableFuture<>();
        for (int i = 0; i < 100; i++) {
            assertThat(addresses.resolve("a", 1).getAddress()).isEqualTo(FIRST);
        }

        assertThat(lookups).hasValueLessThanOrEqualTo(2);
        answer.complete(Optional.empty());
    }
}
