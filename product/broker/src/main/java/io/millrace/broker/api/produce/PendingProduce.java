package io.millrace.broker.api.produce;

import io.millrace.broker.api.RequestContext;
import io.millrace.broker.api.produce.UnknownProducers.Arrival;
import io.millrace.broker.verification.TransactionVerifier;
import io.millrace.metadata.ClusterImage;
import io.millrace.protocol.ProduceBatches;
import io.millrace.protocol.RecordBatchFormat;
import io.millrace.protocol.records.RecordMemory.Lease;
import io.millrace.replication.partition.Partition;
import io.millrace.replication.partition.TopicSettings;
import io.millrace.replication.validation.QuickValidation;
import io.millrace.replication.validation.RecordBatchValidation;
import io.millrace.replication.validation.RecordConversion;
import io.millrace.replication.validation.RecordConversion.Converted;
import io.millrace.replication.validation.RejectedBatch;
import io.millrace.replication.validation.SchemaCheck;
import io.millrace.security.admission.TaskShares;
import io.millrace.storage.LogAppend.Origin;
import io.millrace.storage.TransactionVerificationState;
import java.nio.ByteBuffer;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.CompressionType;
import org.jspecify.annotations.Nullable;

/** The batches of a producer: it validates their records and schemas, verifies their transaction, and converts them if necessary. */
final class PendingProduce extends PendingWrite {
    private final Conversions conversions;
    private final @Nullable String transactionalId;
    private final TransactionVerifier verifier;
    private final SchemaValidations schemas;
    private final UnknownProducers unknownProducers;
    private final QuickValidation quickValidation = new QuickValidation();

    /** Limits how many batches are decompressed concurrently: of each user, and of all. */
    record Conversions(TaskShares shares, Semaphore permits) {}

    PendingProduce(
            RequestContext context,
            ProduceBatches request,
            Supplier<ClusterImage> image,
            Conversions conversions,
            TransactionVerifier verifier,
            SchemaValidations schemas,
            UnknownProducers unknownProducers) {
        super(context, request, request.acks(), image);
        this.unknownProducers = unknownProducers;
        this.schemas = schemas;
        this.transactionalId = request.transactionalId();
        this.verifier = verifier;
        this.conversions = conversions;
    }

    @Override
    void validateAndAppend(Partition partition, PartitionProduceResponse result, ByteBuffer batch, long electedNanos) {
        TopicSettings settings = partition.settings();
        SchemaValidations.Validation validation = schemas.begin(partition, settings.schemas(), context.access());
        SchemaCheck firstPass = validation == null ? null : validation.firstPass();
        long nowMs = partition.nowMsFor(batch);
        RejectedBatch rejected = RecordBatchValidation.check(batch, settings, context.apiVersion(), nowMs, firstPass);
        if (rejected != null) {
            if (rejected.error() == Errors.MESSAGE_TOO_LARGE) {
                // Java's producer splits the batch, and sends the same sequences again.
                unknownProducers.arrived(partition.id(), batch, context.startedNanos(), electedNanos);
            }
            reject(partition, result, rejected);
            return;
        }
        boolean convert = !quickValidation.accepts(batch, settings, nowMs, firstPass);
        Arrival arrival = unknownProducers.arrived(partition.id(), batch, context.startedNanos(), electedNanos);
        context.retainBody();
        if (validation == null) {
            appendValid(partition, result, batch, arrival, convert);
            return;
        }
        boolean isInspected =
                !convert || RecordBatchFormat.compressionId(batch, batch.position()) == CompressionType.NONE.id;
        validation.finish(context.connectionId(), batch, isInspected, invalid -> {
            if (invalid == null) {
                appendValid(partition, result, batch, arrival, convert);
            } else {
                context.releaseBody();
                reject(partition, result, invalid);
            }
        });
    }

