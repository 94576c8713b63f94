package io.millrace.broker.api.records;

import io.millrace.broker.api.records.Fetcher.Consumer;
import io.millrace.broker.api.records.Fetcher.Follower;
import io.millrace.metadata.ClusterImage;
import io.millrace.replication.Replicas;
import io.millrace.replication.Replication;
import io.millrace.replication.TopicReplicas;
import io.millrace.replication.partition.Partition;
import io.millrace.storage.LogPosition;
import io.millrace.storage.LogSlice;
import io.millrace.storage.PartitionLog;
import io.millrace.storage.PartitionLog.EpochEnd;
import java.util.List;
import java.util.function.Supplier;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.OffsetOutOfRangeException;
import org.apache.kafka.common.message.FetchResponseData.AbortedTransaction;
import org.apache.kafka.common.message.FetchResponseData.EpochEndOffset;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * Reads partitions for fetch requests. Thread-safe. It reads from segment files whose pages are usually cached.
 *
 * @param responseBytesMax fetch.max.bytes of the broker
 */
record PartitionReader(Replication replication, Supplier<ClusterImage> image, int responseBytesMax) {
    private static final long UNKNOWN = -1;

    @Nullable
    TopicReplicas topic(FetchedPartition requested) {
        Replicas replicas = replication.replicas();
        return byId(requested) ? replicas.topic(requested.topicId()) : replicas.topic(requested.topic());
    }

    private static boolean byId(FetchedPartition requested) {
        return !requested.topicId().equals(Uuid.ZERO_UUID);
    }

    /** Returns null if this broker has no such partition; {@link #missingError} returns the reason. */
    @Nullable
    Partition partition(FetchedPartition requested) {
        TopicReplicas topic = topic(requested);
        return topic == null ? null : topic.partition(requested.partition());
    }

    /** @param byTopicId whether the request identifies topics by id */
    Errors missingError(FetchedPartition requested, boolean byTopicId) {
        TopicReplicas topic = topic(requested);
        if (topic == null) {
            return byTopicId ? Errors.UNKNOWN_TOPIC_ID : Errors.UNKNOWN_TOPIC_OR_PARTITION;
        }
        return topic.missing(requested.partition());
    }

    /**
     * Reads one partition.
     *
     * @param limit the end of what the fetcher may read
     * @param maxBytes if zero or less, nothing is read unless {@code atLeastOneBatch} is set
     * @param isFirstRead true for the first read of a request. Only then the position of a follower is updated
     */
    PartitionData read(
            Partition partition,
            FetchedPartition requested,
            Fetcher fetcher,
            LogPosition limit,
            int maxBytes,
            boolean atLeastOneBatch,
            boolean isFirstRead) {
        PartitionLog log = partition.logIfOpen();
        Errors error = accessError(partition, log, requested, fetcher);
        if (error != Errors.NONE || log == null) {
            return readError(requested, error);
        }
        try {
            EpochEnd divergence = divergence(partition, log, requested);
            if (divergence != null) {
                return dataWithoutRecords(partition, log, requested)
                        .setDivergingEpoch(new EpochEndOffset()
                                .setEpoch(divergence.leaderEpoch())
                                .setEndOffset(divergence.endOffset()));
            }
            return switch (fetcher) {
                case Follower follower -> {
                    Errors followerError = isFirstRead ? updateFollower(partition, requested, follower) : Errors.NONE;
                    yield followerError == Errors.NONE
                            ? readForFollower(partition, log, requested, follower, limit, maxBytes, atLeastOneBatch)
                            : readError(requested, followerError);
                }
                case Consumer consumer ->
                    readForConsumer(partition, log, requested, consumer, limit, maxBytes, atLeastOneBatch);
            };
        } catch (OffsetOutOfRangeException e) {
            PartitionData result = readError(requested, Errors.OFFSET_OUT_OF_RANGE);
            if (fetcher instanceof Follower) {
                // The follower continues there. Consumers send a ListOffsets request instead.
                return result.setLogStartOffset(log.logStartOffset());
            }
            if (requested.fetchOffset() < log.logStartOffset()) {
                replication.reportLogStart(partition);
            }
            return result;
        } catch (ApiException e) {
            return readError(requested, Errors.forException(e));
        }
    }

    private static Errors accessError(
            Partition partition, @Nullable PartitionLog log, FetchedPartition requested, Fetcher fetcher) {
        boolean anyReplica = fetcher instanceof Consumer consumer && consumer.canReadFromFollowers();
        Errors error = anyReplica
                ? partition.checkReplica(requested.currentLeaderEpoch())
                : partition.check(requested.currentLeaderEpoch());
        return error == Errors.NONE && log == null ? Errors.KAFKA_STORAGE_ERROR : error;
    }

    private Errors updateFollower(Partition partition, FetchedPartition requested, Follower follower) {
        return replication.fetched(partition, follower.brokerId(), follower.brokerEpoch(), requested.position());
    }

