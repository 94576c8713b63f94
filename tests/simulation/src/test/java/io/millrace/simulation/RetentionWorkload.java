package io.millrace.simulation;

import io.millrace.protocol.RecordBatchFormat;
import io.millrace.replication.partition.Partition;
import io.millrace.simulation.check.LogChecker;
import io.millrace.simulation.check.RecordChecker;
import io.millrace.simulation.client.Client;
import io.millrace.simulation.client.PartitionConsumer;
import io.millrace.simulation.client.PartitionProducer;
import io.millrace.simulation.cluster.Cluster;
import io.millrace.simulation.cluster.WorkloadTopics;
import io.millrace.simulation.runtime.Timeline;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.config.TopicConfig;

/** A topic with {@code retention.bytes}, its clients, and the checks that retention deletes neither too much nor too little. */
final class RetentionWorkload {
    private static final int RETENTION_BYTES = 2_000;
    static final Map<String, String> CONFIGS =
            Map.of(TopicConfig.RETENTION_BYTES_CONFIG, Integer.toString(RETENTION_BYTES));

    /** The size of a batch with one record, at most. */
    private static final int RECORD_BYTES_MAX = 80;

    /** The retention and one segment. */
    private static final int LOG_BYTES_MAX = RETENTION_BYTES + 2_500;

    private static final int HOST = 600;

    private final Cluster cluster;
    private final RecordChecker records;
    private final LogChecker logs;
    private final PartitionProducer producer;
    private final PartitionConsumer consumer;

    RetentionWorkload(Cluster cluster, RecordChecker records) {
        this.cluster = cluster;
        this.records = records;
        logs = new LogChecker(cluster, WorkloadTopics.RETAINED, 1, records, new RetentionBound());
        producer = new PartitionProducer(
                new Client(cluster, "aging", HOST, WorkloadTopics.RETAINED),
                0,
                new PartitionProducer.Settings(false, 2, 20 * Timeline.MILLIS),
                records);
        consumer =
                new PartitionConsumer(new Client(cluster, "retained", HOST + 1, WorkloadTopics.RETAINED), 0, records);
    }

    /** Each batch that a leader writes lets it delete older ones. */
    private final class RetentionBound implements LogChecker.BatchListener {
        @Override
        public void onBatch(int broker, ByteBuffer batches, int position) {
            onBatchOfFormerLeader(batches, position);
        }

        @Override
        public void onBatchOfFormerLeader(ByteBuffer batches, int position) {
            long end = RecordBatchFormat.lastOffset(batches, position) + 1;
            records.onDeletionRequested(0, Math.max(0, end - RETENTION_BYTES / RECORD_BYTES_MAX));
        }
    }

    void start() {
        producer.start();
        consumer.start();
    }

    void check() {
        logs.check();
    }

    void stop() {
        producer.stop();
    }

    boolean isSettled() {
        return producer.isDone()
                && consumer.offset() == records.committed(0).size()
                && cluster.hosts().stream()
                        .flatMap(host -> Optional.ofNullable(host.broker())
                                .map(broker -> broker.replicas().partition(WorkloadTopics.RETAINED, 0))
                                .map(Partition::logIfOpen)
                                .stream())
                        .allMatch(log -> log.sizeInBytes() <= LOG_BYTES_MAX);
    }
}
