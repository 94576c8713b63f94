package io.millrace.insight.lag;

import io.millrace.insight.lag.LeaderLogs.Range;
import io.millrace.insight.lag.UnreadSearch.Step;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/** Computes the lag of groups from their positions. Safe for any thread; may block. */
public final class ConsumerLag {
    public static final long UNKNOWN = -1;

    private static final Range NO_RANGE = new Range(UNKNOWN, UNKNOWN);
    /** Records in tiered storage come last, so that a slow store does not use up the time of the others. */
    private static final List<Step> READS =
            List.of(Step.READ_COMMITTED, Step.READ_UNCOMMITTED, Step.READ_RECORD, Step.DOWNLOAD);

    private static final int PARTITIONS_PER_READ_MAX = 500;
    private static final long RECHECK_INTERVAL_MS = 120_000;

    private final LeaderLogs logs;
    private final Duration searchTime;
    /** The searches of the last computation. Most groups have not moved when the next one runs. */
    private volatile Map<Position, UnreadSearch> known = Map.of();

    private volatile long recheckedMs;

    /** @param searchTime time for finding the next unread records. The age of the remaining ones is {@link #UNKNOWN} */
    public ConsumerLag(LeaderLogs logs, Duration searchTime) {
        this.logs = logs;
        this.searchTime = searchTime;
    }

    /**
     * Lag of a group in one partition.
     *
     * @param committed negative if the group has no offset; {@code records} and {@code behindMs} are 0 then
     * @param records number of offsets from the next unread record to the end; 0 unless it {@link #isKnown}
     * @param behindMs age of that record's timestamp; 0 without lag,
     *     {@link #UNKNOWN} if it could not be read
     */
    public record PartitionLag(TopicPartition partition, long committed, Range range, long records, long behindMs) {
        /** False if the partition's leader or share coordinator does not answer. */
        public boolean isKnown() {
            return range.end() != UNKNOWN;
        }

        /** Whether the partition has records that no lag counts, because the group has no offset in it. */
        public boolean isLeftOut() {
            return committed < 0 && range.end() > range.start();
        }
    }

    /** The topic id tells a topic from an earlier one of the same name. */
    private record Position(Uuid topicId, TopicPartition partition, long offset) {}

    /**
     * Computes the lag of groups.
     *
     * @param positions by group
     * @return the lag of each group in each of its partitions that exists
     */
    public Map<String, List<PartitionLag>> of(Map<String, Map<TopicPartition, GroupPosition>> positions, long nowMs) {
        Map<TopicPartition, Uuid> topicIds = logs.topicIds(positions.values().stream()
                .flatMap(offsets -> offsets.keySet().stream())
                .collect(Collectors.toSet()));
        Map<TopicPartition, Range> ranges = logs.ranges(topicIds.keySet());
        BiFunction<TopicPartition, GroupPosition, Position> next = (partition, at) -> new Position(
                topicIds.getOrDefault(partition, Uuid.ZERO_UUID),
                partition,
                Math.max(at.offset(), ranges.getOrDefault(partition, NO_RANGE).start()));
        Set<Position> behind = new LinkedHashSet<>();
        for (Map<TopicPartition, GroupPosition> offsets : positions.values()) {
            offsets.forEach((partition, at) -> {
                if (at.unread(ranges.getOrDefault(partition, NO_RANGE)) > 0) {
                    behind.add(next.apply(partition, at));
                }
            });
        }
        boolean checksAgain = Math.abs(nowMs - recheckedMs) >= RECHECK_INTERVAL_MS;
        if (checksAgain) {
            recheckedMs = nowMs;
        }
        Map<Position, UnreadSearch> searches = search(behind, ranges, checksAgain);
        Map<String, List<PartitionLag>> lags = new HashMap<>();
        positions.forEach((group, offsets) -> {
            List<PartitionLag> ofGroup = new ArrayList<>();
            offsets.forEach((partition, at) -> {
                if (topicIds.containsKey(partition)) {
                    Position position = next.apply(partition, at);
                    UnreadSearch oldest = searches.getOrDefault(position, UnreadSearch.from(position.offset()));
                    ofGroup.add(lag(partition, at, ranges.get(partition), oldest, nowMs));
                }
            });
            lags.put(group, ofGroup);
        });
        return lags;
    }

