package io.millrace.console.records;

import io.millrace.console.records.RecordQuery.Match;
import io.millrace.insight.lag.LeaderLogs.Range;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;

/**
 * Decides which partition a backward search reads next, and keeps the newest matches of one request. A match that does not fit becomes
 * unread again, with all records below it, so that the next request loses and repeats nothing. Pure; used by one thread.
 */
final class NewestMatches {
    /** The time of a partition of which nothing has been read. */
    static final long UNKNOWN_MS = Long.MAX_VALUE;

    /** The progress in one partition. */
    static final class Position {
        private final TopicPartition id;
        private final long start;
        private final long firstEnd;
        /** From the highest offset to the lowest. */
        private final Deque<Match> matches = new ArrayDeque<>();

        private long end;
        private long unreadMs;
        private long scanned;
        private boolean rewound;

        /** @param unreadMs the timestamp at the end of the unread records */
        Position(TopicPartition id, Range unread, long unreadMs) {
            this.id = id;
            this.start = unread.start();
            this.firstEnd = Math.max(unread.start(), unread.end());
            this.end = firstEnd;
            this.unreadMs = unreadMs;
        }

        TopicPartition id() {
            return id;
        }

        Range unread() {
            return new Range(start, end);
        }

        long unreadMs() {
            return unreadMs;
        }

        /** Leaves out the records that have become unread again. */
        long scanned() {
            return Math.min(scanned, firstEnd - end);
        }
    }

    /**
     * The result of reading the last unread records of a partition.
     *
     * @param from the offset from which on all matches are known
     * @param timestampMs that of a record next to this offset
     * @param matches in the order of their offsets
     */
    record Step(long from, long timestampMs, long scanned, List<Match> matches) {}

    private final List<Position> positions;
    private final int limit;
    private int count;
    private long bytes;

    NewestMatches(List<Position> positions, int limit) {
        this.positions = positions;
        this.limit = limit;
    }

    /** Empty if no unread record can be among the newest matches. */
    Optional<Position> next() {
        long oldestMs = oldestWantedMs();
        return positions.stream()
                .filter(position -> position.start < position.end && !position.rewound)
                .max(Comparator.comparingLong(Position::unreadMs))
                .filter(position -> position.unreadMs > oldestMs);
    }

    /** Older records need not be decoded, because there is no room for them. */
    long oldestWantedMs() {
        return count < limit && bytes < RecordQuery.RESPONSE_BYTES_MAX
                ? Long.MIN_VALUE
                : withOldestMatch().matches.getLast().timestamp();
    }

    void add(Position position, Step step) {
        position.end = step.from();
        position.unreadMs = step.timestampMs();
        position.scanned += step.scanned();
        for (Match match : step.matches().reversed()) {
            position.matches.addLast(match);
            count++;
            bytes += match.bytes();
        }
        while (count > 1 && hasSurplus()) {
            Position oldest = withOldestMatch();
            Match dropped = oldest.matches.removeLast();
            oldest.end = dropped.offset() + 1;
            oldest.unreadMs = dropped.timestamp();
            oldest.rewound = true;
            count--;
            bytes -= dropped.bytes();
        }
    }

    /** The last match may cross the limit of bytes. */
    private boolean hasSurplus() {
        return count > limit || bytes - withOldestMatch().matches.getLast().bytes() >= RecordQuery.RESPONSE_BYTES_MAX;
    }

    private Position withOldestMatch() {
        return positions.stream()
                .filter(position -> !position.matches.isEmpty())
                .min(Comparator.comparing(position -> position.matches.getLast(), RecordQuery.OLDEST_FIRST))
                .orElseThrow();
    }

    Collection<Match> found() {
        return positions.stream().flatMap(position -> position.matches.stream()).toList();
    }

    /** Whether the matches are as many as wanted, and the newest ones. */
    boolean isComplete() {
        return count == limit && next().isEmpty();
    }

    /** The newest timestamp that unread records are expected to have. */
    long unreadMs() {
        return positions.stream()
                .filter(position -> position.start < position.end)
                .mapToLong(Position::unreadMs)
                .max()
                .orElse(-1);
    }
}
