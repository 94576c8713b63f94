package io.millrace.compat.javaclient;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.StreamSupport;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.awaitility.Awaitility;

/** Members of a share group that accept records while brokers fail, and what they have seen. */
final class AcceptingMembers implements AutoCloseable {
    private final ShareConsumers share;
    private final int recordCount;
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final CompletableFuture<Void> members;
    private final AtomicBoolean finished = new AtomicBoolean();
    private final Set<String> delivered = ConcurrentHashMap.newKeySet();
    /** Records whose acceptance the broker has confirmed. */
    private final Set<String> accepted = ConcurrentHashMap.newKeySet();

    private final Set<String> repeated = ConcurrentHashMap.newKeySet();

    /** @param recordCount number of records in the topic */
    AcceptingMembers(ShareConsumers share, int memberCount, int recordCount) {
        this.share = share;
        this.recordCount = recordCount;
        this.members = CompletableFuture.allOf(IntStream.range(0, memberCount)
                .mapToObj(_ -> CompletableFuture.runAsync(this::acceptRecords, threads))
                .toArray(CompletableFuture[]::new));
    }

    int acceptedCount() {
        return accepted.size();
    }

    /** Waits until that many records, or all, are accepted. */
    void awaitAccepted(int count) {
        Awaitility.await("accepted records")
                .atMost(Duration.ofMinutes(2))
                .pollInterval(Duration.ofMillis(5))
                .until(() -> accepted.size() >= Math.min(count, recordCount) || members.isDone());
    }

    /** Waits until all records are delivered, and checks that none came back after it was accepted. */
    void assertAllDeliveredAndNoneAcceptedTwice() {
        Set<String> all = IntStream.range(0, recordCount).mapToObj(i -> "r" + i).collect(Collectors.toSet());
        Awaitility.await("all records delivered")
                .atMost(Duration.ofMinutes(2))
                .pollInterval(Duration.ofMillis(20))
                .until(() -> delivered.containsAll(all) || members.isDone());
        finished.set(true);
        members.join();
        assertThat(repeated)
                .as("records that came back after they were accepted")
                .isEmpty();
        assertThat(delivered).containsExactlyInAnyOrderElementsOf(all);
    }

    private void acceptRecords() {
        try (KafkaShareConsumer<String, String> consumer = share.consumer(Map.of(
                "share.acknowledgement.mode",
                "explicit",
                "share.acquire.mode",
                "record_limit",
                "max.poll.records",
                10))) {
            while (!finished.get()) {
                List<ConsumerRecord<String, String>> records = StreamSupport.stream(
                                consumer.poll(Duration.ofMillis(200)).spliterator(), false)
                        .toList();
                Set<String> values = new HashSet<>();
                records.forEach(record -> values.add(record.value()));
                values.stream().filter(accepted::contains).forEach(repeated::add);
                delivered.addAll(values);
                records.forEach(consumer::acknowledge);
                var results = consumer.commitSync(Duration.ofSeconds(60));
                if (!results.isEmpty() && results.values().stream().allMatch(error -> error.isEmpty())) {
                    accepted.addAll(values);
                }
            }
        }
    }

    @Override
    public void close() {
        finished.set(true);
        threads.shutdown();
    }
}
