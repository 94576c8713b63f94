package io.millrace.sql.continuous.chain;

import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Tracks the time before which other queries will write no more rows into a topic.
 *
 * <p>The timestamps of rows cannot show that. A query mixes partitions that it has read to different times, a window's row is as old as its window
 * is long, and a stopped query writes old rows later. So the time comes from the first topic of the chain, and passes through each query: it counts
 * for the reader of an output once that reader has reached the end that the output had then.
 */
public final class UpstreamWatermark {
    /** No query writes into the topic, or all rows of the former ones are read. */
    public static final long UNLIMITED = Long.MAX_VALUE;

    /** A longer time without news may hide an outage. */
    private static final long OBSERVATION_GAP_MAX_MS = 5_000;

    private static final int MARKS_MAX = 1_000;
    private static final long NEVER = -1;

    /** All rows before this time lie before these offsets. */
    private record Mark(long timeMs, Map<Integer, Long> ends) {}

    /** The progress of one group through the marks of its input. */
    private static final class Reader {
        final Deque<Mark> ahead = new ArrayDeque<>();
        Set<String> writers = Set.of();
        long reachedMs = UNLIMITED;

        void expect(Set<String> groups) {
            if (!writers.containsAll(groups)) {
                ahead.clear();
                reachedMs = 0;
            }
            writers = groups;
        }

        void add(Mark mark) {
            if (ahead.size() == MARKS_MAX) {
                ahead.removeLast();
            }
            ahead.add(mark);
        }

        long advance(Map<Integer, Long> offsets) {
            while (!ahead.isEmpty()
                    && ahead.getFirst().ends().entrySet().stream()
                            .allMatch(end -> offsets.getOrDefault(end.getKey(), 0L) >= end.getValue())) {
                reachedMs = ahead.removeFirst().timeMs();
            }
            return reachedMs;
        }
    }

    /** The last observation of a partition of a query's input. */
    private record Source(long end, long timeMs, long atMs, long quietSinceMs) {}

    private final String topic;
    private final long graceMs;
    private final long idleMs;
    private final Reader own = new Reader();
    private final Map<String, Reader> readers = new HashMap<>();
    private final Map<String, Map<Integer, Source>> sources = new HashMap<>();

    public UpstreamWatermark(String topic, long graceMs, long idleMs) {
        this.topic = topic;
        this.graceMs = graceMs;
        this.idleMs = idleMs;
    }

    /** Holds the time back until new queries have been observed. */
    public void expect(Collection<UpstreamQuery> queries) {
        Set<String> groups = queries.stream().map(UpstreamQuery::group).collect(Collectors.toSet());
        readers.keySet().retainAll(groups);
        sources.keySet().retainAll(groups);
        own.expect(writers(queries, topic));
        queries.forEach(query -> reader(query).expect(writers(queries, query.input())));
    }

    /**
     * Notes the state of all queries of the chain.
     *
     * @param ends the high watermarks of the topic and of all inputs. They must be read after the offsets of the queries, and after {@code atMs}
     */
    public void observe(Collection<UpstreamQuery> queries, Map<String, Map<Integer, Long>> ends, long atMs) {
        expect(queries);
        Map<String, Long> written = new HashMap<>();
        for (UpstreamQuery query : queries) {
            written.merge(
                    query.output(), writtenUntil(query, ends.getOrDefault(query.input(), Map.of()), atMs), Math::min);
        }
        own.add(new Mark(written.getOrDefault(topic, UNLIMITED), ends.getOrDefault(topic, Map.of())));
        queries.forEach(query -> reader(query)
                .add(new Mark(
                        written.getOrDefault(query.input(), UNLIMITED), ends.getOrDefault(query.input(), Map.of()))));
    }

    /** Returns the time before which a reader of the topic at these offsets has seen all rows. */
    public long completeUntil(Map<Integer, Long> offsets) {
        return own.advance(offsets);
    }

    private long writtenUntil(UpstreamQuery query, Map<Integer, Long> ends, long atMs) {
        long readMs = reader(query).advance(query.offsets());
        if (readMs == UNLIMITED) {
            List<Long> times = ends.entrySet().stream()
                    .map(end -> sourceTime(query, end.getKey(), end.getValue(), atMs))
                    .toList();
            readMs = Math.max(0, times.stream().min(Long::compare).orElse(0L) - graceMs);
        }
        return query.windowMs() == 0 ? readMs : Math.max(query.writtenUntilMs(), readMs - readMs % query.windowMs());
    }

    /** The clock replaces the time of an idle partition. The offset of a query with windows reaches the end only if none of them is open. */
    private long sourceTime(UpstreamQuery query, int partition, long end, long atMs) {
        Map<Integer, Source> partitions = sources.computeIfAbsent(query.group(), _ -> new HashMap<>());
        Source last = partitions.get(partition);
        long timeMs = query.timesMs().getOrDefault(partition, 0L);
        long quietSinceMs = NEVER;
        long idleAtMs = 0;
        if (last != null
                && query.offsets().getOrDefault(partition, 0L) >= last.end()
                && timeMs == last.timeMs()
                && atMs - last.atMs() <= OBSERVATION_GAP_MAX_MS) {
            quietSinceMs = last.quietSinceMs() == NEVER ? last.atMs() : last.quietSinceMs();
            idleAtMs = last.atMs() - quietSinceMs >= idleMs ? last.atMs() : 0;
        }
        partitions.put(partition, new Source(end, timeMs, atMs, quietSinceMs));
        return query.windowMs() == 0 ? Math.max(timeMs, idleAtMs) : idleAtMs;
    }

    private Reader reader(UpstreamQuery query) {
        return readers.computeIfAbsent(query.group(), _ -> new Reader());
    }

    private static Set<String> writers(Collection<UpstreamQuery> queries, String output) {
        return queries.stream()
                .filter(query -> query.output().equals(output))
                .map(UpstreamQuery::group)
                .collect(Collectors.toSet());
    }
}
