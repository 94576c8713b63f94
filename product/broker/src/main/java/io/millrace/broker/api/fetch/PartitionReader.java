package io.millrace.broker.api.fetch;

import io.millrace.broker.api.DamagedReads;
import io.millrace.broker.api.fetch.Fetcher.Consumer;
import io.millrace.broker.api.fetch.Fetcher.Follower;
import io.millrace.metadata.ClusterImage;
import io.millrace.remote.read.PendingDownload;
import io.millrace.remote.read.ReadRequest;
import io.millrace.remote.read.ReadResult;
import io.millrace.remote.read.TieredReads;
import io.millrace.replication.Replicas;
import io.millrace.replication.Replication;
import io.millrace.replication.TopicReplicas;
import io.millrace.replication.comparison.FollowerLog;
import io.millrace.replication.comparison.LogSummary;
import io.millrace.replication.partition.Partition;
import io.millrace.storage.AbortedRecords;
import io.millrace.storage.LogPosition;
import io.millrace.storage.LogSlice;
import io.millrace.storage.PartitionLog;
import io.millrace.storage.PartitionLog.EpochEnd;
import java.util.List;
import java.util.function.Supplier;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.apache.kafka.common.errors.OffsetOutOfRangeException;
import org.apache.kafka.common.message.FetchResponseData.AbortedTransaction;
import org.apache.kafka.common.message.FetchResponseData.EpochEndOffset;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FetchResponse;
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
     * The limits of a read from one partition.
     *
     * @param end the end of what the fetcher may read
     * @param maxBytes if zero or less, nothing is read unless {@code atLeastOneBatch} is set
     */
    record Limits(LogPosition end, int maxBytes, boolean atLeastOneBatch) {}

    /**
     * Reads one partition.
     *
     * @param isFirstRead true for the first read of a request. Only then the position of a follower is updated
     * @param downloads gets the download that the records wait for
     */
    PartitionRead read(
            Partition partition,
            FetchedPartition requested,
            Fetcher fetcher,
            Limits limits,
            boolean isFirstRead,
            FetchDownloads downloads) {
        PartitionLog log = partition.logIfOpen();
        LogSummary summary = requested.summary();
        boolean mayFetch = summary == null
                || !(fetcher instanceof Follower sender)
                || replication.compare(
                        partition,
                        requested.currentLeaderEpoch(),
                        new FollowerLog(sender.brokerId(), sender.brokerEpoch(), summary));
        Errors error = accessError(partition, log, requested, fetcher);
        if (error == Errors.NONE && !mayFetch) {
            error = Errors.NOT_LEADER_OR_FOLLOWER;
        }
        if (error != Errors.NONE || log == null) {
            return new PartitionRead(refusal(partition, requested, fetcher, error));
        }
        requested.summaryAccepted();
        try {
            EpochEnd divergence = divergence(partition, log, requested);
            if (divergence != null) {
                return new PartitionRead(dataWithoutRecords(partition, log, requested)
                        .setDivergingEpoch(new EpochEndOffset()
                                .setEpoch(divergence.leaderEpoch())
                                .setEndOffset(divergence.endOffset())));
            }
            return switch (fetcher) {
                case Follower follower -> {
                    Errors followerError = isFirstRead ? updateFollower(partition, requested, follower) : Errors.NONE;
                    yield new PartitionRead(
                            followerError == Errors.NONE
                                    ? readForFollower(partition, log, requested, follower, limits)
                                    : readError(requested, followerError));
                }
                case Consumer consumer -> readForConsumer(partition, log, requested, consumer, limits, downloads);
            };
        } catch (OffsetOutOfRangeException e) {
            PartitionData result = readError(requested, Errors.OFFSET_OUT_OF_RANGE);
            if (fetcher instanceof Follower) {
                // The follower continues there. Consumers send a ListOffsets request instead.
                return new PartitionRead(result.setLogStartOffset(log.logStartOffset()));
            }
            if (requested.fetchOffset() < log.logStartOffset()) {
                replication.reportLogStart(partition);
            }
            return new PartitionRead(result);
        } catch (ApiException e) {
            Errors failure = fetcher instanceof Consumer ? DamagedReads.error(partition, e) : Errors.forException(e);
            return new PartitionRead(
                    readError(requested, failure),
                    e instanceof CorruptRecordException && failure == DamagedReads.RETRIED);
        }
    }

    /** @param isDelayed whether the error need not end the wait. The consumer would only ask again without a pause */
    record PartitionRead(PartitionData data, boolean isDelayed) {
        PartitionRead(PartitionData data) {
            this(data, false);
        }
    }

    /** A follower that may lack committed records sends a consumer to the leader. It names no offsets, because its own are outdated. */
    private PartitionData refusal(Partition partition, FetchedPartition requested, Fetcher fetcher, Errors error) {
        int replica = error == Errors.NOT_LEADER_OR_FOLLOWER && fetcher instanceof Consumer consumer
                ? replication.replacingReplica(partition, consumer.rack())
                : Replication.THIS_REPLICA;
        return readError(requested, replica >= 0 ? Errors.NONE : error).setPreferredReadReplica(replica);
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
            Partition partition, PartitionLog log, FetchedPartition requested, Follower follower, Limits limits) {
        LogSlice records = mayRead(log, requested, limits)
                ? partition.read(
                        requested.fetchOffset(), Math.max(0, limits.maxBytes()), limits.end(), limits.atLeastOneBatch())
                : LogSlice.empty();
        replication.sent(partition, follower.brokerId(), records.sizeInBytes());
        PartitionData data = dataWithoutRecords(partition, log, requested).setRecords(records);
        // An unknown last stable offset tells the follower that more may be committed.
        return partition.coversEarlierLeaders(data.highWatermark())
                ? data
                : data.setLastStableOffset(FetchResponse.INVALID_LAST_STABLE_OFFSET);
    }

    /** True for a throttled follower. It gets no records now, so new records do not end its fetch. */
    boolean isThrottled(Partition partition, Fetcher fetcher) {
        return fetcher instanceof Follower follower && replication.isThrottled(partition, follower.brokerId());
    }

    /** True for a follower that may join the in-sync set. Each of its fetches counts for that. */
    boolean mayJoin(Partition partition, Fetcher fetcher) {
        return fetcher instanceof Follower follower && replication.mayJoin(partition, follower.brokerId());
    }

    private PartitionRead readForConsumer(
            Partition partition,
            PartitionLog log,
            FetchedPartition requested,
            Consumer consumer,
            Limits limits,
            FetchDownloads downloads) {
        int preferredReplica = replication.preferredReplica(
                partition, consumer.rack(), requested.fetchOffset(), consumer.findsBrokers());
        PartitionData result = dataWithoutRecords(partition, log, requested);
        if (preferredReplica >= 0) {
            return new PartitionRead(result.setPreferredReadReplica(preferredReplica));
        }
        boolean committed = consumer.level() == IsolationLevel.READ_COMMITTED;
        result.setAbortedTransactions(committed ? List.of() : null);
        if (!mayRead(log, requested, limits)) {
            if (committed && log.hasUnknownTransactions() && requested.fetchOffset() >= result.lastStableOffset()) {
                // Clients would take an empty response for the end of the partition.
                if (log.damage().isEmpty()) {
                    return new PartitionRead(readError(requested, DamagedReads.RETRIED), true);
                }
                throw new CorruptRecordException("The transactions behind damaged records are unknown");
            }
            return new PartitionRead(result);
        }
        ReadRequest read = new ReadRequest(
                requested.fetchOffset(),
                Math.max(0, limits.maxBytes()),
                limits.end(),
                limits.atLeastOneBatch(),
                committed,
                requested.hasStrictLimit(),
                downloads.mayStart(requested));
        return switch (reads().read(log, read)) {
            case ReadResult.Records records -> {
                if (records.isRemote() && !records.slice().isEmpty()) {
                    downloads.foundRecords();
                }
                LogSlice slice = records.slice();
                yield new PartitionRead(
                        result.setRecords(requested.hasStrictLimit() ? slice.truncatedTo(requested.maxBytes()) : slice)
                                .setAbortedTransactions(committed ? abortedTransactions(records.aborted()) : null));
            }
            case ReadResult.Waiting waiting -> withoutRecords(result, requested, waiting, downloads);
        };
    }

    TieredReads reads() {
        return replication.replicas().reads();
    }

    /** Another broker gets errors that tell a download from a failure, and both from the end of the log. */
    private static PartitionRead withoutRecords(
            PartitionData empty, FetchedPartition requested, ReadResult.Waiting waiting, FetchDownloads downloads) {
        boolean hasFailed = waiting.failure() != null;
        PendingDownload download = waiting.download();
        if (download != null) {
            downloads.add(download, hasFailed ? 0 : Math.max(1, requested.maxBytes()));
        }
        if (requested.hasStrictLimit()) {
            Errors error = hasFailed ? Errors.KAFKA_STORAGE_ERROR : Errors.OFFSET_NOT_AVAILABLE;
            return new PartitionRead(readError(requested, error), !hasFailed);
        }
        return hasFailed
                ? new PartitionRead(readError(requested, DamagedReads.RETRIED), true)
                : new PartitionRead(empty);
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

    private static List<AbortedTransaction> abortedTransactions(List<AbortedRecords> aborted) {
        if (aborted.isEmpty()) {
            return List.of();
        }
        return aborted.stream()
                .map(found -> new AbortedTransaction()
                        .setProducerId(found.producerId())
                        .setFirstOffset(found.firstOffset()))
                .toList();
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

    /** Whether the limits leave anything to read. */
    private static boolean mayRead(PartitionLog log, FetchedPartition requested, Limits limits) {
        long offset = requested.fetchOffset();
        boolean mayRead = offset < limits.end().offset() && (limits.maxBytes() > 0 || limits.atLeastOneBatch());
        if (!mayRead && (offset > log.end().offset() || offset < log.logStartOffset())) {
            throw new OffsetOutOfRangeException("Offset " + offset + " is outside the log");
        }
        return mayRead;
    }

    static PartitionData error(FetchedPartition requested, Errors error) {
        return new PartitionData()
                .setPartitionIndex(requested.partition())
                .setErrorCode(error.code())
                .setHighWatermark(UNKNOWN)
                .setRecords(LogSlice.empty());
    }
}
