package io.millrace.server.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.millrace.metadata.TopicImage;
import io.millrace.metadata.controller.QuorumState;
import io.millrace.server.BrokerConfig;
import io.millrace.server.BrokerServer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Brokers that start in the background, because each waits for a majority. */
final class BrokerTrio implements AutoCloseable {
    static final List<Integer> IDS = List.of(0, 1, 2);

    private final Path root;
    private final Map<Integer, String> addresses;
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final Map<Integer, Future<BrokerServer>> brokers = new HashMap<>();

    /** @param addresses of the brokers that have run before */
    BrokerTrio(Path root, Map<Integer, String> addresses) {
        this.root = root;
        this.addresses = addresses;
    }

    /** Starts the brokers of a new cluster, and records their addresses. */
    void found() throws Exception {
        for (int id : IDS) {
            start(id);
            addresses.put(id, "127.0.0.1:" + Ledger.port(broker(id)));
        }
        awaitWhole();
    }

    void start(int id) {
        start(id, _ -> {});
    }

    /** @param change changes the usual options */
    void start(int id, Consumer<Map<String, String>> change) {
        Map<String, String> options = new HashMap<>(Map.of(
                "listen",
                addresses.getOrDefault(id, "127.0.0.1:0"),
                "log.cleaner.backoff.ms",
                "200",
                "data.dir",
                root.resolve(Integer.toString(id)).toString()));
        if (!addresses.isEmpty()) {
            options.put("join", String.join(",", addresses.values()));
        }
        change.accept(options);
        brokers.put(id, threads.submit(() -> BrokerServer.start(BrokerConfig.of(Ledger.SETTINGS, Map.of(), options))));
    }

    BrokerServer broker(int id) throws Exception {
        return Objects.requireNonNull(brokers.get(id)).get(90, TimeUnit.SECONDS);
    }

    void stop(int id) throws Exception {
        broker(id).close();
        brokers.remove(id);
    }

    void awaitWhole() throws Exception {
        for (int id : IDS) {
            BrokerServer broker = broker(id);
            await().pollDelay(Duration.ZERO)
                    .atMost(Ledger.TIMEOUT)
                    .ignoreExceptions()
                    .untilAsserted(() -> {
                        assertThat(broker.quorum().get().members()).hasSize(3).allMatch(QuorumState.Member::votes);
                        assertThat(broker.image().topics().values())
                                .flatMap(TopicImage::partitions)
                                .allMatch(partition -> partition.inSync().size() == 3);
                    });
        }
    }

    void assertHealed() throws Exception {
        awaitWhole();
        try (Ledger ledger = new Ledger(broker(0))) {
            ledger.assertComplete();
            assertThat(ledger.unknownLogs()).isEmpty();
        }
        for (int id : IDS) {
            assertThat(broker(id).broken()).isNotDone();
        }
    }

    @Override
    public void close() {
        threads.shutdownNow();
        threads.close();
        brokers.values().parallelStream()
                .filter(start -> start.state() == Future.State.SUCCESS)
                .forEach(start -> start.resultNow().closeWithCluster());
    }
}
