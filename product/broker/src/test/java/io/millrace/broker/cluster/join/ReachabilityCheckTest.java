package io.millrace.broker.cluster.join;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

class ReachabilityCheckTest {
    private static final Path DATA = Path.of("b");
    /** Reserved for documentation (RFC 5737), so no machine has it. */
    private static final String REMOTE = "192.0.2.7:9092";

    @Test
    void acceptsLoopbackAddressIfAllBrokersRunOnThisMachine() {
        assertThatCode(() -> ReachabilityCheck.requireReachable(
                        "127.0.0.1:9093", List.of("127.0.0.1:9092", "localhost:9094"), DATA))
                .doesNotThrowAnyException();
    }

    @Test
    void rejectsLoopbackAddressForRemoteBrokersAndShowsCommand() {
        assertThatThrownBy(() ->
                        ReachabilityCheck.requireReachable("127.0.0.1:9093", List.of("127.0.0.1:9092", REMOTE), DATA))
                .hasMessageContainingAll("127.0.0.1:9093", "millrace start --data b --join " + REMOTE + " --listen ");
    }

    @Test
    void acceptsAnyOtherAddress() {
        assertThatCode(() -> ReachabilityCheck.requireReachable("192.0.2.8:9093", List.of(REMOTE), DATA))
                .doesNotThrowAnyException();
    }
}
