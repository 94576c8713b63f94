package io.millrace.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

class UnknownEnvironmentVariablesTest {
    @Test
    void suggestsSimilarVariableForMisspelledOne() {
        assertThat(UnknownEnvironmentVariables.warnings(
                        Map.of("MILLRACE_NUM_PARTITION", "3", "MILLRACE_BOOTSTRP", "a:1")))
                .satisfiesExactly(
                        first -> assertThat(first)
                                .contains("MILLRACE_BOOTSTRP has no effect")
                                .endsWith("Did you mean MILLRACE_BOOTSTRAP?"),
                        second -> assertThat(second)
                                .contains("MILLRACE_NUM_PARTITION has no effect")
                                .endsWith("Did you mean MILLRACE_NUM_PARTITIONS?"));
    }

    @Test
    void acceptsVariablesThatHaveAnEffect() {
        assertThat(UnknownEnvironmentVariables.warnings(Map.of(
                        "MILLRACE_JAVA_OPTS", "-Xmx1g",
                        "MILLRACE_NUM_PARTITIONS", "3",
                        "MILLRACE_DATA_DIR", "/srv",
                        "MILLRACE_ADMIN_PASSWORD", "geheim",
                        "PATH", "/bin")))
                .isEmpty();
    }

    @Test
    void acceptsVariablesThatKubernetesSetsForServices() {
        assertThat(UnknownEnvironmentVariables.warnings(Map.of(
                        "MILLRACE_SERVICE_HOST", "10.0.0.1",
                        "MILLRACE_SERVICE_PORT", "9092",
                        "MILLRACE_SERVICE_PORT_CLIENTS", "9092",
                        "MILLRACE_PORT", "tcp://10.0.0.1:9092",
                        "MILLRACE_PORT_9092_TCP", "tcp://10.0.0.1:9092",
                        "MILLRACE_PORT_9092_TCP_ADDR", "10.0.0.1",
                        "MILLRACE_HEADLESS_SERVICE_HOST", "None")))
                .isEmpty();
        assertThat(UnknownEnvironmentVariables.warnings(Map.of("MILLRACE_PORT", "9092")))
                .hasSize(1);
    }
}
