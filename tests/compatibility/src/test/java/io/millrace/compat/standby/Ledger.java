package io.millrace.compat.standby;

import static io.millrace.compat.JavaClients.done;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.compat.JavaClients;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.awaitility.Awaitility;

/**
 * A load of numbered transactions, and the judge of what a cluster has kept of it. Each writes its number to all partitions of {@link #TOPIC}, and
 * commits it as a group's offset in {@link #INPUT}. Beside each, an idempotent producer writes the number to {@link #EVENTS}.
 */
final class Ledger implements AutoCloseable {
    static final String TOPIC = "ledger";
    static final String INPUT = "input";
    static final String EVENTS = "events";
    static final int PARTITIONS = 4;

    private static final String GROUP = "bookkeeper";
    private static final int NUMBERS_MAX = 20_000;
    private static final TopicPartition POSITION = new TopicPartition(INPUT, 0);

    private final Random random;

    /** The times of the acknowledgements, by number. */
    private final NavigableMap<Integer, Long> committed = new ConcurrentSkipListMap<>();

    private final NavigableMap<Integer, Long> events = new ConcurrentSkipListMap<>();
    private final Set<Integer> aborted = ConcurrentHashMap.newKeySet();
    private final AtomicInteger next = new AtomicInteger();
    private volatile boolean stops;
    private CompletableFuture<Void> running = CompletableFuture.completedFuture(null);

    Ledger(long seed) {
        this.random = new Random(seed);
    }

    static void create(Region region) {
        try (Admin admin = region.clients().admin();
                var producer = region.clients().producer()) {
            done(admin.createTopics(List.of(topic(TOPIC, PARTITIONS), topic(INPUT, 1), topic(EVENTS, 1)))
                    .all());
            for (int i = 0; i < NUMBERS_MAX; i++) {
                var _ = producer.send(new ProducerRecord<>(INPUT, ""));
            }
        }
    }

    private static NewTopic topic(String name, int partitions) {
        return new NewTopic(name, Optional.of(partitions), Optional.empty());
    }

    /** Writes until {@link #stop}, with new producers after each failure. */
    void start(Region region) {
        stops = false;
        running = CompletableFuture.runAsync(
                () -> {
                    while (!stops && next.get() < NUMBERS_MAX) {
                        write(region);
                    }
                },
                task -> Thread.ofPlatform().start(task));
    }

    private void write(Region region) {
        Map<String, Object> limits = Map.of(
                "max.block.ms", 5_000, "request.timeout.ms", 5_000, "delivery.timeout.ms", 6_000, "linger.ms", 0);
        Map<String, Object> transactional = new HashMap<>(limits);
        transactional.put("transactional.id", "ledger");
        var producer = region.clients().producer(transactional);
        var plain = region.clients().producer(limits);
        try (var consumer = region.clients().consumer(Map.of("group.id", GROUP))) {
            ConsumerGroupMetadata group = consumer.groupMetadata();
            producer.initTransactions();
            while (!stops && next.get() < NUMBERS_MAX) {
                transact(producer, plain, group, next.getAndIncrement());
            }
        } catch (KafkaException | IllegalStateException e) {
            System.out.println("The load starts again after: " + e);
        } finally {
            producer.close(Duration.ZERO);
            plain.close(Duration.ZERO);
        }
    }

    private void transact(
            Producer<String, String> producer,
            Producer<String, String> plain,
            ConsumerGroupMetadata group,
            int number) {
        producer.beginTransaction();
        for (int partition = 0; partition < PARTITIONS; partition++) {
            var _ = producer.send(new ProducerRecord<>(
                    TOPIC, partition, "x".repeat(random.nextInt(2_000)), Integer.toString(number)));
        }
        var _ = plain.send(new ProducerRecord<>(EVENTS, Integer.toString(number)), (_, failure) -> {
            if (failure == null) {
                events.put(number, System.currentTimeMillis());
            }
        });
        producer.sendOffsetsToTransaction(Map.of(POSITION, new OffsetAndMetadata(number + 1)), group);
        if (random.nextInt(5) == 0) {
            aborted.add(number);
            producer.flush();
            producer.abortTransaction();
        } else {
            producer.commitTransaction();
            committed.put(number, System.currentTimeMillis());
        }
    }

    /** Waits for this many further commits. */
    void await(int count) {
        int wanted = committed.size() + count;
        Awaitility.await("commits").atMost(Region.LIMIT).until(() -> committed.size() >= wanted || running.isDone());
        assertThat(committed).hasSizeGreaterThanOrEqualTo(wanted);
    }

    /**
     * Checks that transactions are whole, that only a suffix of what was acknowledged is lost, and that the group skips nothing. Then it forgets
     * the lost numbers.
     *
     * @param keptUntilMs what was acknowledged before this time must be there
     * @return the number of acknowledged transactions that are lost
     */
    int check(Region region, long keptUntilMs) {
        Map<Integer, List<Integer>> byPartition = region.clients().readCommitted(TOPIC, PARTITIONS).stream()
                .collect(Collectors.groupingBy(
                        ConsumerRecord::partition,
                        Collectors.mapping(record -> Integer.valueOf(record.value()), Collectors.toList())));
        List<Integer> visible = byPartition.getOrDefault(0, List.of());
        assertThat(byPartition.values()).hasSize(PARTITIONS).allMatch(visible::equals, "whole transactions");
        assertThat(visible).isSorted().doesNotHaveDuplicates().noneMatch(aborted::contains);
        try (Admin admin = region.clients().admin()) {
            long position = JavaClients.at(
                            done(admin.listConsumerGroupOffsets(GROUP).partitionsToOffsetAndMetadata()), POSITION)
                    .offset();
            assertThat(position).isLessThanOrEqualTo(visible.getLast() + 1L);
            assertThat(committed.tailMap((int) position, true).values())
                    .as("commits after the group's position")
                    .allMatch(ms -> ms >= keptUntilMs);
        }
        List<Integer> written = region.clients().readAll(EVENTS, 1).stream()
                .map(record -> Integer.valueOf(record.value()))
                .toList();
        assertThat(written).doesNotHaveDuplicates();
        forgetLostSuffix(events, written, keptUntilMs);
        return forgetLostSuffix(committed, visible, keptUntilMs);
    }

    private static int forgetLostSuffix(
            NavigableMap<Integer, Long> acknowledged, List<Integer> kept, long keptUntilMs) {
        NavigableMap<Integer, Long> lost = acknowledged.tailMap(Collections.max(kept), false);
        assertThat(lost.values()).as("the times of %s", lost.keySet()).allMatch(ms -> ms >= keptUntilMs);
        int count = lost.size();
        lost.clear();
        assertThat(Set.copyOf(kept)).containsAll(acknowledged.keySet());
        return count;
    }

    /** Returns all records, also the aborted ones, with their offsets and times. */
    static List<String> records(Region region) {
        return Stream.concat(
                        region.clients().readAll(TOPIC, PARTITIONS).stream(),
                        region.clients().readAll(EVENTS, 1).stream())
                .map(record -> record.topic()
                        + '-'
                        + record.partition()
                        + '@'
                        + record.offset()
                        + ' '
                        + record.timestamp()
                        + ' '
                        + record.value())
                .sorted()
                .toList();
    }

    void stop() {
        stops = true;
        running.join();
    }

    @Override
    public void close() {
        stop();
    }
}
