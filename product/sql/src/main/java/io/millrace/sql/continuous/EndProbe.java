package io.millrace.sql.continuous;

import io.millrace.client.OffsetReader;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListOffsetsResult.ListOffsetsResultInfo;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;

/** Asks the leaders for their high watermarks once a second, without blocking. Empty polls cannot tell an idle partition from an unreachable one. */
final class EndProbe {
    private static final long INTERVAL_MS = 1_000;
    private static final int TIMEOUT_MS = 3_000;

    private final OffsetReader reader;
    private final Set<TopicPartition> partitions;
    private Map<TopicPartition, KafkaFuture<ListOffsetsResultInfo>> pending = Map.of();
    private long askedAtMs;

    EndProbe(Admin admin, Set<TopicPartition> partitions) {
        this.reader = new OffsetReader(admin).withTimeoutMs(TIMEOUT_MS);
        this.partitions = partitions;
    }

    /** Returns the partitions whose leader has just failed to answer. */
    List<Integer> update(TumblingWindows windows, long nowMs) {
        if (Math.abs(nowMs - askedAtMs) < INTERVAL_MS
                || !pending.values().stream().allMatch(KafkaFuture::isDone)) {
            return List.of();
        }
        List<Integer> unreachable = new ArrayList<>();
        pending.forEach((partition, end) -> {
            if (end.isCompletedExceptionally()) {
                windows.notIdle(partition.partition());
                unreachable.add(partition.partition());
            } else {
                windows.observeEnd(
                        partition.partition(), ContinuousClients.await(end).offset(), askedAtMs);
            }
        });
        askedAtMs = nowMs;
        pending = reader.request(partitions, OffsetSpec.latest(), IsolationLevel.READ_UNCOMMITTED);
        return unreachable;
    }
}
