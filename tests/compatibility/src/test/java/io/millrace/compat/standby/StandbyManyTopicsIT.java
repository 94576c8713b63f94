package io.millrace.compat.standby;

import static io.millrace.compat.JavaClients.done;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.compat.StartedCluster;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledIf;
import org.junit.jupiter.api.parallel.ResourceLock;

/** The primary has so many topics that it gets new ones during each copy of its metadata. */
@DisabledIf("io.millrace.compat.BrokerUnderTest#isApacheKafka")
@ResourceLock(StartedCluster.UNDER_LOAD)
class StandbyManyTopicsIT {
    private static final int TOPICS = 3_000;
    private static final int TOPICS_PER_REQUEST = 250;
    private static final Duration PAUSE = Duration.ofSeconds(2);
    private static final TopicPartition INDEX = new TopicPartition("index", 0);

    /** The new topics whose transactions are committed. */
    private final List<String> created = new CopyOnWriteArrayList<>();

    private volatile boolean stops;

    @Test
    void savesCutsWhileTopicsAreCreated() {
        try (var primary = Region.single("many-primary");
                var standby = Region.single("many-standby");
                Admin source = primary.clients().admin();
                Admin target = standby.clients().admin()) {
            create(source, List.of(INDEX.topic()));
            for (int first = 0; first < TOPICS; first += TOPICS_PER_REQUEST) {
                create(
                        source,
                        IntStream.range(first, first + TOPICS_PER_REQUEST)
                                .mapToObj(number -> "old" + number)
                                .toList());
            }
            var creating = CompletableFuture.runAsync(
                    () -> createUntilStopped(primary, source),
                    task -> Thread.ofPlatform().start(task));
            List<String> beforeCut;
            try {
                standby.follow(primary);
                Awaitility.await("the first copy, which creates one topic after the other")
                        .atMost(Region.LIMIT.multipliedBy(2))
                        .pollInterval(PAUSE)
                        .until(() -> done(target.listTopics().names()).size() > TOPICS);
                standby.awaitCut();
                done(source.alterConsumerGroupOffsets("reader", Map.of(INDEX, new OffsetAndMetadata(1)))
                        .all());
                beforeCut = List.copyOf(created);
                standby.awaitCut();
            } finally {
                stops = true;
                creating.join();
            }
            primary.kill();

            standby.millrace("standby", "promote", "--force").assertSucceeded();

            assertThat(done(target.listConsumerGroupOffsets("reader").partitionsToOffsetAndMetadata()))
                    .containsExactly(Map.entry(INDEX, new OffsetAndMetadata(1)));
            List<String> kept = committed(standby, INDEX.topic());
            assertThat(kept).startsWith(beforeCut.toArray(String[]::new));
            assertThat(committed(standby, kept.getLast())).containsExactly(kept.getLast());
        }
    }

    /** One transaction writes the name of each new topic to that topic and to the index, so a cut needs both. */
    private void createUntilStopped(Region primary, Admin admin) {
        try (var producer = primary.clients().producer(Map.of("transactional.id", "creator"))) {
            producer.initTransactions();
            while (!stops) {
                String name = "new" + created.size();
                create(admin, List.of(name));
                producer.beginTransaction();
                var _ = producer.send(new ProducerRecord<>(name, name));
                var _ = producer.send(new ProducerRecord<>(INDEX.topic(), name));
                producer.commitTransaction();
                created.add(name);
                LockSupport.parkNanos(PAUSE.toNanos());
            }
        }
    }

    private static void create(Admin admin, List<String> topics) {
        done(admin.createTopics(topics.stream()
                        .map(name -> new NewTopic(name, 1, (short) 1))
                        .toList())
                .all());
    }

    private static List<String> committed(Region region, String topic) {
        return region.clients().readCommitted(topic, 1).stream()
                .map(ConsumerRecord::value)
                .toList();
    }
}