    private PartitionData readForFollower(
            Partition partition,
            PartitionLog log,
            FetchedPartition requested,
            Follower follower,
            LogPosition limit,
            int maxBytes,
            boolean atLeastOneBatch) {
        boolean isThrottled = replication.isThrottled(partition, follower.brokerId());
        LogSlice records = readSlice(
                partition, log, requested, limit, isThrottled ? 0 : maxBytes, atLeastOneBatch && !isThrottled);
        replication.sent(partition, follower.brokerId(), records.sizeInBytes());
        return dataWithoutRecords(partition, log, requested).setRecords(records);
    }

    /** True for a throttled follower. It gets no records now, so new records do not end its fetch. */
    boolean isThrottled(Partition partition, Fetcher fetcher) {
        return fetcher instanceof Follower follower && replication.isThrottled(partition, follower.brokerId());
    }

    /** True for a follower outside the in-sync set. Each of its fetches counts, because it may let the follower join. */
    static boolean isOutOfSync(Partition partition, Fetcher fetcher) {
        return fetcher instanceof Follower follower
                && !partition.leaderAndEpoch().image().inSync().contains(follower.brokerId());
    }

    private PartitionData readForConsumer(
            Partition partition,
            PartitionLog log,
            FetchedPartition requested,
            Consumer consumer,
            LogPosition limit,
            int maxBytes,
            boolean atLeastOneBatch) {
        int preferredReplica = replication.preferredReplica(partition, consumer.rack(), requested.fetchOffset());
        if (preferredReplica >= 0) {
            return dataWithoutRecords(partition, log, requested).setPreferredReadReplica(preferredReplica);
        }
        PartitionData result = dataWithoutRecords(partition, log, requested);
        boolean committed = consumer.level() == IsolationLevel.READ_COMMITTED;
        LogSlice records = readSlice(partition, log, requested, limit, maxBytes, atLeastOneBatch);
        return result.setRecords(records)
                .setAbortedTransactions(committed ? abortedTransactions(log, requested, records) : null);
    }

    private static PartitionData dataWithoutRecords(Partition partition, PartitionLog log, FetchedPartition requested) {
        LogPosition committed = partition.highWatermark();
        return new PartitionData()
                .setPartitionIndex(requested.partition())
                .setHighWatermark(committed.offset())
                .setLastStableOffset(partition.lastStable(committed).offset())
                .setLogStartOffset(log.logStartOffset())
                .setAbortedTransactions(null)
                .setRecords(LogSlice.empty());
    }

    private static List<AbortedTransaction> abortedTransactions(
            PartitionLog log, FetchedPartition requested, LogSlice records) {
        if (records.isEmpty()) {
            return List.of();
        }
        try {
            return log.abortedTransactions(requested.fetchOffset(), records.upperOffset()).stream()
                    .map(found -> new AbortedTransaction()
                            .setProducerId(found.producerId())
                            .setFirstOffset(found.firstOffset()))
                    .toList();
        } catch (ApiException e) {
            records.release();
            throw e;
        }
    }

    /**
     * Returns the end of the last epoch that this log shares with the client's log, if they diverge (KIP-595). Returns
     * null if they do not, or if the client has not sent its last epoch.
     */
    private static @Nullable EpochEnd divergence(Partition partition, PartitionLog log, FetchedPartition requested) {
        int lastFetchedEpoch = requested.lastFetchedEpoch();
        // A client without records after the log start offset cannot diverge. The epochs of deleted records may be
        // unknown here.
        if (lastFetchedEpoch < 0 || requested.fetchOffset() == log.logStartOffset()) {
            return null;
        }
        EpochEnd end = log.endOf(lastFetchedEpoch, partition.leaderEpoch())
                .filter(known -> known.leaderEpoch() >= 0 && known.endOffset() >= 0)
                .orElseThrow(() -> new OffsetOutOfRangeException("Unknown leader epoch " + lastFetchedEpoch));
        return end.leaderEpoch() < lastFetchedEpoch || end.endOffset() < requested.fetchOffset() ? end : null;
    }

    /** Error of a partition that this broker has but cannot read from. */
    private static PartitionData readError(FetchedPartition requested, Errors error) {
        return error(requested, error).setAbortedTransactions(null);
    }

    private static LogSlice readSlice(
            Partition partition,
            PartitionLog log,
            FetchedPartition requested,
            LogPosition limit,
            int maxBytes,
            boolean atLeastOneBatch) {
        long offset = requested.fetchOffset();
        if (offset >= limit.offset() || (maxBytes <= 0 && !atLeastOneBatch)) {
            if (offset > log.end().offset() || offset < log.logStartOffset()) {
                throw new OffsetOutOfRangeException("Offset " + offset + " is outside the log");
            }
            return LogSlice.empty();
        }
        LogSlice slice = partition.read(offset, Math.max(0, maxBytes), limit, atLeastOneBatch);
        return requested.hasStrictLimit() ? slice.truncatedTo(requested.maxBytes()) : slice;
    }

    static PartitionData error(FetchedPartition requested, Errors error) {
        return new PartitionData()
                .setPartitionIndex(requested.partition())
                .setErrorCode(error.code())
                .setHighWatermark(UNKNOWN)
                .setRecords(LogSlice.empty());
    }
}
