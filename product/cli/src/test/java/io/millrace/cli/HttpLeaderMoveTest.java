package io.millrace.cli;

import static io.millrace.cli.InProcessCommands.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.server.BrokerServer;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(300)
@Tag("system")
class HttpLeaderMoveTest {
    private static final TopicPartition PARTITION = new TopicPartition("orders", 0);
    private static final int SENDERS = 8;
    private static final int MOVES = 6;
    private static final int RECORDS_MAX = 200_000;

    private final AtomicInteger numbers = new AtomicInteger();
    private final AtomicBoolean isStopped = new AtomicBoolean();
    private final Set<String> confirmed = ConcurrentHashMap.newKeySet();

    @Test
    void storesEachRecordOnceWhileItsLeaderMoves(@TempDir Path folder) throws Exception {
        try (BrokerServer first = InProcessCommands.broker(folder.resolve("0"), Map.of("http.listen", "127.0.0.1:0"));
                BrokerServer _ = InProcessCommands.broker(
                        folder.resolve("1"), Map.of("join", InProcessCommands.address(first)));
                Admin admin =
                        Admin.create(Map.<String, Object>of("bootstrap.servers", InProcessCommands.address(first)));
                var http = HttpClient.newHttpClient();
                var threads = Executors.newFixedThreadPool(SENDERS)) {
            var commands = new InProcessCommands("--timeout 60 --bootstrap " + InProcessCommands.address(first));
            eventually(() -> commands.run("topic create orders --partitions 1 --replication-factor 2"));
            URI records = URI.create(first.httpUrl().orElseThrow() + "/v1/topics/orders/records");
            List<CompletableFuture<Void>> senders = new ArrayList<>();
            try {
                for (int i = 0; i < SENDERS; i++) {
                    senders.add(CompletableFuture.runAsync(() -> send(http, records), threads));
                }
                for (int i = 0; i < MOVES; i++) {
                    int before = confirmed.size();
                    eventually(() -> assertThat(confirmed.size())
                            .isGreaterThan(Math.min(before + 2 * SENDERS, RECORDS_MAX - 1)));
                    LeaderMoves.toOtherReplica(admin, PARTITION);
                }
            } finally {
                isStopped.set(true);
            }
            senders.forEach(CompletableFuture::join);

            assertThat(commands.run("consume orders --from beginning --until-end")
                            .lines()
                            .filter(line -> line.matches("\\d+"))
                            .sorted())
                    .containsExactlyElementsOf(confirmed.stream().sorted().toList());
        }
    }

    private void send(HttpClient http, URI records) {
        while (!isStopped.get() && numbers.get() < RECORDS_MAX) {
            String value = Integer.toString(numbers.incrementAndGet());
            var response = http.sendAsync(
                            HttpRequest.newBuilder(records)
                                    .POST(HttpRequest.BodyPublishers.ofString(value))
                                    .build(),
                            HttpResponse.BodyHandlers.ofString())
                    .join();
            assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
            confirmed.add(value);
        }
    }
}
