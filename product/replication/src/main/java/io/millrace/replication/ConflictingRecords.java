package io.millrace.replication;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.ElectionSettings;
import io.millrace.protocol.RecordBatchFormat;
import io.millrace.protocol.RemovedRecordsId;
import io.millrace.replication.follower.RecordKeeper;
import io.millrace.storage.AppendOutcome;
import io.millrace.storage.LogAppend;
import io.millrace.storage.LogListener;
import io.millrace.storage.LogPosition;
import io.millrace.storage.LogStore;
import io.millrace.storage.PartitionLog;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Copies the end of a follower's log to an unknown log, before it is truncated below its high watermark. That happens if a leader has
 * gone on without this replica, and has given the offsets to other records. Neither side may be lost, so an operator decides.
 * Also copies an outdated compacted log before it is fetched again, unless two other replicas are complete.
 */
record ConflictingRecords(int brokerId, LogStore logs, UnknownLogs unknown, Supplier<ClusterImage> images)
        implements RecordKeeper {
    private static final Logger LOG = LoggerFactory.getLogger(ConflictingRecords.class);

    /** The id follows from the records, so that a repetition continues the same copy. */
    @Override
    public CompletableFuture<Void> keep(PartitionLog log, long offset, Reason reason) {
        TopicIdPartition id = log.partition();
        boolean mayDelete = switch (reason) {
            case CONFLICT -> ElectionSettings.of(images.get(), id.topic()).uncleanElections();
            case OUTDATED -> hasTwoOtherCopies(id);
        };
        long from = Math.max(offset, log.localStartOffset());
        return mayDelete
                ? CompletableFuture.completedFuture(null)
                : keep(
                        log,
                        offset,
                        RemovedRecordsId.of(id + " " + from + " " + log.end().offset() + " " + log.latestEpoch()),
                        reason == Reason.CONFLICT ? "the leader lacks" : "fewer than two other replicas can replace");
    }

    /**
     * Keeps what a standby's rewind or forced promotion removes. All replicas use the same id, also one that was behind, so that the adoption
     * takes the longest copy.
     */
    CompletableFuture<Void> keepRewound(PartitionLog log, long offset, int rewindEpoch) {
        return keep(
                log,
                offset,
                RemovedRecordsId.of(log.partition() + " " + offset + " rewind " + rewindEpoch),
                "a change of the standby removes");
    }

    private CompletableFuture<Void> keep(PartitionLog log, long offset, Uuid copyId, String cause) {
        TopicIdPartition id = log.partition();
        long from = Math.max(offset, log.localStartOffset());
        long end = log.end().offset();
        if (from >= end) {
            return CompletableFuture.completedFuture(null);
        }
        return unknown.create(new TopicIdPartition(copyId, 0, id.topic()))
                .thenCompose(copy -> SplitTransactions.find(logs.repairs(), log, from, end)
                        .thenCompose(split -> copy(
                                id, split, Math.max(split.start(), copy.end().offset()), end, copy)))
                .whenComplete((_, failure) -> LOG.atLevel(levelOf(id, failure))
                        .log(
                                "{}: {} the committed records of this replica at offsets {} to {}. {}",
                                id.topicPartition(),
                                cause,
                                from,
                                end - 1,
                                failure == null
                                        ? "They are kept aside. To read them, run: millrace topic adopt " + copyId
                                                + " --as NAME"
                                        : "The replica stays out of sync until they can be copied aside: " + failure));
    }

    /** A copy that fails because the replica was deleted meanwhile needs no warning. */
    private Level levelOf(TopicIdPartition id, @Nullable Throwable failure) {
        return failure != null && logs.opened(id).isEmpty() ? Level.DEBUG : Level.WARN;
    }

    private boolean hasTwoOtherCopies(TopicIdPartition id) {
        return images.get().topic(id.topicId()).stream()
                        .map(topic -> topic.partitions().get(id.partition()))
                        .flatMap(partition ->
                                Stream.concat(partition.inSync().stream(), partition.recovery().eligible().stream()))
                        .filter(replica -> replica != brokerId)
                        .count()
                >= 2;
    }

    private CompletableFuture<Void> copy(
            TopicIdPartition source, SplitTransactions split, long from, long end, PartitionLog copy) {
        if (from >= end) {
            Flush flush = new Flush(copy.end().offset(), new CompletableFuture<>());
            copy.listen(flush);
            return flush.done();
        }
        return logs.repairs()
                .copy(source, from, end)
                .thenCompose(part -> append(split.select(part), part.epoch(), copy)
                        .thenCompose(_ -> copy(source, split, part.endOffset(), end, copy)));
    }

    private static CompletableFuture<Void> append(ByteBuffer batches, int epoch, PartitionLog copy) {
        if (!batches.hasRemaining()) {
            return CompletableFuture.completedFuture(null);
        }
        long first = RecordBatchFormat.baseOffset(batches, batches.position());
        CompletableFuture<?> started =
                copy.sizeInBytes() == 0 ? copy.restart(first) : CompletableFuture.completedFuture(null);
        return started.thenCompose(_ -> {
                    CompletableFuture<AppendOutcome> outcome = new CompletableFuture<>();
                    copy.append(LogAppend.of(batches, epoch, LogAppend.Origin.REPLICATION, outcome::complete));
                    return outcome;
                })
                .thenAccept(outcome -> {
                    if (outcome instanceof AppendOutcome.Refused(Errors error, String message)) {
                        throw error.exception(message);
                    }
                });
    }

    /** Waits until a log is durable up to an offset. */
    private record Flush(long offset, CompletableFuture<Void> done) implements LogListener {
        @Override
        public void appended(LogPosition end) {}

        @Override
        public void durable(LogPosition end) {
            if (end.offset() >= offset) {
                done.complete(null);
            }
        }

        @Override
        public void failed(Throwable cause) {
            done.completeExceptionally(cause);
        }
    }
}
