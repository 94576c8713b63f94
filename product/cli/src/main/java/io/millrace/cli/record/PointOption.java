package io.millrace.cli.record;

import io.millrace.cli.command.CliException;
import io.millrace.formats.TimeRange;
import io.millrace.insight.lag.LeaderLogs.Range;
import io.millrace.insight.lag.StartPoint;
import java.time.Instant;
import java.time.ZoneId;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.OffsetAndTimestamp;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/** Parses the value of {@code --from} or {@code --to}, and finds its offsets. */
public final class PointOption {
    private PointOption() {}

    /** @throws CliException with the option's name and the valid values */
    public static StartPoint parse(String option, String text) {
        try {
            return StartPoint.parse(text, Instant.now(), ZoneId.systemDefault());
        } catch (IllegalArgumentException e) {
            throw CliException.usage(option + ": " + e.getMessage() + '.', e);
        }
    }

    /** Parses an option that takes only an age or a time, and returns it in ms. */
    public static long parseTime(String option, String text) {
        String expected =
                option + " must be an age (90s, 15m, 2h, 7d) or a time (2026-01-31, 2026-01-31T12:00:00Z), not '" + text
                        + "'.";
        try {
            if (StartPoint.parse(text, Instant.now(), ZoneId.systemDefault()) instanceof StartPoint.Time time) {
                return time.timestampMs();
            }
        } catch (StartPoint.WrongUnitException e) {
            throw CliException.usage(option + ": " + e.getMessage() + '.', e);
        } catch (IllegalArgumentException e) {
            throw CliException.usage(expected, e);
        }
        throw CliException.usage(expected);
    }

    public static void requireOrder(StartPoint from, @Nullable StartPoint to) {
        if (from instanceof StartPoint.Time start
                && to instanceof StartPoint.Time end
                && end.timestampMs() < start.timestampMs()) {
            throw CliException.usage("--to is earlier than --from. For ages, write for example --from 2h --to 1h.");
        }
    }

    /** The offsets of {@code --from} for a reader that waits for new records. An offset or a time can lie beyond the last stable offset. */
    public static Map<TopicPartition, Long> startOffsets(
            Consumer<?, ?> consumer, Collection<TopicPartition> partitions, StartPoint from, TimeSearch search) {
        Map<TopicPartition, Long> starts = offsets(consumer, partitions, from, search);
        if (search.readsCommitted() && (from instanceof StartPoint.Offset || from instanceof StartPoint.Time)) {
            TimeSearch inAll = search.withUncommitted();
            try (var uncommitted = inAll.openConsumer()) {
                offsets(uncommitted, partitions, from, inAll)
                        .forEach((id, offset) -> starts.merge(id, offset, Math::max));
            }
        }
        return starts;
    }

    /** The timestamps that the two options select. */
    public static TimeRange times(StartPoint from, @Nullable StartPoint to) {
        return TimeRange.of(from.time(), to == null ? OptionalLong.empty() : to.time());
    }

    /**
     * The offsets after the last records that {@code --to} can include. For a time, those are the ends: see {@link TimeRange}.
     *
     * @param inGroup true if the reader commits its position, so that it must skip no record
     * @throws CliException if an open transaction keeps the reader from committed records before these offsets
     */
    public static ReadEnds readEnds(
            Consumer<?, ?> consumer,
            Collection<TopicPartition> partitions,
            StartPoint to,
            boolean inGroup,
            TimeSearch search) {
        if (!search.readsCommitted()) {
            return new ReadEnds(ends(consumer, partitions, to, search));
        }
        try (var uncommitted = search.withUncommitted().openConsumer()) {
            TimeRange times = TimeRange.of(OptionalLong.empty(), to.time());
            Map<TopicPartition, Long> first = ends(uncommitted, partitions, to, search);
            // This wait also lets the markers arrive of a transaction that has committed just before the command.
            Map<TopicPartition, Long> ends = StableEnds.await(consumer, first, times, search);
            if (!(to instanceof StartPoint.End || to instanceof StartPoint.Time)) {
                return new ReadEnds(ends);
            }
            if (inGroup) {
                return new ReadEnds(consumer.endOffsets(partitions));
            }
            ReadEnds cut = TransactionCut.take(partitions, search);
            return new ReadEnds(
                    cut.offsets().equals(first) ? ends : StableEnds.await(consumer, cut.offsets(), times, search),
                    cut.undecided());
        }
    }

    private static Map<TopicPartition, Long> ends(
            Consumer<?, ?> consumer, Collection<TopicPartition> partitions, StartPoint to, TimeSearch search) {
        if (to instanceof StartPoint.Offset last) {
            return refusingTime(last, find(consumer, partitions, new StartPoint.Offset(last.offset() + 1), search));
        }
        return find(consumer, partitions, to instanceof StartPoint.Time ? new StartPoint.End() : to, search);
    }

    public static Map<TopicPartition, Long> offsets(
            Consumer<?, ?> consumer, Collection<TopicPartition> partitions, StartPoint point, TimeSearch search) {
        Map<TopicPartition, Long> found = find(consumer, partitions, point, search);
        return point instanceof StartPoint.Offset number ? refusingTime(number, found) : found;
    }

    /** A Unix time that is taken for an offset would silently stand for the end. */
    private static Map<TopicPartition, Long> refusingTime(StartPoint.Offset number, Map<TopicPartition, Long> found) {
        Optional<StartPoint.Time> time =
                found.values().stream().max(Long::compare).flatMap(number::asTime);
        if (time.isPresent()) {
            throw CliException.usage(
                    "The offset " + number.offset() + " is far beyond the end of the topic. For the time "
                            + Instant.ofEpochMilli(time.get().timestampMs()) + ", write @"
                            + time.get().timestampMs()
                            + ". For the end of the topic, write end.");
        }
        return found;
    }

    private static Map<TopicPartition, Long> find(
            Consumer<?, ?> consumer, Collection<TopicPartition> partitions, StartPoint point, TimeSearch search) {
        Map<TopicPartition, Long> starts =
                point instanceof StartPoint.End ? Map.of() : consumer.beginningOffsets(partitions);
        Map<TopicPartition, Long> ends = consumer.endOffsets(partitions);
        Map<TopicPartition, Long> offsets = new HashMap<>(ends);
        Map<TopicPartition, OffsetAndTimestamp> atTime = point instanceof StartPoint.Time(long timestampMs)
                ? consumer.offsetsForTimes(partitions.stream().collect(Collectors.toMap(id -> id, _ -> timestampMs)))
                : Map.of();
        offsets.replaceAll((id, end) -> {
            OffsetAndTimestamp found = atTime.get(id);
            return point.offsetIn(new Range(starts.getOrDefault(id, 0L), end), found == null ? -1 : found.offset());
        });
        return point instanceof StartPoint.Time time ? search.find(time.timestampMs(), offsets, ends) : offsets;
    }
}
