package io.millrace.compat.exactlyonce;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.millrace.compat.Checkout;
import io.millrace.compat.ForkedCommand;
import io.millrace.compat.StartedCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs a filter and a count in windows on three brokers, and kills their processes and a broker while records arrive. */
class ContinuousSqlIT {
    private static final String LATE = "dlq.count";
    private static final int PARTITIONS = 3;
    private static final int RECORDS_MAX = 30_000;
    private static final long WINDOW_MS = 60_000;
    private static final Duration LIMIT = Duration.ofMinutes(3);

    private final long firstMs = Instant.now()
            .minus(Duration.ofDays(1))
            .truncatedTo(ChronoUnit.HOURS)
            .toEpochMilli();
    private final List<ForkedCommand.Running> processes = new ArrayList<>();
    private final List<String> expectedCopies = new ArrayList<>();
    private final Map<Long, IntSummaryStatistics> expectedWindows = new TreeMap<>();
    private final Map<Integer, Long> beyondGrace = new HashMap<>();
    private int produced;

    @Test
    void givesTheResultsOfAnUndisturbedRun(@TempDir Path temporary) {
        try (StartedCluster cluster = StartedCluster.start(
                "sql",
                3,
                Map.of(
                        "group.initial.rebalance.delay.ms",
                        "0",
                        "offsets.topic.num.partitions",
                        "3",
                        "transaction.state.log.num.partitions",
                        "3"))) {
            var producer = cluster.clients().producer();
            try {
                new Trial(cluster, producer, temporary).run();
            } finally {
                processes.forEach(process ->
                        System.out.println(process.result(Duration.ZERO).describe()));
                producer.close(Duration.ZERO);
            }
        }
    }

    private final class Trial {
        private final StartedCluster cluster;
        private final Producer<String, String> producer;
        private final Path temporary;
        private final String input;
        private final String copies;
        private final String counts;

        Trial(StartedCluster cluster, Producer<String, String> producer, Path temporary) {
            this.cluster = cluster;
            this.producer = producer;
            this.temporary = temporary;
            input = cluster.createTopic("input", PARTITIONS, Map.of("retention.ms", "-1"));
            copies = input + "-copies";
            counts = cluster.createTopic("counts", 1, Map.of());
        }

        void run() {
            var firstFilter = filter();
            var firstCount = count("1h");
            awaitMessage(firstFilter, "Reading");
            cluster.awaitInSync(copies);
            assertThat(cluster.broker(0)
                            .millrace("topic", "describe", copies)
                            .assertSucceeded()
                            .out())
                    .containsPattern("retention.ms\\W+-1");
            awaitProgress();
            var _ = producer.send(new ProducerRecord<>(input, 0, firstMs, null, "{\"n\":-1}"));
            awaitMessage(firstCount, "They are in '" + LATE + "'");
            awaitMessage(filter(), "Reading");
            var secondCount = count("1h");
            awaitMessage(secondCount, "Standing by", "Reading");
            produce(500);
            producer.flush();
            firstFilter.process().destroyForcibly();
            firstCount.process().destroyForcibly();
            awaitProgress();
            produce(500);
            cluster.brokers().getFirst().kill();
            awaitProgress();
            producer.flush();
            secondCount.process().destroy();

            var lastCount = count("1s"); // only now, so that no pause of the producer closes a window
            patiently().untilAsserted(() -> assertThat(read(counts, 1)).isEqualTo(windowsWithout(read(LATE, 1))));
            patiently()
                    .untilAsserted(() -> assertThat(
                                    read(copies, PARTITIONS).stream().sorted().toList())
                            .isEqualTo(expectedCopies.stream().sorted().toList()));
            int late = read(LATE, 1).size();
            var _ = producer.send(new ProducerRecord<>(input, 0, firstMs, null, "{\"n\":1}"));
            awaitMessage(lastCount, "Late records of this group: " + (late + 1) + '.');
        }

