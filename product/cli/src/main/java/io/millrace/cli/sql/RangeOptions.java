package io.millrace.cli.sql;

import io.millrace.api.find.TopicPattern;
import io.millrace.cli.command.CliException;
import io.millrace.cli.command.ClientOptions;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.record.ConsumeCommand;
import io.millrace.cli.record.PointOption;
import io.millrace.cli.record.ReadEnds;
import io.millrace.cli.record.TimeSearch;
import io.millrace.formats.TimeRange;
import io.millrace.insight.lag.StartPoint;
import io.millrace.sql.Engine;
import io.millrace.sql.FetchedRanges;
import io.millrace.sql.MissingFields;
import io.millrace.sql.Query;
import io.millrace.sql.RecordSource;
import io.millrace.sql.TableUse;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.PartitionInfo;
import org.apache.kafka.common.TopicPartition;
import picocli.CommandLine.Option;

/** Selects the offsets that a query reads. */
final class RangeOptions {
    /** A poll by itself costs as much as 500 small records. */
    private static final int POLL_RECORDS = 2048;

    @Option(
            names = {"-f", "--from"},
            paramLabel = "START",
            description =
                    "Where to start in each topic, as for consume: 1h, 2026-01-31, 42 or -10. Tables of latest records start at the beginning. With --into, only for the first start.")
    String from = "beginning";

    @Option(
            names = "--to",
            paramLabel = "END",
            description = "Where to stop. It includes an offset, and excludes a time.")
    String to = "end";

    /** The records only show which fields exist, so an open transaction may end them. */
    private boolean isSample;

    /** Returns the newest records of each partition, unless this range has all records anyway. */
    Optional<RangeOptions> newestIfLimited() {
        var newest = new RangeOptions();
        boolean isWhole = from.equals(newest.from) && to.equals(newest.to);
        newest.isSample = true;
        newest.from = "-" + MissingFields.NEWEST_RECORDS;
        return isWhole ? Optional.empty() : Optional.of(newest);
    }

    /** Fixes the offsets of all topics of the query at one moment. */
    Function<TableUse, RecordSource> resolve(Query query, ClientOptions client, Engine engine) {
        StartPoint start = PointOption.parse("--from", from);
        StartPoint end = PointOption.parse("--to", to);
        PointOption.requireOrder(start, end);
        Map<TableUse, RecordSource> sources = new HashMap<>();
        if (!query.tables().isEmpty()) {
            Map<String, Object> config = consumerConfig(client);
            config.putIfAbsent(ConsumerConfig.MAX_POLL_RECORDS_CONFIG, POLL_RECORDS);
            var search = new TimeSearch(config, client.timeoutMs());
            try (var consumer = new KafkaConsumer<byte[], byte[]>(config)) {
                Map<String, List<TopicPartition>> byTable = new LinkedHashMap<>();
                query.tables()
                        .forEach(table -> byTable.computeIfAbsent(table.topic(), _ -> partitions(consumer, table)));
                List<TopicPartition> all = byTable.values().stream()
                        .flatMap(List::stream)
                        .distinct()
                        .toList();
                ReadEnds ends = isSample
                        ? new ReadEnds(consumer.endOffsets(all))
                        : PointOption.readEnds(consumer, all, end, false, search);
                TimeRange times = PointOption.times(start, end);
                for (TableUse table : query.tables()) {
                    Map<TopicPartition, Long> starts = PointOption.offsets(
                            consumer,
                            Objects.requireNonNull(byTable.get(table.topic())),
                            table.latest() ? new StartPoint.Beginning() : start,
                            search);
                    sources.put(
                            table,
                            new FetchedRanges(
                                            starts,
                                            ends.offsets(),
                                            table.latest() ? times.withoutStart() : times,
                                            () -> new KafkaConsumer<>(config),
                                            Duration.ofMillis(client.timeoutMs()),
                                            engine::requireNotCancelled)
                                    .filter(next -> !ends.skips(next)));
                }
            }
        }
        return table -> Objects.requireNonNull(sources.get(table));
    }

    private static List<TopicPartition> partitions(KafkaConsumer<?, ?> consumer, TableUse table) {
        List<PartitionInfo> partitions =
                table.isPattern() ? matching(consumer, table.topic()) : consumer.partitionsFor(table.topic());
        if (partitions.isEmpty()) {
            throw CliException.topicNotFound(table.topic());
        }
        return partitions.stream()
                .map(info -> new TopicPartition(info.topic(), info.partition()))
                .toList();
    }

    private static List<PartitionInfo> matching(KafkaConsumer<?, ?> consumer, String text) {
        if (!TopicPattern.isValid(text)) {
            throw CliException.usage("The pattern '" + text + "' is longer than the name of a topic can be.");
        }
        var pattern = new TopicPattern(text);
        List<PartitionInfo> partitions = consumer.listTopics().values().stream()
                .flatMap(List::stream)
                .filter(info -> pattern.matches(info.topic()))
                .toList();
        if (partitions.isEmpty()) {
            throw new CliException(ExitCode.NOT_FOUND, pattern.noMatch());
        }
        return partitions;
    }

    static Map<String, Object> consumerConfig(ClientOptions client) {
        Map<String, Object> config = new HashMap<>(ConsumeCommand.consumerConfig(client, null));
        config.putIfAbsent(ConsumerConfig.RECEIVE_BUFFER_CONFIG, -1);
        // Closing a consumer waits for its fetch beyond the end.
        config.putIfAbsent(ConsumerConfig.FETCH_MAX_WAIT_MS_CONFIG, 10);
        config.putIfAbsent(ConsumerConfig.ENABLE_METRICS_PUSH_CONFIG, false);
        // The properties file of an application must neither change the result, nor move the application's offsets.
        config.put(ConsumerConfig.ISOLATION_LEVEL_CONFIG, "read_committed");
        config.put(ConsumerConfig.AUTO_OFFSET_RESET_CONFIG, "none");
        config.put(ConsumerConfig.ENABLE_AUTO_COMMIT_CONFIG, false);
        config.remove(ConsumerConfig.GROUP_ID_CONFIG);
        return config;
    }
}
