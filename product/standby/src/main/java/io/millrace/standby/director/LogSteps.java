package io.millrace.standby.director;

import io.millrace.api.standby.ListPendingOffsetsCall;
import io.millrace.client.AdminResponses;
import io.millrace.client.ClusterAdmin;
import io.millrace.client.OffsetReader;
import io.millrace.client.Pieces;
import io.millrace.client.TransactionListings;
import io.millrace.migration.records.PartitionRange;
import io.millrace.migration.records.RawBatches;
import io.millrace.protocol.RecordBatchFormat;
import io.millrace.protocol.TransactionMarker;
import io.millrace.standby.machine.Step;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.AbortTransactionSpec;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListTransactionsOptions;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.TransactionListing;
import org.apache.kafka.clients.admin.TransactionState;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.internals.Topic;

/** Reads the logs of both clusters, and ends their transactions. Used by one thread. */
record LogSteps(Clusters clusters) {
    static final int READ_TIMEOUT_MS = 3_000;

    /** Leaves out the partitions that are not available. */
    Map<TopicPartition, Long> offsets(Step.Side side, Step.Bound bound, List<TopicPartition> partitions) {
        return reader(side)
                .list(
                        partitions,
                        bound == Step.Bound.START ? OffsetSpec.earliest() : OffsetSpec.latest(),
                        bound == Step.Bound.STABLE ? IsolationLevel.READ_COMMITTED : IsolationLevel.READ_UNCOMMITTED);
    }

    /** Searches the primary's logs, with one request for each time. */
    Map<TopicPartition, Long> offsetsAt(Map<TopicPartition, Long> timesMs) {
        Map<TopicPartition, Long> offsets = new HashMap<>();
        timesMs.keySet().stream()
                .collect(Collectors.groupingBy(partition -> timesMs.getOrDefault(partition, 0L)))
                .forEach((timeMs, partitions) ->
                        offsets.putAll(reader(Step.Side.OTHER).list(partitions, OffsetSpec.forTimestamp(timeMs))));
        return offsets;
    }

    /** Returns the size of each partition's largest replica in this cluster. */
    Map<TopicPartition, Long> sizes() {
        Admin admin = clusters.own().admin();
        List<Integer> brokers = AdminResponses.await(admin.describeCluster().nodes()).stream()
                .map(Node::id)
                .toList();
        Map<TopicPartition, Long> sizes = new HashMap<>();
        AdminResponses.await(admin.describeLogDirs(brokers).allDescriptions()).values().stream()
                .flatMap(directories -> directories.values().stream())
                .forEach(directory -> directory
                        .replicaInfos()
                        .forEach((partition, replica) -> sizes.merge(partition, replica.size(), Math::max)));
        return sizes;
    }

    private OffsetReader reader(Step.Side side) {
        return new OffsetReader(clusters.of(side).admin())
                .withTimeoutMs(READ_TIMEOUT_MS)
                .leavingOut(RetriableException.class);
    }

    Map<TopicPartition, Long> firstCommits(List<PartitionRange> ranges) {
        return ranges.stream().collect(Collectors.toMap(PartitionRange::partition, this::firstCommit));
    }

    private long firstCommit(PartitionRange range) {
        PartitionRange rest = range;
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
        return range.end();
    }

    /** Returns when the markers of the producers' transactions are written. */
    void fence(Step.Side side, Optional<Set<Long>> producerIds) {
        Admin admin = clusters.of(side).admin();
        ProducerFencing.fence(
                transactionalIds(admin, new ListTransactionsOptions().filterProducerIds(producerIds.orElse(Set.of()))),
                id -> admin.fenceProducers(List.of(id)).all());
    }

    Set<Long> offsetTransactions(Step.Side side, BiPredicate<String, String> counts) {
        ClusterAdmin admin = clusters.of(side).admin();
        Map<Integer, List<Long>> byShard = new HashMap<>();
        Pieces.of(
                        transactionalIds(
                                admin, new ListTransactionsOptions().filterStates(Set.of(TransactionState.ONGOING))),
                        String::length)
                .stream()
                .flatMap(piece ->
                        AdminResponses.await(admin.describeTransactions(piece).all()).values().stream())
                .forEach(transaction -> transaction.topicPartitions().stream()
                        .filter(partition -> partition.topic().equals(Topic.GROUP_METADATA_TOPIC_NAME))
                        .forEach(shard -> byShard.computeIfAbsent(shard.partition(), _ -> new ArrayList<>())
                                .add(transaction.producerId())));
        return byShard.entrySet().stream()
                .flatMap(shard -> withOffsets(
                        admin, new ListPendingOffsetsCall.Request(shard.getKey(), shard.getValue()), counts))
                .collect(Collectors.toSet());
    }

    /** A broker of version 1.2 does not tell the groups and topics, so all its transactions with offsets count. */
    private static Stream<Long> withOffsets(
            ClusterAdmin admin, ListPendingOffsetsCall.Request request, BiPredicate<String, String> counts) {
        try {
            return admin.call(ListPendingOffsetsCall.TYPE, request).offsets().stream()
                    .filter(offset -> counts.test(offset.group(), offset.topic()))
                    .map(ListPendingOffsetsCall.PendingOffset::producerId);
        } catch (UnsupportedVersionException previousRelease) {
            return request.producerIds().stream();
        }
    }

    private static List<String> transactionalIds(Admin admin, ListTransactionsOptions options) {
        return TransactionListings.read(admin, options).stream()
                .map(TransactionListing::transactionalId)
                .toList();
    }

    void abort(List<AbortTransactionSpec> transactions) {
        transactions.forEach(transaction -> AdminResponses.await(
                clusters.own().admin().abortTransaction(transaction).all()));
    }
}
