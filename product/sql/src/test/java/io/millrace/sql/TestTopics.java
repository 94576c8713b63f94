package io.millrace.sql;

import io.millrace.formats.RecordDecoding;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.record.TimestampType;
import org.jspecify.annotations.Nullable;

/** Topics in memory, and an engine that queries them. */
final class TestTopics implements AutoCloseable {
    final Engine engine;
    RecordDecoding decoding = RecordDecoding.WITHOUT_REGISTRY;
    boolean skipsUndecodable;
    List<String> warnings = List.of();
    long recordsRead;

    private final Map<String, List<ConsumerRecord<byte[], byte[]>>> topics = new HashMap<>();

    TestTopics() {
        this(new Engine());
    }

    TestTopics(Engine engine) {
        this.engine = engine;
        engine.execute("SET TimeZone = 'UTC'");
    }

    /** Adds values in which single quotes stand for double quotes. */
    void values(String topic, @Nullable String... values) {
        for (String value : values) {
            add(topic, 0, 0, null, utf8(value));
        }
    }

    ConsumerRecord<byte[], byte[]> add(
            String topic, int partition, long timeMs, @Nullable String key, byte @Nullable [] value) {
        var records = topics.computeIfAbsent(topic, _ -> new ArrayList<>());
        records.add(new ConsumerRecord<>(
                topic,
                partition,
                records.size(),
                timeMs,
                TimestampType.CREATE_TIME,
                0,
                0,
                utf8(key),
                value,
                new RecordHeaders(),
                Optional.empty()));
        return records.getLast();
    }

    static byte @Nullable [] utf8(@Nullable String text) {
        return text == null ? null : text.replace('\'', '"').getBytes(StandardCharsets.UTF_8);
    }

    /** The rows as lines of CSV without quotes. */
    List<String> query(String sql) {
        Query query = Query.parse(engine, sql);
        var run = new TopicQuery(engine, query, decoding, skipsUndecodable);
        run.run(
                table -> RecordSource.of(topics.getOrDefault(table.topic(), List.of())),
                () -> engine.execute("CREATE OR REPLACE TABLE result AS FROM " + query.relation()));
        warnings = run.warnings(WarningKind.values());
        recordsRead = run.recordsRead();
        List<String> lines = new ArrayList<>();
        ResultRows.of(engine, "result").csv(true, line -> lines.add(line.replace("\"", "")));
        return lines.subList(1, lines.size());
    }

    @Override
    public void close() {
        engine.close();
    }
}
