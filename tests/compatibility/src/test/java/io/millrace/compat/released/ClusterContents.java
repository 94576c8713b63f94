package io.millrace.compat.released;

import static io.millrace.compat.JavaClients.at;
import static io.millrace.compat.JavaClients.done;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.compat.JavaClients;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ConfigEntry.ConfigSource;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.jspecify.annotations.Nullable;

/** Reads a cluster's topics, configurations, committed offsets and records into comparable lines of text. */
final class ClusterContents {
    private static final String GROUP = "billing";
    /**
     * The topic whose records have fixed timestamps. Those of other topics are the time of writing and not compared.
     */
    private static final String FIXED_TIMESTAMPS_TOPIC = "orders";

    private final Admin admin;
    private final Consumer<String, String> consumer;
    private final List<String> lines = new ArrayList<>();

    private ClusterContents(Admin admin, Consumer<String, String> consumer) {
        this.admin = admin;
        this.consumer = consumer;
    }

    static List<String> read(JavaClients clients) {
        Map<String, Object> committedOnly = Map.of(
                ConsumerConfig.GROUP_ID_CONFIG,
                GROUP,
                ConsumerConfig.FETCH_MAX_WAIT_MS_CONFIG,
                20,
                ConsumerConfig.ISOLATION_LEVEL_CONFIG,
                "read_committed",
                ConsumerConfig.AUTO_OFFSET_RESET_CONFIG,
                "none");
        try (var admin = clients.admin();
                var consumer = clients.consumer(committedOnly)) {
            var contents = new ClusterContents(admin, consumer);
            contents.read();
            return contents.lines;
        }
    }

    private void read() {
        var names = new TreeSet<>(done(admin.listTopics().names()));
        var topics = new TreeMap<>(done(admin.describeTopics(names).allTopicNames()));
        topics.forEach((name, topic) ->
                lines.add("topic " + name + " " + topic.partitions().size()));
        names.forEach(this::addConfig);
        var committed = done(admin.listConsumerGroupOffsets(GROUP).partitionsToOffsetAndMetadata());
        committed.entrySet().stream()
                .map(entry ->
                        "committed " + entry.getKey() + " " + entry.getValue().offset())
                .sorted()
                .forEach(lines::add);
        topics.forEach((name, topic) -> IntStream.range(0, topic.partitions().size())
                .forEach(index -> addPartition(new TopicPartition(name, index))));
    }

    private void addConfig(String topic) {
        var resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
        at(done(admin.describeConfigs(List.of(resource)).all()), resource).entries().stream()
                .filter(entry -> entry.source() == ConfigSource.DYNAMIC_TOPIC_CONFIG)
                .sorted((a, b) -> a.name().compareTo(b.name()))
                .map(ClusterContents::text)
                .forEach(entry -> lines.add("config " + topic + " " + entry));
    }

    private static String text(ConfigEntry entry) {
        return entry.name() + "=" + entry.value();
    }

    private void addPartition(TopicPartition partition) {
        var only = List.of(partition);
        consumer.assign(only);
        long begin = at(consumer.beginningOffsets(only), partition);
        long end = at(consumer.endOffsets(only), partition);
        lines.add("partition " + partition + " " + begin + " " + end);
        consumer.seek(partition, begin);
        long deadline = System.nanoTime() + JavaClients.LIMIT.toNanos();
        while (consumer.position(partition) < end && System.nanoTime() < deadline) {
            consumer.poll(Duration.ofMillis(100)).forEach(record -> lines.add(text(partition, record)));
        }
    }

    private static String text(TopicPartition partition, ConsumerRecord<String, String> record) {
        var headers = Arrays.stream(record.headers().toArray())
                .map(header -> header.key() + "=" + new String(header.value(), UTF_8))
                .collect(Collectors.joining(","));
        long timestamp = partition.topic().equals(FIXED_TIMESTAMPS_TOPIC) ? record.timestamp() : 0;
        return ("record " + partition + " " + record.offset() + " " + timestamp + " " + orDash(record.key()) + " "
                        + orDash(record.value()) + " " + headers)
                .strip();
    }

    private static String orDash(@Nullable String text) {
        return text == null ? "-" : text;
    }
}
