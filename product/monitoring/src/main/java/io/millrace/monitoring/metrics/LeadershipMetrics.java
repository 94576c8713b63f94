package io.millrace.monitoring.metrics;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.ImageDelta;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.PartitionImage;
import io.millrace.metadata.TopicImage;
import java.util.Set;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.IntStream;

/** Counts elections and changes of in-sync replicas, at the partition's leader. The metadata log's thread counts. */
final class LeadershipMetrics implements MetricsSource, MetadataLog.ImageListener {
    private final int brokerId;
    private final LongAdder shrinks = new LongAdder();
    private final LongAdder expands = new LongAdder();
    private final LongAdder elections = new LongAdder();

    LeadershipMetrics(int brokerId) {
        this.brokerId = brokerId;
    }

    @Override
    public void changed(ClusterImage before, ClusterImage after, ImageDelta delta) {
        for (String name : delta.topics()) {
            TopicImage old = before.topics().get(name);
            TopicImage now = after.topics().get(name);
            if (old != null && now != null && old.id().equals(now.id())) {
                Set<Integer> changed = delta.partitions().get(name);
                IntStream indexes = changed == null
                        ? IntStream.range(0, now.partitions().size())
                        : changed.stream().mapToInt(Integer::intValue);
                indexes.filter(index -> index < old.partitions().size())
                        .forEach(index -> count(
                                old.partitions().get(index), now.partitions().get(index)));
            }
        }
    }

    private void count(PartitionImage old, PartitionImage now) {
        if (now.leader() == brokerId) {
            elections.add(old.leader() == brokerId ? 0 : 1);
            shrinks.add(now.inSync().containsAll(old.inSync()) ? 0 : 1);
            expands.add(old.inSync().containsAll(now.inSync()) ? 0 : 1);
        }
    }

    @Override
    public void addTo(MetricFamilies metrics) {
        metrics.counter(
                        "millrace_isr_shrinks_total",
                        "Times that a partition led by this broker lost an in-sync replica.")
                .sample(shrinks.sum());
        metrics.counter(
                        "millrace_isr_expands_total",
                        "Times that a partition led by this broker gained an in-sync replica.")
                .sample(expands.sum());
        metrics.counter(
                        "millrace_leader_elections_total",
                        "Times that this broker became the leader of an existing partition.")
                .sample(elections.sum());
    }
}