    /** @param convert whether the batch still has to pass {@link RecordConversion} */
    private void appendValid(
            Partition partition, PartitionProduceResponse result, ByteBuffer batch, Arrival arrival, boolean convert) {
        String transaction = transactionalId;
        if (transaction != null && TransactionalBatch.isTransactional(batch)) {
            verifier.verify(new TransactionalBatch(context, partition, transaction, batch) {
                @Override
                public void proceed(TransactionVerificationState terms) {
                    append(new ProducerAppend(partition, result, batch, terms, arrival), batch, convert);
                }

                @Override
                void rejectWith(Errors error, @Nullable String message) {
                    context.releaseBody();
                    arrival.answered(error);
                    fail(result, error, message);
                }
            });
        } else {
            append(
                    new ProducerAppend(partition, result, batch, TransactionVerificationState.NONE, arrival),
                    batch,
                    convert);
        }
    }

    private void append(ProducerAppend append, ByteBuffer batch, boolean convert) {
        Partition partition = append.partition;
        if (convert || partition.conversions().busy()) {
            partition.conversions().run(conversions.shares().of(context.access(), context.blocking()), () -> {
                if (convert) {
                    convertAndAppend(
                            append, batch, new RecordConversion(partition.settings(), partition.nowMsFor(batch)));
                } else {
                    partition.append(append);
                }
            });
        } else {
            partition.append(append);
        }
    }

    private void convertAndAppend(ProducerAppend append, ByteBuffer batch, RecordConversion conversion) {
        switch (convert(batch, conversion)) {
            case Converted.Batch converted -> {
                ProducerAppend next = new ProducerAppend(
                        append.partition, append.result, converted.batch(), append.terms, append.arrival);
                next.memory = converted.memory();
                append.partition.append(next);
            }
            case Converted.Rejected rejected -> {
                context.releaseBody();
                reject(append.partition, append.result, rejected.reason());
            }
        }
    }

    private Converted convert(ByteBuffer batch, RecordConversion conversion) {
        conversions.permits().acquireUninterruptibly();
        try {
            return conversion.convert(batch);
        } finally {
            conversions.permits().release();
        }
    }

    /** An append whose producer the log checks. */
    private final class ProducerAppend extends Append {
        private final TransactionVerificationState terms;
        private final Arrival arrival;

        /** That of a converted batch. Set before the append starts. */
        private @Nullable Lease memory;

        ProducerAppend(
                Partition partition,
                PartitionProduceResponse result,
                ByteBuffer batch,
                TransactionVerificationState terms,
                Arrival arrival) {
            super(partition, result, batch, Origin.CLIENT, RecordBatchFormat.recordCount(batch, batch.position()));
            this.arrival = arrival;
            // A producer that gets no responses does not retry.
            this.terms = terms.withMayOvertake(arrival.mayOvertake() && acks != ACKS_NONE);
        }

        @Override
        public TransactionVerificationState transaction() {
            return terms;
        }

        @Override
        protected void bufferFree() {
            if (memory != null) {
                memory.close();
            }
            super.bufferFree();
        }

        @Override
        protected void completed(Errors error, @Nullable String message, long baseOffset, long appendTimeMs) {
            boolean isGap = error == Errors.OUT_OF_ORDER_SEQUENCE_NUMBER;
            if (error == Errors.NONE || (isGap && !arrival.followsRetriedBatch())) {
                unknownProducers.settled(arrival);
            }
            // All clients retry after NOT_ENOUGH_REPLICAS. The errors about sequences are fatal for some. After a gap,
            // librdkafka takes a new epoch, in which it can write batches of other partitions a second time.
            boolean needsRetry = error == Errors.UNKNOWN_PRODUCER_ID || (isGap && arrival.followsRetriedBatch());
            Errors answer = needsRetry ? Errors.NOT_ENOUGH_REPLICAS : error;
            arrival.answered(answer);
            super.completed(answer, message, baseOffset, appendTimeMs);
        }
    }
}
