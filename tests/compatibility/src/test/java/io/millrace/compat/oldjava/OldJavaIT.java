package io.millrace.compat.oldjava;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.compat.BrokerUnderTest;
import io.millrace.compat.Checkout;
import io.millrace.compat.ForkedCommand;
import java.time.Duration;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the oldest client version that Apache Kafka 4 supports, 2.1, and the last one before 4.0. */
final class OldJavaIT {
    @RegisterExtension
    static final BrokerUnderTest BROKER = BrokerUnderTest.shared();

    @ParameterizedTest
    @ValueSource(strings = {"old-client-2.1", "old-client-3.9"})
    void oldClientProducesConsumesAndAdministers(String client) {
        var classpath = Checkout.moduleTarget().resolve("test-classes") + ":" + Checkout.classpath(client);
        var result = ForkedCommand.of(Checkout.quickJava(
                        "-Dorg.slf4j.simpleLogger.defaultLogLevel=warn",
                        "-cp",
                        classpath,
                        OldClientProgram.class.getName(),
                        BROKER.bootstrap(),
                        BrokerUnderTest.unique(client)))
                .timeout(Duration.ofSeconds(150))
                .run()
                .assertSucceeded();
        assertThat(result.lines())
                .as(result::describe)
                .containsExactly(
                        "topic listed true",
                        "nodes 1",
                        "produced",
                        "consumed 150",
                        "beginning offset 0",
                        "end offset 150",
                        "timestamp found 10000",
                        "assigned partitions 1 1",
                        "sum of committed offsets 84",
                        "remaining members 0",
                        "retention.ms -1",
                        "done");
    }
}
