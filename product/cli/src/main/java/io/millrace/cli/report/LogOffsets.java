package io.millrace.cli.report;

import io.millrace.cli.command.ClientOptions;
import io.millrace.cli.record.TimeSearch;
import io.millrace.client.OffsetReader;
import io.millrace.insight.lag.LeaderLogs.Range;
import io.millrace.insight.lag.StartPoint;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TopicAuthorizationException;

/** Finds the ranges of some partitions, and the offsets of a start point in them. */
public record LogOffsets(OffsetReader reader, Collection<TopicPartition> partitions) {
    public LogOffsets(Admin admin, Collection<TopicPartition> partitions) {
        this(new OffsetReader(admin), partitions);
    }

    /** Reads the starts first, so that none is behind its end. */
    public Map<TopicPartition, Range> ranges() {
        Map<TopicPartition, Long> starts = list(OffsetSpec.earliest());
        Map<TopicPartition, Range> ranges = new HashMap<>();
        reader.list(starts.keySet(), OffsetSpec.latest())
                .forEach((id, end) -> ranges.put(id, new Range(starts.getOrDefault(id, 0L), end)));
        return ranges;
    }

    /** Without the permission to read records, a time has the offsets of ListOffsets, and a warning says so. */
    public Map<TopicPartition, Long> at(StartPoint point, ClientOptions client, Consumer<String> warnings) {
        Map<TopicPartition, Range> ranges = ranges();
        Map<TopicPartition, Long> atTime =
                point instanceof StartPoint.Time(long ms) ? list(OffsetSpec.forTimestamp(ms)) : Map.of();
        Map<TopicPartition, Long> offsets = new HashMap<>();
        ranges.forEach((id, log) -> offsets.put(id, point.offsetIn(log, atTime.getOrDefault(id, -1L))));
        if (point instanceof StartPoint.Time(long ms)) {
            Map<TopicPartition, Long> ends = new HashMap<>();
            ranges.forEach((id, log) -> ends.put(id, log.end()));
            try {
                return TimeSearch.uncommitted(client).find(ms, offsets, ends);
            } catch (TopicAuthorizationException e) {
                warnings.accept("You may not read " + String.join(", ", e.unauthorizedTopics())
                        + ", so the search by time can stop too early, at a transaction marker.");
            }
        }
        return offsets;
    }

    public Map<TopicPartition, Long> list(OffsetSpec spec) {
        return reader.list(partitions, spec);
    }
}
