package io.millrace.standby.director;

import io.millrace.client.AdminResponses;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.MetadataCommand;
import io.millrace.metadata.StandbyMarks;
import io.millrace.metadata.TopicImage;
import io.millrace.metadata.config.EffectiveConfig;
import io.millrace.metadata.remote.RemoteLog;
import io.millrace.metadata.standby.CopyMark;
import io.millrace.metadata.standby.StandbyLink;
import io.millrace.migration.records.PartitionRange;
import io.millrace.migration.records.RawBatches;
import io.millrace.protocol.RecordBatchFormat;
import io.millrace.protocol.TransactionMarker;
import io.millrace.standby.operation.DescribePrimaryOperation;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.apache.kafka.clients.admin.AbortTransactionSpec;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Makes the stopped copies writable, and ends the link. It needs nothing from the primary. Used by the director's thread. */
record Promotion(Clusters clusters) {
    private static final Logger LOG = LoggerFactory.getLogger(Promotion.class);

    /** Clients ignore a leader with a lower epoch than they know. The primary's epochs are those from the start of the copy. */
    private static final int EPOCH_MARGIN = 100_000;

    void release(StandbyLink link) {
        boolean isForced = link.phase() == StandbyLink.Phase.FORCED;
        ClusterImage image = clusters.latest();
        List<TopicImage> topics = Clusters.marked(image, CopyMark::isReadOnly);
        Map<TopicPartition, Long> ends = clusters.own()
                .offsets(Clusters.partitions(Clusters.marked(image, CopyMark::isCopy)), OffsetSpec.latest());
        Optional<SavedCut> cut = isForced ? Optional.of(new SavedCut(clusters)) : Optional.empty();
        List<MetadataCommand.MarkChange> changes = new ArrayList<>();
        Map<TopicPartition, Long> truncated = new HashMap<>();
        for (TopicImage topic : topics) {
            CopyMark mark = StandbyMarks.of(image, topic.name());
            CopyMark.Rewind rewind = mark.isCopy() ? rewind(image, topic, mark, ends, cut) : mark.rewind();
            for (TopicPartition partition : Clusters.partitions(List.of(topic))) {
                rewind.endOf(partition.partition(), -1).stream()
                        .filter(kept -> kept < ends.getOrDefault(partition, 0L))
                        .forEach(kept -> truncated.put(partition, kept));
            }
            changes.add(new MetadataCommand.MarkChange(
                    topic.id(),
                    mark,
                    new CopyMark(CopyMark.Role.WRITABLE, mark.sourceId(), mark.sourceEpoch(), rewind)));
        }
        GroupRewind.run(clusters, truncated);
        clusters.submit(new MetadataCommand.ChangeStandby(
                Optional.of(link), Optional.of(link.in(StandbyLink.Phase.PROMOTED)), changes));
    }

    private CopyMark.Rewind rewind(
            ClusterImage image,
            TopicImage topic,
            CopyMark mark,
            Map<TopicPartition, Long> ends,
            Optional<SavedCut> cut) {
        List<Long> offsets = new ArrayList<>();
        for (TopicPartition partition : Clusters.partitions(List.of(topic))) {
            long end = Objects.requireNonNull(ends.get(partition));
            long kept = cut.map(saved -> firstCommit(
                            new PartitionRange(partition, Math.min(end, saved.offset(partition, mark)), end, false)))
                    .orElse(end);
            long uploaded = image.remote()
                    .log(topic.id(), partition.partition())
                    .map(RemoteLog::endOffset)
                    .orElse(0L);
            if (uploaded > kept) {
                LOG.warn(
                        "{}: the transactions between the offsets {} and {} may be incomplete, but are in the bucket already",
                        partition,
                        kept,
                        uploaded);
            }
            offsets.add(Math.max(kept, uploaded));
        }
        return new CopyMark.Rewind(
                Math.max(DescribePrimaryOperation.leaderEpoch(topic), mark.sourceEpoch()) + EPOCH_MARGIN,
                offsets,
                true);
    }

    /** Returns the offset of the first commit marker, or else the end. Other partitions may lack records of a transaction that commits after the cut. */
    private long firstCommit(PartitionRange afterCut) {
        PartitionRange rest = afterCut;
        while (rest.offsets() > 0) {
            List<ByteBuffer> batches = clusters.own().read(rest);
            for (ByteBuffer batch : batches) {
                TransactionMarker marker =
                        RecordBatchFormat.isControl(batch, 0) && RecordBatchFormat.recordCount(batch, 0) > 0
                                ? TransactionMarker.read(batch, 0)
                                : null;
                if (marker != null && marker.commit()) {
                    return RecordBatchFormat.baseOffset(batch, 0);
                }
            }
            rest = rest.from(batches.isEmpty() ? rest.end() : RawBatches.endOffset(batches.getLast()));
        }
        return afterCut.end();
    }

    /** Aborts the transactions that the primary had left open. */
    void finish(StandbyLink link, EffectiveConfig config) {
        ClusterImage image = clusters.latest();
        clusters.own()
                .openTransactions(Clusters.partitions(
                        Clusters.marked(image, mark -> mark.rewind().isPromotion())))
                .forEach((partition, producers) -> {
                    long promotedAt = StandbyMarks.of(image, partition.topic())
                            .rewind()
                            .endOf(partition.partition(), -1)
                            .orElse(0);
                    producers.stream()
                            .filter(producer ->
                                    producer.currentTransactionStartOffset().orElseThrow() < promotedAt)
                            .forEach(producer -> AdminResponses.await(clusters.own()
                                    .admin()
                                    .abortTransaction(new AbortTransactionSpec(
                                            partition,
                                            producer.producerId(),
                                            (short) producer.producerEpoch(),
                                            producer.coordinatorEpoch().orElse(0)))
                                    .all()));
                });
        PinnedDefaults.releases(
                        image, config, BrokerDefaults.read(clusters.own().admin()))
                .forEach(clusters::submit);
        SavedCut.delete(clusters);
        clusters.submit(new MetadataCommand.ChangeStandby(Optional.of(link), Optional.empty(), List.of()));
        LOG.info("This cluster is promoted, and no longer the standby of {}", link.primaryAddress());
    }
}
