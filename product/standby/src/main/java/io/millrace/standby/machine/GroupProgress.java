package io.millrace.standby.machine;

import com.google.common.collect.Maps;
import io.millrace.api.table.TableNames;
import io.millrace.coordinator.share.StateBatch;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.apache.kafka.common.TopicPartition;

/** The committed offsets of a consumer group, or the start offsets and finished jobs of a share group. */
public record GroupProgress(String name, boolean isShare, Map<TopicPartition, Position> positions) {
    /** @param finished the jobs behind the offset that are acknowledged or archived, in their order */
    public record Position(long offset, String metadata, List<StateBatch> finished) {
        /** Forgets the offsets from an end on, which can get other records. The metadata describes the old offset, unless it marks the group of a table. */
        Position before(long end) {
            long start = Math.min(offset, end);
            List<StateBatch> kept = new ArrayList<>();
            for (StateBatch batch : finished) {
                long first = Math.max(start, batch.firstOffset());
                long last = Math.min(end - 1, batch.lastOffset());
                if (first <= last) {
                    StateBatch.append(kept, new StateBatch(first, last, batch.deliveryState(), batch.deliveryCount()));
                }
            }
            return new Position(
                    start, start == offset || metadata.equals(TableNames.OFFSET_MARK) ? metadata : "", kept);
        }
    }

    boolean hasOffsetIn(Predicate<String> isTopic) {
        return positions.keySet().stream().map(TopicPartition::topic).anyMatch(isTopic);
    }

    GroupProgress only(Predicate<TopicPartition> isKept) {
        return new GroupProgress(name, isShare, Map.copyOf(Maps.filterKeys(positions, isKept::test)));
    }

    /** Keeps the partitions that have one of these ends, and nothing beyond them. */
    GroupProgress within(Map<TopicPartition, Long> ends) {
        Map<TopicPartition, Position> kept = new HashMap<>();
        positions.forEach((partition, position) ->
                Optional.ofNullable(ends.get(partition)).ifPresent(end -> kept.put(partition, position.before(end))));
        return new GroupProgress(name, isShare, kept);
    }
}
