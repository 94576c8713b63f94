package io.millrace.cli.report;

import static io.millrace.cli.command.AdminCommand.await;

import io.millrace.cli.command.ClientOptions;
import io.millrace.cli.record.TimeSearch;
import io.millrace.insight.lag.LeaderLogs.Range;
import io.millrace.insight.lag.StartPoint;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TopicAuthorizationException;

/** Lists offsets of some partitions. */
public record LogOffsets(Admin admin, Collection<TopicPartition> partitions) {
    public Map<TopicPartition, Range> ranges() {
        Map<TopicPartition, Long> starts = list(OffsetSpec.earliest());
        Map<TopicPartition, Range> ranges = new HashMap<>();
        list(OffsetSpec.latest()).forEach((id, end) -> ranges.put(id, new Range(starts.getOrDefault(id, 0L), end)));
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
        return list(spec, IsolationLevel.READ_UNCOMMITTED);
    }

    public Map<TopicPartition, Long> list(OffsetSpec spec, IsolationLevel isolation) {
        Map<TopicPartition, OffsetSpec> request = partitions.stream().collect(Collectors.toMap(id -> id, _ -> spec));
        Map<TopicPartition, Long> offsets = new HashMap<>();
        await(admin.listOffsets(request, new ListOffsetsOptions(isolation)).all())
                .forEach((id, info) -> offsets.put(id, info.offset()));
        return offsets;
    }
}
