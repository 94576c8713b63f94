package io.millrace.storage.append;

import io.millrace.protocol.RecordBatchFormat;
import io.millrace.storage.AppendOutcome;
import io.millrace.storage.LogAppend;
import io.millrace.storage.LogAppend.Origin;
import io.millrace.storage.LogConfig;
import io.millrace.storage.TransactionVerificationState;
import io.millrace.storage.producer.ProducerCheckResult;
import io.millrace.storage.producer.ProducerStates;
import java.nio.ByteBuffer;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.TimestampType;
import org.jspecify.annotations.Nullable;

/** Checks an append against the log's configuration and its producers. Changes nothing. */
final class AppendCheck {
    private final LogConfig config;
    private final ProducerStates producers;
    private final boolean fromClient;
    private final boolean replicated;
    private final TransactionVerificationState transaction;
    private long nextOffset;
    private @Nullable ByteBuffer previous;

    private AppendCheck(LogConfig config, ProducerStates producers, LogAppend append, long nextOffset) {
        this.config = config;
        this.producers = producers;
        this.fromClient = append.origin() == Origin.CLIENT;
        this.replicated = append.origin() == Origin.REPLICATION;
        this.transaction = append.transaction();
        this.nextOffset = nextOffset;
    }

    /** Returns null if the batches may be appended, else the error or the result of the first attempt at the same batches. */
    static @Nullable AppendOutcome check(AppendTask task, LogConfig config, ProducerStates producers, long nextOffset) {
        if (task.append().origin() == Origin.IMPORT) {
            return checkImport(task, nextOffset);
        }
        return new AppendCheck(config, producers, task.append(), nextOffset).checkAll(task);
    }

    /** Imported batches have no gaps between them. So the log assigns their own offsets to them if the first one fits. */
    private static @Nullable AppendOutcome checkImport(AppendTask task, long nextOffset) {
        long base = RecordBatchFormat.baseOffset(task.batches(), task.start());
        return base == nextOffset
                ? null
                : refused(
                        Errors.OFFSET_OUT_OF_RANGE,
                        "the import starts at offset " + base + ", the log ends at " + nextOffset);
    }

    private @Nullable AppendOutcome checkAll(AppendTask task) {
        ByteBuffer batches = task.batches();
        int at = task.start();
        if (!replicated && task.sizeInBytes() > config.segmentBytes()) {
            return refused(
                    Errors.RECORD_LIST_TOO_LARGE,
                    "an append of " + task.sizeInBytes() + " bytes is larger than segment.bytes="
                            + config.segmentBytes());
        }
        while (at < task.limit()) {
            int size =
                    task.limit() - at < RecordBatchFormat.HEADER_SIZE ? 0 : RecordBatchFormat.sizeInBytes(batches, at);
            AppendOutcome outcome = size < RecordBatchFormat.HEADER_SIZE || size > task.limit() - at
                    ? refused(Errors.CORRUPT_MESSAGE, "the batch at byte " + (at - task.start()) + " is incomplete")
                    : checkBatch(batches, at, size);
            if (outcome != null) {
                return outcome;
            }
            at += size;
        }
        return at == task.start() ? refused(Errors.CORRUPT_MESSAGE, "the append has no batches") : null;
    }

    private @Nullable AppendOutcome checkBatch(ByteBuffer batches, int at, int size) {
        if (!replicated && size > config.maxMessageBytes()) {
            return refused(
                    Errors.MESSAGE_TOO_LARGE,
                    "a batch of " + size + " bytes is larger than max.message.bytes=" + config.maxMessageBytes());
        }
        if (replicated) {
            long base = RecordBatchFormat.baseOffset(batches, at);
            if (base < nextOffset) {
                return refused(
                        Errors.OFFSET_OUT_OF_RANGE, "the batch has offset " + base + ", the log ends at " + nextOffset);
            }
            nextOffset = RecordBatchFormat.lastOffset(batches, at) + 1;
        }
        if (RecordBatchFormat.producerId(batches, at) < 0 || replicated) {
            return null;
        }
        return RecordBatchFormat.isControl(batches, at)
                ? outcome(
                        producers.checkMarker(batches, at, transaction.markerVersion(), transaction.lastActiveMsMax()))
                : checkProducer(batches, at, size);
    }

    private @Nullable AppendOutcome checkProducer(ByteBuffer batches, int at, int size) {
        boolean sameProducer = previous != null
                && RecordBatchFormat.producerId(previous, 0) == RecordBatchFormat.producerId(batches, at);
        ProducerCheckResult result =
                producers.check(batches, at, sameProducer ? previous : null, transaction.verification(), fromClient);
        int sequence = RecordBatchFormat.baseSequence(batches, at);
        if (result instanceof ProducerCheckResult.Accepted
                && transaction.mayOvertake()
                && sequence != 0
                && !sameProducer
                && !producers.knows(RecordBatchFormat.producerId(batches, at))) {
            return refused(
                    Errors.UNKNOWN_PRODUCER_ID,
                    "the partition knows no batch of this producer before sequence " + sequence
                            + ". Retry, starting with the oldest batch that is not acknowledged");
        }
        if (at + size < batches.limit()) {
            previous = batches.slice(at, size);
        }
        return outcome(result);
    }

    private @Nullable AppendOutcome outcome(ProducerCheckResult result) {
        if (result instanceof ProducerCheckResult.Refused refused) {
            return refused(refused.error(), refused.message());
        }
        return result instanceof ProducerCheckResult.Duplicate known ? duplicate(known) : null;
    }

    private AppendOutcome duplicate(ProducerCheckResult.Duplicate known) {
        boolean hasAppendTime = config.timestampType() == TimestampType.LOG_APPEND_TIME;
        return new AppendOutcome.Duplicate(
                known.baseOffset(),
                hasAppendTime ? known.timestampMs() : AppendTask.NO_APPEND_TIME,
                known.lastOffset() + 1);
    }

    private static AppendOutcome refused(Errors error, String message) {
        return new AppendOutcome.Refused(error, message);
    }
}