    private static PartitionLag lag(
            TopicPartition partition, GroupPosition at, @Nullable Range range, UnreadSearch oldest, long nowMs) {
        if (range == null || !at.isReadable()) {
            return new PartitionLag(partition, at.offset(), NO_RANGE, 0, UNKNOWN);
        }
        long records = at.unread(new Range(oldest.offset(), range.end()));
        long ageMs = oldest.writtenMs() < 0 ? UNKNOWN : Math.max(0, nowMs - oldest.writtenMs());
        return new PartitionLag(partition, at.offset(), range, records, records == 0 ? 0 : ageMs);
    }

    /** Groups that have not moved come first, so that busy ones cannot hide a stuck one. */
    private Map<Position, UnreadSearch> search(
            Set<Position> positions, Map<TopicPartition, Range> ranges, boolean checksAgain) {
        long deadlineNanos = System.nanoTime() + searchTime.toNanos();
        Map<Position, UnreadSearch> before = known;
        Map<Position, UnreadSearch> searches = new HashMap<>();
        Map<Step, Set<Position>> queues = new EnumMap<>(Step.class);
        BiConsumer<Position, UnreadSearch> update = (position, search) -> {
            searches.put(position, search);
            if (search.offset()
                    < ranges.getOrDefault(position.partition(), NO_RANGE).end()) {
                queues.computeIfAbsent(search.step(), _ -> new LinkedHashSet<>())
                        .add(position);
            }
        };
        positions.stream()
                .sorted(Comparator.comparing(position -> !before.containsKey(position)))
                .forEach(position -> update.accept(
                        position,
                        before.getOrDefault(position, UnreadSearch.from(position.offset()))
                                .resumed(checksAgain)));
        while (true) {
            int remainingMs = (int) TimeUnit.NANOSECONDS.toMillis(deadlineNanos - System.nanoTime());
            Step step = READS.stream()
                    .filter(each -> !queues.getOrDefault(each, Set.of()).isEmpty())
                    .findFirst()
                    .orElse(null);
            if (step == null || remainingMs <= 0) {
                known = searches;
                return searches;
            }
            Map<Position, UnreadSearch> round = new LinkedHashMap<>();
            take(
                            Objects.requireNonNull(queues.get(step)),
                            step == Step.DOWNLOAD || step == Step.READ_RECORD ? 1 : PARTITIONS_PER_READ_MAX)
                    .forEach(position -> round.put(position, searches.get(position)));
            advance(round, step, remainingMs);
            round.forEach(update);
        }
    }

    /** Removes one position for each partition at the head of a queue, because a fetch has one offset for each partition. */
    private static Collection<Position> take(Set<Position> queue, int countMax) {
        Map<TopicPartition, Position> taken = new LinkedHashMap<>();
        queue.stream().limit(countMax).forEach(position -> taken.putIfAbsent(position.partition(), position));
        taken.values().forEach(queue::remove);
        return taken.values();
    }

    private void advance(Map<Position, UnreadSearch> round, Step step, int remainingMs) {
        if (step == Step.READ_RECORD) {
            round.replaceAll((position, search) ->
                    search.afterRecord(logs.timestampAt(position.partition(), search.offset(), remainingMs)));
            return;
        }
        Map<TopicPartition, Long> offsets = new LinkedHashMap<>();
        round.forEach((position, search) -> offsets.put(position.partition(), search.offset()));
        Map<TopicPartition, BatchProbe> probes = logs.probe(
                offsets,
                step == Step.READ_UNCOMMITTED ? IsolationLevel.READ_UNCOMMITTED : IsolationLevel.READ_COMMITTED,
                step == Step.DOWNLOAD ? remainingMs : 0);
        round.replaceAll((position, search) -> {
            BatchProbe probe = probes.get(position.partition());
            return probe == null ? search : search.after(probe);
        });
    }
}
