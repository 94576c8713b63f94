package io.millrace.cli.report;

import static io.millrace.cli.command.AdminCommand.await;

import io.millrace.broker.lag.LeaderLogs.Range;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;

/** Lists offsets of some partitions. */
public record LogOffsets(Admin admin, Collection<TopicPartition> partitions) {
    public Map<TopicPartition, Range> ranges() {
        Map<TopicPartition, Long> starts = list(OffsetSpec.earliest(), IsolationLevel.READ_UNCOMMITTED);
        Map<TopicPartition, Range> ranges = new HashMap<>();
        list(OffsetSpec.latest(), IsolationLevel.READ_UNCOMMITTED)
                .forEach((id, end) -> ranges.put(id, new Range(starts.getOrDefault(id, 0L), end)));
        return ranges;
    }

    public Map<TopicPartition, Long> list(OffsetSpec spec, IsolationLevel isolation) {
        Map<TopicPartition, OffsetSpec> request = partitions.stream().collect(Collectors.toMap(id -> id, _ -> spec));
        Map<TopicPartition, Long> offsets = new HashMap<>();
        await(admin.listOffsets(request, new ListOffsetsOptions(isolation)).all())
                .forEach((id, info) -> offsets.put(id, info.offset()));
        return offsets;
    }
}