        /** A record beyond the grace period is either in its window or a dead letter. */
        private List<String> windowsWithout(List<String> letters) {
            assertThat(letters).doesNotHaveDuplicates();
            Map<Long, IntSummaryStatistics> windows = new TreeMap<>();
            expectedWindows.forEach(
                    (startMs, numbers) -> windows.computeIfAbsent(startMs, _ -> new IntSummaryStatistics())
                            .combine(numbers));
            beyondGrace.forEach((n, startMs) -> {
                if (!letters.contains("{\"n\":" + n + '}')) {
                    windows.computeIfAbsent(startMs, _ -> new IntSummaryStatistics())
                            .accept(n);
                }
            });
            return windows.entrySet().stream()
                    .map(each -> "{\"window_start\":\"%s\",\"window_end\":\"%s\",\"n\":%d,\"total\":%d}"
                            .formatted(
                                    Instant.ofEpochMilli(each.getKey()),
                                    Instant.ofEpochMilli(each.getKey() + WINDOW_MS),
                                    each.getValue().getCount(),
                                    each.getValue().getSum()))
                    .toList();
        }

        private ForkedCommand.Running filter() {
            return start(
                    "SELECT key, value.n FROM \"" + input + "\" WHERE value.n % 2 = 0",
                    "--into",
                    copies,
                    "--group",
                    "filter");
        }

        private ForkedCommand.Running count(String idle) {
            return start(
                    "SELECT count(*) AS n, sum(value.n) AS total FROM \"" + input + '"',
                    "--into",
                    counts,
                    "--group",
                    "count",
                    "--window",
                    "1m",
                    "--idle",
                    idle);
        }

        private ForkedCommand.Running start(String... arguments) {
            List<String> command = new ArrayList<>(List.of(
                    Checkout.root().resolve("millrace").toString(),
                    "sql",
                    "--bootstrap",
                    cluster.bootstrap(),
                    "--timeout",
                    "60",
                    "--temp-dir",
                    temporary.toString()));
            command.addAll(List.of(arguments));
            processes.add(ForkedCommand.of(command).start());
            return processes.getLast();
        }

        /** Records are a second apart. Some are out of order within the grace period, and some are late. */
        private void produce(int records) {
            for (int end = Math.min(RECORDS_MAX, produced + records); produced < end; produced++) {
                int n = produced;
                boolean isLate = n % 100 == 99;
                long timeMs = firstMs + n * 1_000L - (isLate ? 2 * WINDOW_MS : n % 5 * 2_000L);
                String value = "{\"n\":" + n + '}';
                var _ = producer.send(new ProducerRecord<>(input, n % PARTITIONS, timeMs, "k" + n, value));
                if (n % 2 == 0) {
                    expectedCopies.add(value);
                }
                if (isLate) {
                    beyondGrace.put(n, timeMs - timeMs % WINDOW_MS);
                } else {
                    expectedWindows
                            .computeIfAbsent(timeMs - timeMs % WINDOW_MS, _ -> new IntSummaryStatistics())
                            .accept(n);
                }
            }
        }

        /** Produces until both queries have written results of records that do not exist yet. */
        private void awaitProgress() {
            int copiesBefore = expectedCopies.size();
            int windowsBefore = expectedWindows.size();
            patiently().until(() -> {
                produce(100);
                return read(counts, 1).size() > windowsBefore
                        && read(copies, PARTITIONS).size() > copiesBefore;
            });
        }

        private List<String> read(String topic, int partitions) {
            return cluster.clients().readCommitted(topic, partitions).stream()
                    .map(ConsumerRecord::value)
                    .toList();
        }
    }

    private static void awaitMessage(ForkedCommand.Running process, String... anyOf) {
        patiently().untilAsserted(() -> assertThat(process.errSoFar()).containsAnyOf(anyOf));
    }

    private static ConditionFactory patiently() {
        return await().atMost(LIMIT).pollInSameThread().pollInterval(Duration.ofSeconds(2));
    }
}
