package io.millrace.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.cli.command.ExitCode;
import io.millrace.server.BrokerServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Commands that write to a broker whose reserve is larger than its disk. */
@Timeout(300)
@Tag("system")
class FullDiskCommandsTest {
    @TempDir
    Path directory;

    @Test
    void produceAndReplayNameTheFullDisk() throws IOException {
        Path data = directory.resolve("data");
        String file = Files.writeString(directory.resolve("input"), "a").toString();
        try (BrokerServer broker = InProcessCommands.broker(data, Map.of())) {
            InProcessCommands.of(broker).run("produce orders", "--file", file);
        }
        try (BrokerServer broker = InProcessCommands.broker(data, Map.of("log.dir.reserve.bytes", "" + (1L << 60)))) {
            var commands = new InProcessCommands("--timeout 6 --bootstrap " + InProcessCommands.address(broker));
            String full = "The disk with " + data + " of broker 0 is full.";

            assertThat(commands.run(ExitCode.FAILED, "produce orders", "--file", file))
                    .contains(full)
                    .doesNotContain("running", "may be full");
            assertThat(commands.run(ExitCode.FAILED, "replay orders --into orders"))
                    .contains(full);
        }
    }
}
