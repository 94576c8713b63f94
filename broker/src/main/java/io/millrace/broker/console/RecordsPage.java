package io.millrace.broker.console;

import io.millrace.broker.lag.LeaderLogs.Range;
import java.io.IOException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;

/**
 * Reads records of a topic. Each request reads for a limited time and returns a cursor, with which the page continues: that
 * way a search through millions of records shows its progress, and ends when the page stops asking.
 */
final class RecordsPage {
    private static final int RECORDS_MAX = 500;
    private static final int RECORDS_DEFAULT = 50;
    private static final long NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(800);
    private static final int PREVIEW_BYTES = 2_000;
    private static final int FULL_BYTES = 1 << 20;

    private final ConsoleView view;

    RecordsPage(ConsoleView view) {
        this.view = view;
    }

    /** A record that was found, with what it is sorted by. */
    record Found(long timestamp, JsonObject json) {}

    JsonObject read(ConsoleRequest request) throws ConsoleException, IOException {
        List<TopicPartition> partitions = partitions(request);
        Map<TopicPartition, Range> ranges = view.leaders().ranges(partitions);
        int limit = Math.clamp(request.number("limit", RECORDS_DEFAULT), 1, RECORDS_MAX);
        Optional<String> cursor = request.find("at");
        boolean newest =
                cursor.isEmpty() && request.find("from").orElse("newest").equals("newest");
        Map<TopicPartition, Long> positions = new TreeMap<>(Comparator.comparingInt(TopicPartition::partition));
        for (TopicPartition partition : partitions) {
            Range range = ranges.get(partition);
            if (range != null) {
                positions.put(partition, start(request, partition, range, limit));
            }
        }
        cursor.ifPresent(text -> moveTo(text, positions, ranges));
        RecordScan scan = new RecordScan(
                view.leaders(),
                new TextFilter(request.find("text").orElse("")),
                request.flag("full") ? FULL_BYTES : PREVIEW_BYTES,
                System.nanoTime() + NANOS_MAX);
        List<Found> found = scan.run(positions, ranges, newest ? Integer.MAX_VALUE : limit);
        found.sort(Comparator.comparingLong(Found::timestamp));
        List<Found> shown = newest && found.size() > limit ? found.subList(found.size() - limit, found.size()) : found;
        return new JsonObject()
                .put("records", shown.stream().map(Found::json).toList())
                .put("at", text(positions))
                .put("scanned", scan.scanned())
                .put("left", left(positions, ranges));
    }

    private List<TopicPartition> partitions(ConsoleRequest request) throws ConsoleException {
        List<TopicPartition> all = TopicsPage.partitions(view.topic(request.text("topic")));
        long wanted = request.number("partition", -1);
        if (wanted >= all.size()) {
            throw new ConsoleException("The topic has only " + all.size() + " partitions, the first one is 0");
        }
        return wanted < 0 ? all : List.of(all.get((int) wanted));
    }

    private long start(ConsoleRequest request, TopicPartition partition, Range range, int limit)
            throws ConsoleException, IOException {
        long start = switch (request.find("from").orElse("newest")) {
            case "newest" -> range.end() - limit;
            case "live" -> range.end();
            case "oldest" -> range.start();
            case "offset" -> request.number("value", range.start());
            case "time" -> view.leaders().offsetAt(partition, request.number("value", 0));
            default -> throw new ConsoleException("Choose where to start reading");
        };
        return Math.clamp(start, range.start(), Math.max(range.start(), range.end()));
    }

    /** Continues at a cursor: PARTITION:OFFSET,... Partitions that it does not name start as usual. */
    private static void moveTo(String cursor, Map<TopicPartition, Long> positions, Map<TopicPartition, Range> ranges) {
        Map<Integer, Long> offsets = new HashMap<>();
        for (String part : cursor.split(",", -1)) {
            if (part.matches("\\d{1,9}:\\d{1,18}")) {
                int colon = part.indexOf(':');
                offsets.put(Integer.valueOf(part.substring(0, colon)), Long.valueOf(part.substring(colon + 1)));
            }
        }
        positions.replaceAll((partition, start) -> {
            Range range = ranges.getOrDefault(partition, new Range(start, start));
            return Math.max(range.start(), offsets.getOrDefault(partition.partition(), start));
        });
    }

    private static String text(Map<TopicPartition, Long> positions) {
        return positions.entrySet().stream()
                .map(position -> position.getKey().partition() + ":" + position.getValue())
                .collect(Collectors.joining(","));
    }

    /** Number of offsets behind the cursor. */
    private static long left(Map<TopicPartition, Long> positions, Map<TopicPartition, Range> ranges) {
        return positions.entrySet().stream()
                .mapToLong(position -> Math.max(
                        0,
                        ranges.getOrDefault(position.getKey(), new Range(0, 0)).end() - position.getValue()))
                .sum();
    }
}
