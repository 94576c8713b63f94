package io.millrace.compat.connect;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.millrace.compat.MillraceWorker;
import io.millrace.compat.StartedBroker;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledIf;
import org.junit.jupiter.api.io.TempDir;

@DisabledIf("io.millrace.compat.BrokerUnderTest#isApacheKafka")
class ReplacedClusterIT {
    @Test
    void workerExitsWhenItsBrokerReturnsEmpty(@TempDir Path files) throws IOException {
        try (var broker = StartedBroker.start("replaced", Map.of());
                var worker = new MillraceWorker(files, broker)) {
            broker.kill();
            Files.move(broker.home().resolve("data"), broker.home().resolve("lost"));
            broker.startAgain();

            await().atMost(Duration.ofMinutes(3)).until(() -> !worker.isAlive());

            assertThat(worker.log()).contains("The brokers now belong to the cluster");
        }
    }
}
