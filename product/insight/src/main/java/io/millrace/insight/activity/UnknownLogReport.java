package io.millrace.insight.activity;

import io.millrace.api.report.UnknownLogRow;
import io.millrace.broker.api.Await;
import io.millrace.metadata.ClusterImage;
import io.millrace.protocol.RecordImport;
import io.millrace.protocol.UnknownTopicName;
import io.millrace.replication.Replicas;
import io.millrace.storage.LogStore;
import io.millrace.storage.PartitionLog;
import io.millrace.storage.verification.LogProducer;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicIdPartition;

/** Lists the logs of this broker that the cluster metadata does not know. */
final class UnknownLogReport {
    private UnknownLogReport() {}

    /** @param topicId empty for all */
    static List<UnknownLogRow> of(ClusterImage image, LogStore logs, Replicas replicas, String topicId)
            throws IOException {
        List<UnknownLogRow> rows = new ArrayList<>();
        for (Map.Entry<TopicIdPartition, Long> size : logs.kept().unknownSizes().entrySet()) {
            TopicIdPartition log = size.getKey();
            String name = image.topicNames().getOrDefault(log.topicId(), UnknownTopicName.formerName(log.topic()));
            var row = new UnknownLogRow(
                    name, log.topicId().toString(), log.partition(), replicas.brokerId(), size.getValue(), -1, -1, -1);
            if (topicId.isEmpty()) {
                rows.add(row);
            } else if (topicId.equals(row.topicId())) {
                var opening = replicas.unknownLogs().open(log);
                if (opening.isPresent()) {
                    rows.add(with(row, Await.response(opening.get())));
                }
            }
        }
        rows.sort(Comparator.comparing(UnknownLogRow::topic).thenComparingInt(UnknownLogRow::partition));
        return rows;
    }

    private static UnknownLogRow with(UnknownLogRow row, PartitionLog log) throws IOException {
        long producerId = Await.response(log.producers()).stream()
                .mapToLong(LogProducer::producerId)
                .filter(id -> !RecordImport.isImported(id))
                .max()
                .orElse(-1);
        return new UnknownLogRow(
                row.topic(),
                row.topicId(),
                row.partition(),
                row.broker(),
                row.sizeBytes(),
                log.end().offset(),
                log.latestEpoch().orElse(-1),
                producerId);
    }
}
