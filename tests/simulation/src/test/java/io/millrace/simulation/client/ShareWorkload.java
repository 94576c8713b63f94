package io.millrace.simulation.client;

import io.millrace.metadata.MetadataCommand.ChangeConfigs;
import io.millrace.metadata.MetadataCommand.ConfigChange;
import io.millrace.metadata.config.keys.GroupConfigs;
import io.millrace.metadata.config.keys.GroupConfigs.Queues;
import io.millrace.queues.delivery.WaitPolicy;
import io.millrace.simulation.check.LogChecker;
import io.millrace.simulation.check.RecordChecker;
import io.millrace.simulation.check.ShareChecker;
import io.millrace.simulation.check.Violations;
import io.millrace.simulation.cluster.Cluster;
import io.millrace.simulation.cluster.WorkloadTopics;
import io.millrace.simulation.runtime.Timeline;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.apache.kafka.common.config.ConfigResource;

/** A share group with a dead-letter topic: the producers of its topic, its workers, and their checks. */
public final class ShareWorkload {
    public static final int PARTITIONS = 2;

    static final String GROUP = "workers";
    static final long LOCK_NANOS = 600 * Timeline.MILLIS;

    private static final int WORKERS_PER_PARTITION = 3;
    private static final int HOST = 800;

    private final Cluster cluster;
    private final RecordChecker records;
    private final LogChecker logs;
    private final ShareGroupClient group;
    private final List<PartitionProducer> producers = new ArrayList<>();
    private final List<ShareChecker> checkers = new ArrayList<>();
    private final List<ShareRedriver> redrivers = new ArrayList<>();

    public ShareWorkload(Cluster cluster, Violations violations) {
        this.cluster = cluster;
        records = new RecordChecker(violations);
        logs = new LogChecker(cluster, WorkloadTopics.JOBS, PARTITIONS, records, (_, _, _) -> {});
        group = new ShareGroupClient(client("sharer"));
    }

    private Client client(String name) {
        return new Client(cluster, name, HOST, WorkloadTopics.JOBS);
    }

    /** The workers of the second partition start late, so that it gets its first state during the faults. */
    public void start(long faultsNanos, boolean hasWaits) {
        Timeline timeline = cluster.timeline();
        int deliveriesMax = timeline.random().nextInt(2, 7);
        WaitPolicy waits = hasWaits
                ? new WaitPolicy(
                        timeline.oneIn(4) ? 0 : 60,
                        200,
                        timeline.oneIn(3) ? 300 : 0,
                        !timeline.oneIn(4),
                        timeline.oneIn(3) ? 20 : 1_000)
                : WaitPolicy.NONE;
        configure(waits, deliveriesMax, timeline.oneIn(2) ? 12 : 200);
        group.start();
        for (int partition = 0; partition < PARTITIONS; partition++) {
            var settings = new PartitionProducer.Settings(false, 2, 200 * Timeline.MILLIS);
            producers.add(new PartitionProducer(client("sender" + partition), partition, settings, records));
            checkers.add(new ShareChecker(cluster, partition, records, deliveriesMax, LOCK_NANOS, waits));
            long delayNanos = partition == 0 ? 0 : timeline.between(0, faultsNanos);
            for (int i = 0; i < WORKERS_PER_PARTITION; i++) {
                ShareWorker worker =
                        new ShareWorker(client("worker" + partition + "." + i), partition, checkers.getLast());
                timeline.after(delayNanos, worker::start);
            }
        }
        producers.forEach(PartitionProducer::start);
    }

    /** Writes one more batch of jobs. Returns a test of whether it is committed. */
    public BooleanSupplier writeOnce(String sender) {
        int before = records.committed(0).size();
        new PartitionProducer(client(sender), 0, new PartitionProducer.Settings(false, 1, Timeline.SECONDS), records)
                .writeOnce();
        return () -> records.committed(0).size() > before;
    }

    public void startRedrives() {
        for (int partition = 0; partition < PARTITIONS; partition++) {
            redrivers.add(new ShareRedriver(
                    client("redriver" + partition),
                    partition,
                    checkers.get(partition).redrives(),
                    group::forgetOffsets));
        }
        redrivers.forEach(ShareRedriver::start);
    }

    private void configure(WaitPolicy waits, int deliveriesMax, int locksMax) {
        Map<String, String> values = new TreeMap<>();
        values.put("share.auto.offset.reset", "earliest");
        values.put("share.delivery.count.limit", Integer.toString(deliveriesMax));
        values.put("share.partition.max.record.locks", Integer.toString(locksMax));
        values.put("share.record.lock.duration.ms", Long.toString(LOCK_NANOS / Timeline.MILLIS));
        values.put(Queues.BACKOFF_MS.name(), Long.toString(waits.backoffMs()));
        values.put(Queues.BACKOFF_MAX_MS.name(), Long.toString(waits.backoffMaxMs()));
        values.put(Queues.DELAY_MS.name(), Long.toString(waits.delayMs()));
        values.put(Queues.ORDER.name(), waits.isKeyOrdered() ? "key" : "none");
        values.put(Queues.WAITING_RECORDS_MAX.name(), Integer.toString(waits.recordsMax()));
        values.put(GroupConfigs.DEAD_LETTER_TOPIC, WorkloadTopics.DEAD_LETTERS);
        cluster.trace().add("the share group has %s", values);
        ConfigResource resource = new ConfigResource(ConfigResource.Type.GROUP, GROUP);
        cluster.quorum().append(new ChangeConfigs(List.of(new ConfigChange(resource, values, List.of()))));
    }

    /** Checks the logs after an event. */
    public void checkLogs() {
        logs.check();
    }

    public void stop() {
        producers.forEach(PartitionProducer::stop);
        redrivers.forEach(ShareRedriver::stop);
    }

    /** Describes the partitions whose records are not all written and finished. */
    public List<String> unfinished() {
        return IntStream.range(0, producers.size())
                .filter(index -> !producers.get(index).isDone()
                        || group.startOffset(index) != records.committed(index).size())
                .mapToObj(index -> "the share group is at offset %d of %d in partition %d"
                        .formatted(
                                group.startOffset(index),
                                records.committed(index).size(),
                                index))
                .toList();
    }

    /** At the end of a run. */
    public void checkComplete() {
        producers.forEach(PartitionProducer::checkRecords);
        checkers.forEach(ShareChecker::checkComplete);
    }
}
