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
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final CompletableFuture<Void> members;
    private final AtomicBoolean finished = new AtomicBoolean();
    private final Set<String> delivered = ConcurrentHashMap.newKeySet();
    /** Records whose acceptance the broker has confirmed. */
    private final Set<String> accepted = ConcurrentHashMap.newKeySet();

    private final Set<String> repeated = ConcurrentHashMap.newKeySet();

    /** The number of records produced so far. */
    private int recordCount;

    AcceptingMembers(ShareConsumers share, int memberCount) {
        this.share = share;
        this.members = CompletableFuture.allOf(IntStream.range(0, memberCount)
                .mapToObj(_ -> CompletableFuture.runAsync(this::acceptRecords, threads))
                .toArray(CompletableFuture[]::new));
    }

    /**
     * Produces more records, and injects the fault when the members have accepted a quarter of that number. Later records do not exist yet, so the
     * members cannot finish before the last fault.
     */
    void produceWithFault(int count, Runnable fault) {
        int from = recordCount;
        recordCount += count;
        int before = accepted.size();
        var produced = CompletableFuture.runAsync(() -> share.produce(from, from + count, 10), threads);
        awaitAccepted(before + count / 4);
        fault.run();
        produced.join();
    }

    /** Produces more records, and waits until the members have accepted a quarter of that number. */
    void produce(int count) {
        produceWithFault(count, () -> {});
    }

    private void awaitAccepted(int count) {
        Awaitility.await("accepted records")
                .atMost(Duration.ofMinutes(2))
                .pollInterval(Duration.ofMillis(5))
                .until(() -> accepted.size() >= count || members.isDone());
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
