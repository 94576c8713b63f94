package io.millrace.console.records;

import io.millrace.console.records.NewestMatches.Position;
import io.millrace.console.view.Basis;
import io.millrace.console.view.ConsoleException;
import io.millrace.console.view.ConsoleRequest;
import io.millrace.console.view.ConsoleView;
import io.millrace.console.view.JsonObject;
import io.millrace.insight.lag.LeaderLogs.Range;
import io.millrace.insight.lag.StartPoint;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;

/**
 * Reads records of a topic. Each request reads for a limited time and returns a cursor, with which the page continues: that
 * way a search through millions of records shows its progress, and ends when the page stops asking.
 */
public record RecordsPage(ConsoleView view) {
    private static final int RECORDS_MAX = 500;
    private static final int RECORDS_DEFAULT = 50;
    private static final int WINDOW_MIN = 16;
    /** One partition of a cursor: index, next offset and end offset; in a backward search also the timestamp at that end. */
    private static final Pattern POSITION = Pattern.compile("(\\d{1,9}):(\\d{1,18}):(\\d{1,18})(?::(-?\\d{1,19}))?");

    public JsonObject read(ConsoleRequest request) throws ConsoleException, IOException {
        List<TopicPartition> partitions = partitions(request);
        int limit = Math.clamp(request.number("limit", RECORDS_DEFAULT), 1, RECORDS_MAX);
        Map<TopicPartition, Range> logs = view.ranges(partitions);
        Map<TopicPartition, Range> stable = stable(logs);
        Map<TopicPartition, Range> unread = unread(request, stable, limit);
        try {
            RecordQuery query = new RecordQuery(view, request);
            JsonObject found = request.flag("backwards")
                    ? backwards(request, query, unread, limit)
                    : forwards(request, query, unread, limit);
            return found.put(
                            "left",
                            unread.values().stream()
                                    .mapToLong(range -> Math.max(0, range.end() - range.start()))
                                    .sum())
                    .put(
                            "heldBack",
                            stable.entrySet().stream()
                                    .filter(log -> !log.getValue().equals(logs.get(log.getKey())))
                                    .count())
                    .put(Basis.ofTopic(view, request.text("topic")))
                    .put("unavailable", partitions.size() - unread.size());
        } catch (IllegalArgumentException invalidFilter) {
            throw new ConsoleException(String.valueOf(invalidFilter.getMessage()));
        } catch (UncheckedIOException withoutSchemaOrMemory) {
            throw withoutSchemaOrMemory.getCause();
        }
    }

    /** Ends each log before its first open transaction. */
    private Map<TopicPartition, Range> stable(Map<TopicPartition, Range> logs) throws IOException {
        Map<TopicPartition, Range> stable = new HashMap<>();
        view.stableEnds(logs.keySet()).forEach((id, end) -> {
            Range log = Objects.requireNonNull(logs.get(id));
            stable.put(id, new Range(log.start(), Math.min(log.end(), Math.max(log.start(), end))));
        });
        return stable;
    }

    private JsonObject forwards(ConsoleRequest request, RecordQuery query, Map<TopicPartition, Range> unread, int limit)
            throws IOException {
        String from = request.find("from").orElse("newest");
        RecordMatches matches = new RecordMatches(query, limit, from.equals("newest") || from.equals("live"));
        RecordScan scan = new RecordScan(view, matches);
        scan.run(unread);
        return query.json(matches.found()).put("at", cursor(unread, Map.of())).put("scanned", scan.scanned());
    }

