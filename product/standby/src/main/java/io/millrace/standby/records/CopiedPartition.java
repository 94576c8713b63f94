package io.millrace.standby.records;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.MetadataCommand;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.StandbyMarks;
import io.millrace.metadata.StateParts;
import io.millrace.metadata.standby.CopyGap;
import io.millrace.migration.MigrationException;
import io.millrace.migration.records.ClusterLogs;
import io.millrace.migration.records.ImportRequests;
import io.millrace.migration.records.PartitionRange;
import io.millrace.migration.records.RawBatches;
import io.millrace.protocol.LeaderClient;
import io.millrace.protocol.RecordBatchFormat;
import io.millrace.replication.follower.FetchPosition;
import io.millrace.replication.follower.OutdatedLog;
import io.millrace.replication.follower.ReplicaId;
import io.millrace.replication.partition.FollowerPosition;
import io.millrace.replication.partition.Partition;
import io.millrace.replication.partition.PartitionAppend;
import io.millrace.standby.machine.StatusReport;
import io.millrace.storage.LogAppend;
import io.millrace.storage.LogPosition;
import io.millrace.storage.LogSlice;
import io.millrace.storage.PartitionLog;
import io.millrace.storage.verification.LogProducer;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The copy of one partition while this broker leads it. Each start compares the last batch with the primary's, because a primary that has lost
 * records can give their offsets to others. One thread at a time uses it, except for {@link #problem} and {@link #end}.
 */
final class CopiedPartition {
    private static final Logger LOG = LoggerFactory.getLogger(CopiedPartition.class);
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(200);
    private static final long STOPPED_RETRY_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final CompletableFuture<Errors> NO_APPEND = CompletableFuture.completedFuture(Errors.NONE);

    private final Partition partition;
    private final ReplicaId source;
    private final MetadataLog metadata;
    private final String primaryId;
    private final PrimaryCompaction compaction;
    private volatile Optional<String> problem = Optional.empty();
    private volatile boolean hasEnded;
    private long retryNanos = System.nanoTime();

    /** The time of day at which this copy last had all records of the primary, or none. */
    private long completeMs;

    /** The value of delete.retention.ms at that time. The primary may have used it before it was raised. */
    private long earlierTombstoneMs;

    /** The reason why this copy must never go on, if this run has found one. */
    private Optional<String> lastingStop = Optional.empty();

    /** The end of the log, when the appends in progress are done. */
    private long end;

    /** The header of the last batch, until the primary has confirmed it. */
    private Optional<ByteBuffer> unconfirmed = Optional.empty();

    /** The primary's log start, if it has deleted records that this log lacks. Otherwise at most {@link #end}. */
    private long sourceStart;

    CopiedPartition(Partition partition, MetadataLog metadata, String primaryId, PrimaryCompaction compaction) {
        this.compaction = compaction;
        this.metadata = metadata;
        this.primaryId = primaryId;
        this.partition = partition;
        this.source = new ReplicaId(
                Uuid.fromString(partition.copyRole().mark().sourceId()),
                partition.id().partition());
        this.earlierTombstoneMs = ownTombstoneMs();
    }

    ReplicaId source() {
        return source;
    }

    TopicPartition name() {
        return partition.id().topicPartition();
    }

    Optional<String> problem() {
        return problem;
    }

    void end() {
        hasEnded = true;
    }

    boolean hasEnded() {
        return hasEnded;
    }

    /** Opens the log if necessary. */
    boolean isReady() {
        return System.nanoTime() - retryNanos >= 0
                && partition.logAfterTruncation().state() == Future.State.SUCCESS
                && partition.check(RecordBatch.NO_PARTITION_LEADER_EPOCH) == Errors.NONE;
    }

    void retryLater() {
        retryNanos = System.nanoTime() + (problem.isPresent() ? STOPPED_RETRY_NANOS : RETRY_NANOS);
    }

    void stop(String reason) {
        if (problem.isEmpty()) {
            LOG.warn("The copy of {} has stopped. {}", name(), reason);
        }
        problem = Optional.of("Partition " + name().partition() + ": " + reason);
    }

    private PartitionLog log() {
        return Objects.requireNonNull(partition.logIfOpen());
    }

    /** Continues at the end of the log. Returns false if that cannot be read now, or if the copy stays stopped. */
    boolean start() {
        if (staysStopped()) {
            return false;
        }
        LogPosition logEnd = log().end();
        end = logEnd.offset();
        sourceStart = 0;
        try {
            unconfirmed = end > log().localStartOffset() ? lastHeader(logEnd) : Optional.empty();
            return true;
        } catch (IOException | KafkaException e) {
            stop("Its last batch cannot be read: " + e.getMessage() + '.');
            return false;
        }
    }

    /** Repeats the attempt to store the reason. A later change of the primary's settings would hide it. */
    private boolean staysStopped() {
        Optional<String> known = metadata.image().state().get(StateParts.COPY_STOPS, name());
        if (known.isEmpty() && lastingStop.isPresent()) {
            var _ = metadata.submit(
                    new MetadataCommand.ChangeState(StateParts.COPY_STOPS.set(name(), lastingStop.get())));
        }
        Optional<String> reason = known.or(() -> lastingStop);
        reason.ifPresent(this::stop);
        return reason.isPresent();
    }

    private long storedCompleteMs() {
        ClusterImage image = metadata.image();
        return image.state()
                .get(StateParts.COPY_COMPLETE_MS, name().topic())
                .orElseGet(() -> StandbyMarks.progress(image, primaryId).completeMs());
    }

    private long ownTombstoneMs() {
        return partition.settings().log().cleanup().compaction().deleteRetentionMs();
    }

    private Optional<ByteBuffer> lastHeader(LogPosition logEnd) throws IOException {
        LogSlice slice = partition.read(logEnd.offset() - 1, 1, logEnd, true);
        try {
            ByteBuffer header = ByteBuffer.allocate(RecordBatchFormat.HEADER_SIZE);
            while (!slice.isEmpty() && header.hasRemaining()) {
                slice.copyTo(header, header.position());
            }
            return slice.isEmpty() ? Optional.empty() : Optional.of(header.flip());
        } finally {
            slice.release();
        }
    }

    FetchPosition position() {
        long offset = unconfirmed.isPresent() ? end - 1 : Math.max(end, sourceStart);
        return new FetchPosition(
                new FollowerPosition(RecordBatch.NO_PARTITION_LEADER_EPOCH, -1, offset, offset), -1, null);
    }

    /** Appends the batches of a response. Returns empty if the partition has to start again. */
    Optional<CompletableFuture<Errors>> receive(FetchResponseData.PartitionData data, ClusterLogs primary) {
        Errors error = Errors.forCode(data.errorCode());
        if (hasEnded || staysStopped() || error.exception() instanceof RetriableException) {
            return Optional.empty();
        }
        try {
            if (error == Errors.OFFSET_OUT_OF_RANGE) {
                return skipDeleted(primary) ? Optional.of(NO_APPEND) : Optional.empty();
            }
            error.maybeThrow();
            // A log that lacks only the last offset ends where this fetch begins. A new leader's high watermark can
            // lag, so it is asked.
            if (unconfirmed.isPresent() && data.highWatermark() < end && stopsBehind(primary.endOffset(name()))) {
                return Optional.empty();
            }
            return append(
                    RawBatches.split(
                            LeaderClient.records(data),
                            new PartitionRange(name(), position().replica().fetchOffset(), Long.MAX_VALUE, false)),
                    data.highWatermark(),
                    () -> compaction.tombstoneMs(primary, name().topic(), Math.max(completeMs, storedCompleteMs())));
        } catch (RetriableException e) {
            LOG.debug("Cannot ask the primary about {}", name(), e);
            return Optional.empty();
        } catch (KafkaException | MigrationException e) {
            stop("It cannot be read from the primary: " + e.getMessage());
            return Optional.empty();
        }
    }

    /** Returns false if the primary's log is shorter than this one. */
    private boolean skipDeleted(ClusterLogs primary) {
        sourceStart = primary.startOffset(name());
        if (sourceStart < end) {
            var _ = stopsBehind(primary.endOffset(name()));
            return false;
        }
        unconfirmed = Optional.empty();
        return true;
    }

    /** Stops the copy, and returns true, if it is longer than the primary's log. */
    private boolean stopsBehind(long primaryEnd) {
        if (primaryEnd < end) {
            stop("The primary ends at offset " + primaryEnd + ", before the copy's end " + end + '.'
                    + StatusReport.ADVICE_FOR_STOPS);
        }
        return primaryEnd < end;
    }

    /** @param tombstoneMs see {@link PrimaryCompaction} */
    private Optional<CompletableFuture<Errors>> append(
            List<ByteBuffer> fetched, long primaryEnd, Supplier<OptionalLong> tombstoneMs) {
        List<ByteBuffer> batches = fetched;
        if (unconfirmed.isPresent() && !fetched.isEmpty()) {
            boolean matches = LastBatch.matches(unconfirmed.get(), fetched.getFirst(), mayBeCompacted())
                    || (LastBatch.matches(unconfirmed.get(), fetched.getFirst(), true)
                            && tombstoneMs.get().isPresent());
            if (!matches) {
                stop("The primary has another record at offset " + (end - 1)
                        + ". It has lost records, or has compacted them under an earlier policy, or this cluster has taken records after a start"
                        + " from older disks. This cluster may have the only copy of its records, which 'millrace backup PATH' saves."
                        + StatusReport.ADVICE_FOR_STOPS);
                return Optional.empty();
            }
            unconfirmed = Optional.empty();
            batches = fetched.stream()
                    .filter(batch -> RawBatches.endOffset(batch) > end)
                    .toList();
        }
        if (unconfirmed.isPresent()) {
            return Optional.of(NO_APPEND);
        }
        if (mayHaveMissedTombstones(batches, tombstoneMs)) {
            lastingStop = Optional.of("The primary has compacted records behind offset " + end
                    + " before they were copied, so this copy may have keys that are deleted."
                    + StatusReport.ADVICE_FOR_STOPS);
            var _ = staysStopped();
            return Optional.empty();
        }
        if (end == 0 || (batches.isEmpty() ? end : RawBatches.endOffset(batches.getLast())) >= primaryEnd) {
            completeMs = System.currentTimeMillis();
            earlierTombstoneMs = ownTombstoneMs();
        }
        // A purge can end within a batch, which the primary still returns whole. Only its own base offset keeps the
        // offsets of its records.
        long next = batches.isEmpty() ? primaryEnd : RawBatches.baseOffset(batches.getFirst());
        if (!batches.isEmpty() && next < end) {
            stop("The copy ends at offset " + end + ", within a batch of the primary." + StatusReport.ADVICE_FOR_STOPS);
            return Optional.empty();
        }
        if (batches.isEmpty() && (sourceStart <= end || sourceStart < next)) {
            problem = Optional.empty();
            return Optional.of(NO_APPEND);
        }
        var requests = new ImportRequests(end);
        long firstStart = end == 0 ? sourceStart : 0;
        long gapEnd = Math.min(sourceStart, next);
        if (gapEnd > end && !coverDeleted(requests, gapEnd)) {
            return Optional.empty();
        }
        batches.forEach(requests::add);
        CompletableFuture<Errors> last = NO_APPEND;
        for (List<ByteBuffer> request : requests.batchesByRequest()) {
            end = RawBatches.endOffset(request.getLast());
            var append = new Append(
                    RawBatches.join(request), firstStart > 0 ? PartitionAppend.ACKS_ALL : PartitionAppend.ACKS_LEADER);
            partition.append(append);
            last = append.done;
        }
        return Optional.of(last.thenApply(error -> appended(error, firstStart)));
    }

    /** Whether the primary may compact the topic. A copy has no policy while it delays a change to that. */
    private boolean mayBeCompacted() {
        return partition.settings().compacted()
                || !partition.settings().log().cleanup().deletes();
    }

    /** A tombstone stays for delete.retention.ms. A copy that was complete within that time, or whose last record is newer, has not missed one. */
    private boolean mayHaveMissedTombstones(List<ByteBuffer> batches, Supplier<OptionalLong> tombstoneMs) {
        long records = batches.stream()
                .mapToLong(batch -> RecordBatchFormat.recordCount(batch, 0))
                .sum();
        if (end == 0 || batches.isEmpty() || records >= RawBatches.endOffset(batches.getLast()) - end) {
            return false;
        }
        OptionalLong ofPrimary = tombstoneMs.get();
        long ownMs = Math.min(earlierTombstoneMs, ownTombstoneMs());
        long keptMs = Math.min(ownMs, ofPrimary.orElse(ownMs));
        long nowMs = System.currentTimeMillis();
        return (ofPrimary.isPresent() || mayBeCompacted())
                && nowMs - Math.max(completeMs, storedCompleteMs()) >= keptMs / 2
                && OutdatedLog.hasOldEnd(log(), nowMs, keptMs);
    }

    /**
     * The markers of open transactions may be among the deleted records, so these are aborted. Stops the copy and returns false if the gap has too
     * few offsets for that: a producer's next commit would otherwise also commit records that it has aborted.
     */
    private boolean coverDeleted(ImportRequests requests, long gapEnd) {
        long offset = end;
        if (end > 0) {
            List<LogProducer> open = log().producers().join().stream()
                    .filter(producer -> producer.transactionStart() >= 0)
                    .toList();
            if (open.size() > gapEnd - end) {
                stop("The primary has deleted the offsets " + end + " to " + (gapEnd - 1)
                        + " before they were copied, so the results of " + open.size() + " transactions are unknown."
                        + StatusReport.ADVICE_FOR_STOPS);
                return false;
            }
            LOG.warn(
                    "{}: the primary has deleted the offsets {} to {} before they were copied",
                    name(),
                    end,
                    gapEnd - 1);
            if (StandbyMarks.storesRoles(metadata.image())) {
                var _ = metadata.submit(new MetadataCommand.ChangeState(
                        StateParts.COPY_GAPS.set(name(), new CopyGap(end, gapEnd - 1))));
            }
            for (LogProducer producer : open) {
                requests.add(RawBatches.abortMarker(offset++, producer.producerId(), producer.epoch()));
            }
        }
        requests.skipTo(gapEnd);
        return true;
    }

    /** A new copy starts where the primary does. */
    private Errors appended(Errors error, long firstStart) {
        if (error == Errors.NONE) {
            problem = Optional.empty();
            if (firstStart > 0) {
                partition.deleteBefore(firstStart, new CompletableFuture<Long>().orTimeout(1, TimeUnit.MINUTES));
            }
        }
        return error;
    }

    void appendFailed(Errors error) {
        if (error != Errors.NOT_LEADER_OR_FOLLOWER && error != Errors.OFFSET_OUT_OF_RANGE && !hasEnded) {
            stop("This cluster cannot store its records (" + error + "). See 'millrace doctor'.");
        }
    }

    private static final class Append extends PartitionAppend {
        private final CompletableFuture<Errors> done = new CompletableFuture<>();

        Append(ByteBuffer batches, short acks) {
            super(batches, LogAppend.Origin.IMPORT, acks);
        }

        @Override
        protected void bufferFree() {}

        @Override
        protected void completed(Errors error, @Nullable String message, long baseOffset, long appendTimeMs) {
            done.complete(error);
        }
    }
}
