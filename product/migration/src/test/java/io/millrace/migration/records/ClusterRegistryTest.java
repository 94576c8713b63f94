package io.millrace.migration.records;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.formats.registry.RegistryRequest;
import io.millrace.formats.registry.RegistryResponse;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.errors.TimeoutException;
import org.junit.jupiter.api.Test;

class ClusterRegistryTest {
    private static final int SILENT = 0;
    private static final RegistryRequest READ = RegistryRequest.get("/subjects");

    private final List<Integer> asked = new ArrayList<>();

    /** @param statuses the answer of each broker */
    private ClusterRegistry cluster(int... statuses) {
        return new ClusterRegistry(
                () -> IntStream.range(0, statuses.length)
                        .mapToObj(id -> new Node(id, "localhost", 0))
                        .toList(),
                (node, _) -> {
                    asked.add(node.id());
                    if (statuses[node.id()] == SILENT) {
                        throw new TimeoutException("no response");
                    }
                    return new RegistryResponse(statuses[node.id()], "{}");
                },
                Duration.ZERO);
    }

    @Test
    void movesToABrokerThatReachesTheRegistry() throws IOException {
        ClusterRegistry registry = cluster(503, 200);

        assertThat(registry.send(READ).status()).isEqualTo(200);
        assertThat(registry.send(READ).status()).isEqualTo(200);
        assertThat(asked).containsExactly(0, 1, 1);
    }

    @Test
    void movesOnWhenABrokerTakesUpTheTimeLimit() throws IOException {
        assertThat(cluster(SILENT, 200).send(READ).status()).isEqualTo(200);
        assertThatThrownBy(() -> cluster(SILENT, SILENT).send(READ)).hasMessageContaining("does not answer");
    }

    @Test
    void asksEachBrokerOnceAndAtMostThree() throws IOException {
        assertThat(cluster(503).send(READ).status()).isEqualTo(503);
        assertThat(asked).containsExactly(0);

        asked.clear();
        assertThat(cluster(503, 503, 503, 503).send(READ).status()).isEqualTo(503);
        assertThat(asked).hasSize(3).doesNotHaveDuplicates();
    }

    @Test
    void repeatsNoDeletion() throws IOException {
        var deletion = new RegistryRequest("DELETE", "/subjects/s/versions/latest", "");

        assertThat(cluster(503, 200).send(deletion).status()).isEqualTo(503);
        assertThat(asked).containsExactly(0);
    }
}
