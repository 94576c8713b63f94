package io.millrace.sql.continuous;

import com.google.common.collect.Maps;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.ListOffsetsResult;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/** Asks the leaders for their high watermarks once a second, without blocking. Empty polls cannot tell an idle partition from an unreachable one. */
final class EndProbe {
    private static final long INTERVAL_MS = 1_000;
    private static final int TIMEOUT_MS = 3_000;

    private final Admin admin;
    private final Set<TopicPartition> partitions;
    private @Nullable ListOffsetsResult pending;
    private long askedAtMs;

    EndProbe(Admin admin, Set<TopicPartition> partitions) {
        this.admin = admin;
        this.partitions = partitions;
    }

    /** Returns the partitions whose leader has just failed to answer. */
    List<Integer> update(TumblingWindows windows, long nowMs) {
        ListOffsetsResult result = pending;
        if (Math.abs(nowMs - askedAtMs) < INTERVAL_MS
                || (result != null && !result.all().isDone())) {
            return List.of();
        }
        List<Integer> unreachable = new ArrayList<>();
        if (result != null) {
            for (TopicPartition partition : partitions) {
                var end = result.partitionResult(partition);
                if (end.isCompletedExceptionally()) {
                    windows.notIdle(partition.partition());
                    unreachable.add(partition.partition());
                } else {
                    windows.observeEnd(
                            partition.partition(), ContinuousClients.await(end).offset(), askedAtMs);
                }
            }
        }
        askedAtMs = nowMs;
        pending = admin.listOffsets(
                Maps.toMap(partitions, _ -> OffsetSpec.latest()), new ListOffsetsOptions().timeoutMs(TIMEOUT_MS));
        return unreachable;
    }
}