    private JsonObject backwards(
            ConsoleRequest request, RecordQuery query, Map<TopicPartition, Range> unread, int limit)
            throws ConsoleException, IOException {
        Map<Integer, Long> times = new HashMap<>();
        POSITION.matcher(request.find("at").orElse(""))
                .results()
                .filter(at -> at.group(4) != null)
                .forEach(at -> times.put(Integer.valueOf(at.group(1)), Long.valueOf(at.group(4))));
        List<Position> positions = new ArrayList<>();
        unread.forEach((id, range) ->
                positions.add(new Position(id, range, times.getOrDefault(id.partition(), NewestMatches.UNKNOWN_MS))));
        NewestMatches newest = new NewestMatches(positions, limit);
        long window = request.number("window", Math.max(WINDOW_MIN, limit / Math.max(1, positions.size())));
        BackwardScan scan = new BackwardScan(view, query, limit, window);
        scan.run(newest);
        for (Position position : positions) {
            unread.put(position.id(), position.unread());
            if (position.unreadMs() != NewestMatches.UNKNOWN_MS) {
                times.put(position.id().partition(), position.unreadMs());
            }
        }
        return query.json(newest.found())
                .put("at", cursor(unread, times))
                .put("window", scan.window())
                .put("scanned", positions.stream().mapToLong(Position::scanned).sum())
                .put("unreadMs", newest.unreadMs())
                .put("complete", newest.isComplete());
    }

    /** A search keeps the end offsets of its first request, so that it ends although the topic grows. */
    private Map<TopicPartition, Range> unread(ConsoleRequest request, Map<TopicPartition, Range> logs, int limit)
            throws ConsoleException, IOException {
        Map<Integer, Range> cursor = new HashMap<>();
        POSITION.matcher(request.find("at").orElse(""))
                .results()
                .forEach(at -> cursor.put(
                        Integer.valueOf(at.group(1)),
                        new Range(Long.parseLong(at.group(2)), Long.parseLong(at.group(3)))));
        boolean live = request.find("from").orElse("").equals("live");
        Map<TopicPartition, Range> unread = new TreeMap<>(Comparator.comparingInt(TopicPartition::partition));
        for (var available : logs.entrySet()) {
            TopicPartition id = available.getKey();
            Range log = available.getValue();
            Range before = cursor.get(id.partition());
            if (before == null) {
                unread.put(id, requested(request, id, log, limit));
            } else {
                unread.put(id, new Range(Math.max(log.start(), before.start()), live ? log.end() : before.end()));
            }
        }
        unread.keySet().forEach(id -> cursor.remove(id.partition()));
        if (!cursor.isEmpty()) {
            // A new cursor would lose their positions.
            throw new IOException("No leader answers for the partitions " + cursor.keySet() + ". Continue in a moment");
        }
        return unread;
    }

    private List<TopicPartition> partitions(ConsoleRequest request) throws ConsoleException {
        List<TopicPartition> all = ConsoleView.partitions(view.topic(request.text("topic"), AclOperation.READ));
        long wanted = request.number("partition", -1);
        if (wanted >= all.size()) {
            throw new ConsoleException("The topic has only " + all.size() + " partitions, the first one is 0");
        }
        return wanted < 0 ? all : List.of(all.get((int) wanted));
    }

    /** Backwards, an offset names the last record and not the first. */
    private Range requested(ConsoleRequest request, TopicPartition id, Range log, int limit)
            throws ConsoleException, IOException {
        long end = log.end();
        return switch (request.flag("backwards") ? request.find("from").orElse("newest") : "") {
            case "newest" -> new Range(log.start(), end);
            case "offset" -> new Range(log.start(), Math.clamp(request.number("value", end), -1, end - 1) + 1);
            default -> new Range(view.offsetOf(start(request, limit), id, log), end);
        };
    }

    private static StartPoint start(ConsoleRequest request, int limit) throws ConsoleException {
        return switch (request.find("from").orElse("newest")) {
            case "newest" -> new StartPoint.Last(limit);
            case "live" -> new StartPoint.End();
            case "oldest" -> new StartPoint.Beginning();
            case "offset" -> new StartPoint.Offset(request.number("value", 0));
            case "time" -> new StartPoint.Time(request.number("value", 0));
            default -> throw new ConsoleException("Choose where to start reading");
        };
    }

    private static String cursor(Map<TopicPartition, Range> unread, Map<Integer, Long> times) {
        return unread.entrySet().stream()
                .map(at -> at.getKey().partition() + ":" + at.getValue().start() + ":"
                        + at.getValue().end()
                        + Optional.ofNullable(times.get(at.getKey().partition()))
                                .map(time -> ":" + time)
                                .orElse(""))
                .collect(Collectors.joining(","));
    }
}
