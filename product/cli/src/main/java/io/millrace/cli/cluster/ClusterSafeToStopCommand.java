package io.millrace.cli.cluster;

import io.millrace.cli.command.CliException;
import io.millrace.cli.command.ClientOptions;
import io.millrace.cli.command.CommandErrors;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.command.ResultCommand;
import io.millrace.cli.output.JsonText;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.utils.Time;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code millrace cluster safe-to-stop}. */
@Command(
        name = "safe-to-stop",
        header = "Tell whether a broker can be stopped without harm.",
        description = """
    It can if each of its partitions keeps a leader and min.insync.replicas, and the
    metadata quorum keeps its majority. Only topics that you may describe are checked.
    Stop one broker at a time, and ask again for the next.\
    """,
        footer = """
        Examples:
          millrace cluster safe-to-stop 3
          millrace cluster safe-to-stop 3 --wait && systemctl stop millrace
        Exit codes:
          0  the broker can be stopped
          1  it cannot\
        """)
final class ClusterSafeToStopCommand extends ResultCommand {
    private static final long POLL_MS = 1_000;

    @Mixin
    ClientOptions client = new ClientOptions();

    @Parameters(paramLabel = "BROKER", description = "The broker's id, see 'millrace cluster status'.")
    int broker;

    @Option(names = "--wait", description = "Wait while other brokers are down or catch up.")
    boolean waits;

    @Option(names = "--max-wait", paramLabel = "SECONDS", description = "Like --wait, for at most this long.")
    @Nullable
    Integer maxWaitSeconds;

    @Override
    public Integer call() {
        if (maxWaitSeconds != null && maxWaitSeconds < 0) {
            throw CliException.usage("--max-wait must be at least 0, not " + maxWaitSeconds + '.');
        }
        List<StopObstacle> obstacles;
        try (Admin admin = client.admin()) {
            obstacles = awaitLastingResult(admin);
        }
        printResult(
                text(broker, obstacles),
                "broker",
                broker,
                "safe",
                obstacles.isEmpty(),
                "obstacles",
                obstacles.stream().map(ClusterSafeToStopCommand::toJson).toList());
        return obstacles.isEmpty() ? ExitCode.DONE : ExitCode.FAILED;
    }

    private List<StopObstacle> awaitLastingResult(Admin admin) {
        Duration limit = Duration.ofSeconds(Objects.requireNonNullElse(maxWaitSeconds, waits ? Integer.MAX_VALUE : 0));
        long startNanos = System.nanoTime();
        String shown = "";
        while (true) {
            boolean mayWait = System.nanoTime() - startNanos < limit.toNanos();
            String cause;
            try {
                List<StopObstacle> obstacles = StopCheck.obstacles(admin, broker);
                Optional<StopObstacle> temporary =
                        obstacles.stream().filter(StopObstacle::isTemporary).findFirst();
                if (!mayWait || temporary.isEmpty()) {
                    return obstacles;
                }
                cause = temporary.get().text();
            } catch (RetriableException e) {
                if (!mayWait) {
                    throw e;
                }
                cause = String.valueOf(CommandErrors.explain(e).getMessage());
            }
            if (!cause.equals(shown)) {
                shown = cause;
                printStatus("Waiting. " + cause);
            }
            Time.SYSTEM.sleep(POLL_MS);
        }
    }

    static String text(int broker, List<StopObstacle> obstacles) {
        return obstacles.isEmpty()
                ? "Broker " + broker + " can be stopped safely."
                : "Broker " + broker + " cannot be stopped safely."
                        + obstacles.stream()
                                .map(obstacle -> "\n  " + obstacle.text())
                                .collect(Collectors.joining());
    }

    private static Map<String, @Nullable Object> toJson(StopObstacle obstacle) {
        return JsonText.object(
                "reason", obstacle.reason(),
                "temporary", obstacle.isTemporary(),
                "partitions",
                        obstacle.partitions().stream()
                                .map(TopicPartition::toString)
                                .toList(),
                "text", obstacle.text());
    }
}
