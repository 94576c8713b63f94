package io.millrace.compat.released;

import static io.millrace.compat.released.UpgradedCluster.LIMIT;
import static io.millrace.compat.released.UpgradedCluster.NEW;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.millrace.compat.ForkedCommand;
import io.millrace.compat.StartedCluster;
import io.millrace.compat.tls.Certificate;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Upgrades three brokers of the previous release with TLS and logins, while a queue's worker and a continuous query read a topic. */
@ResourceLock(StartedCluster.UNDER_LOAD)
final class QueueAndQueryUpgradeIT {
    private static final String QUEUE = "workers";
    private static final String COPIES = "copies";

    private final Path old = UpgradedCluster.previousRelease();
    private final Set<String> jobs = ConcurrentHashMap.newKeySet();
    private final List<ForkedCommand.Running> queries = new ArrayList<>();
    private final FutureTask<Integer> worker = new FutureTask<>(this::work);
    private final UpgradedCluster cluster;
    private volatile String topic = "";
    private volatile boolean stopped;

    QueueAndQueryUpgradeIT(@TempDir Path folder) throws IOException, GeneralSecurityException {
        cluster = UpgradedCluster.withTls(
                old, Certificate.of(folder, "broker"), Map.of("share.coordinator.state.topic.num.partitions", "3"));
    }

    @AfterEach
    void stop() {
        stopped = true;
        queries.forEach(query -> System.out.println(query.result(Duration.ZERO).describe()));
        cluster.close();
    }

    @Test
    @Timeout(value = 20, unit = TimeUnit.MINUTES)
    void workerGetsEveryJobAndQueryCopiesEachRecordOnce() throws Exception {
        try (var load = new OrderedLoad(cluster.clients())) {
            topic = load.topic();
            cluster.run(old, "queue create " + QUEUE + " --topic " + topic);
            Thread.ofPlatform().daemon().start(worker);
            startQuery(old);
            awaitProgress(load);

            for (int id = 0; id < cluster.brokers().size(); id++) {
                cluster.upgradeBroker(id, old, load);
                awaitProgress(load);
            }
            cluster.raiseFeatureLevel();
            awaitProgress(load);

            startQuery(NEW);
            queries.getFirst().process().destroy();
            awaitProgress(load);

            List<String> written = IntStream.range(0, load.stopAndVerify())
                    .mapToObj(Integer::toString)
                    .toList();
            await().atMost(LIMIT).untilAsserted(() -> {
                assertThat(jobs).containsExactlyInAnyOrderElementsOf(written);
                assertThat(copies()).containsExactlyInAnyOrderElementsOf(written);
            });
            stopped = true;
            assertThat(worker.get()).isEqualTo(written.size());
        }
    }

    /** Accepts all jobs, and returns the number of different ones. */
    private int work() {
        Map<String, Object> config = new HashMap<>(cluster.clients().security());
        config.putAll(Map.of("bootstrap.servers", cluster.clients().bootstrap(), "group.id", QUEUE));
        try (var consumer = new KafkaShareConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(List.of(topic));
            while (!stopped) {
                consumer.poll(Duration.ofMillis(100)).forEach(job -> jobs.add(job.value()));
            }
        }
        return jobs.size();
    }

    private void startQuery(Path program) {
        queries.add(
                cluster.command(program, "sql", "SELECT * FROM \"" + topic + '"', "--into", COPIES, "--group", "copy")
                        .start());
        cluster.awaitOutput(program, "topic list", COPIES);
    }

    /** Waits until the worker and the query have records that are written after this call. */
    private void awaitProgress(OrderedLoad load) throws Exception {
        String next = Integer.toString(load.awaitProgress());
        await("record " + next)
                .atMost(LIMIT)
                .pollInterval(Duration.ofSeconds(1))
                .until(() -> worker.isDone() || (jobs.contains(next) && copies().contains(next)));
        if (worker.isDone()) {
            worker.get(); // throws its failure
        }
    }

    private List<String> copies() {
        return cluster.clients().readCommitted(COPIES, OrderedLoad.PARTITIONS).stream()
                .map(ConsumerRecord::value)
                .toList();
    }
}
