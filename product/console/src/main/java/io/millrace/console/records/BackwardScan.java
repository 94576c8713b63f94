package io.millrace.console.records;

import io.millrace.console.records.NewestMatches.Position;
import io.millrace.console.records.NewestMatches.Step;
import io.millrace.console.records.RecordQuery.Match;
import io.millrace.console.view.ConsoleView;
import io.millrace.insight.lag.LeaderLogs.Range;
import io.millrace.network.user.ThrottledException;
import io.millrace.protocol.records.FetchedBatches;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.record.internal.Record;

/**
 * Reads partitions from their newest records to the oldest. A log can be read only forwards, so each step reads a window of offsets
 * below the previous one. Windows grow while they are quick and have few matches. One that cannot be read to its end, for lack of time or
 * quota or because of damage, does not count, and the next one is smaller. Used once, by one thread.
 */
final class BackwardScan {
    private static final long WINDOW_MAX = 1L << 32;
    private static final long QUICK_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    /** No step starts after this time. */
    private static final long NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(500);

    private final ConsoleView view;
    private final RecordQuery query;
    private final int limit;
    private long window;

    /** @param window the number of offsets in the first step */
    BackwardScan(ConsoleView view, RecordQuery query, int limit, long window) {
        this.view = view;
        this.query = query;
        this.limit = limit;
        this.window = Math.clamp(window, 1, WINDOW_MAX);
    }

    /** The size with which the next request continues. */
    long window() {
        return window;
    }

    /** @throws IOException if not even one record can be read. After some progress, the next request meets the failure */
    void run(NewestMatches newest) throws IOException {
        long startNanos = System.nanoTime();
        boolean progress = false;
        for (Optional<Position> next = newest.next(); next.isPresent(); next = newest.next()) {
            try {
                if (!step(newest, next.get())) {
                    return;
                }
                progress = true;
            } catch (IOException e) {
                if (e instanceof ThrottledException || window == 1) {
                    if (progress) {
                        return;
                    }
                    throw e;
                }
                window = 1;
            }
            if (System.nanoTime() - startNanos > NANOS_MAX) {
                return;
            }
        }
    }

    private boolean step(NewestMatches newest, Position position) throws IOException {
        long startNanos = System.nanoTime();
        long end = position.unread().end();
        long from = Math.max(position.unread().start(), end - window);
        WindowMatches matches = new WindowMatches(from, position.unreadMs(), newest.oldestWantedMs());
        Map<TopicPartition, Range> unread = new HashMap<>(Map.of(position.id(), new Range(from, end)));
        new RecordScan(view, matches).run(unread);
        long reached = unread.values().iterator().next().start();
        if (reached < end) {
            window = Math.max(1, (reached - from) / 2);
            return false;
        }
        newest.add(position, new Step(matches.from, matches.timestampMs, matches.scanned, List.copyOf(matches.found)));
        if (matches.from > from) {
            window = Math.min(window, limit);
        } else if (matches.found.size() < limit / 2 + 1
                && position.unread().start() < from
                && System.nanoTime() - startNanos < QUICK_NANOS) {
            window = Math.min(WINDOW_MAX, 2 * window);
        }
        return true;
    }

    /** Keeps the last matches of a window. Whatever precedes a record that is left out stays unread. */
    private final class WindowMatches implements FetchedBatches.Visitor {
        private final long oldestWantedMs;
        private final Deque<Match> found = new ArrayDeque<>();
        private long from;
        private long timestampMs;
        private long scanned;
        private long bytes;

        WindowMatches(long from, long timestampMs, long oldestWantedMs) {
            this.from = from;
            this.timestampMs = timestampMs;
            this.oldestWantedMs = oldestWantedMs;
        }

        @Override
        public boolean visit(int partition, Record entry) {
            if (scanned++ == 0) {
                timestampMs = entry.timestamp();
            }
            if (entry.timestamp() < oldestWantedMs) {
                found.clear();
                bytes = 0;
                leaveUnread(entry.offset(), entry.timestamp());
            } else {
                query.match(partition, entry).ifPresent(this::add);
            }
            return true;
        }

        private void add(Match match) {
            found.addLast(match);
            bytes += match.bytes();
            while (found.size() > limit || bytes - found.getFirst().bytes() >= RecordQuery.RESPONSE_BYTES_MAX) {
                Match dropped = found.removeFirst();
                bytes -= dropped.bytes();
                leaveUnread(dropped.offset(), dropped.timestamp());
            }
        }

        private void leaveUnread(long offset, long itsTimestampMs) {
            from = offset + 1;
            timestampMs = itsTimestampMs;
        }

        @Override
        public long heapBytes(long recordBytes, long headerBytes) {
            return query.heapBytes(recordBytes, headerBytes);
        }
    }
}
