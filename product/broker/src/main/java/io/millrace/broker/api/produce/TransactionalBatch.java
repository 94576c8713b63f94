package io.millrace.broker.api.produce;

import io.millrace.broker.api.RequestContext;
import io.millrace.broker.verification.TransactionSupport;
import io.millrace.broker.verification.TransactionalWrite;
import io.millrace.protocol.RecordBatchFormat;
import io.millrace.replication.partition.Partition;
import java.nio.ByteBuffer;
import java.util.concurrent.ScheduledExecutorService;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/** A produced batch of a transaction, while the transaction is verified. */
abstract class TransactionalBatch implements TransactionalWrite {
    private final RequestContext context;
    private final Partition partition;
    private final Producer producer;
    private final int sequence;

    TransactionalBatch(RequestContext context, Partition partition, String transactionalId, ByteBuffer batch) {
        this.context = context;
        this.partition = partition;
        this.producer = new Producer(
                transactionalId,
                RecordBatchFormat.producerId(batch, 0),
                RecordBatchFormat.producerEpoch(batch, 0),
                TransactionSupport.ofProduce(context.apiVersion()));
        this.sequence = RecordBatchFormat.baseSequence(batch, 0);
    }

    static boolean isTransactional(ByteBuffer batch) {
        return batch.remaining() >= RecordBatchFormat.HEADER_SIZE
                && RecordBatchFormat.magic(batch, 0) == RecordBatchFormat.MAGIC_V2
                && RecordBatchFormat.isTransactional(batch, 0);
    }

    @Override
    public Partition partition() {
        return partition;
    }

    @Override
    public Producer producer() {
        return producer;
    }

    @Override
    public int sequence() {
        return sequence;
    }

    @Override
    public ScheduledExecutorService timer() {
        return context.eventLoop();
    }

    /** Fails the batch with this error for the client. */
    abstract void rejectWith(Errors error, @Nullable String message);

    /**
     * Older clients treat errors of the transaction coordinator as fatal. For errors that a retry can resolve they get
     * NOT_ENOUGH_REPLICAS instead, which all clients retry.
     */
    @Override
    public void reject(Errors error) {
        boolean canRetry = switch (error) {
            case NETWORK_EXCEPTION, COORDINATOR_LOAD_IN_PROGRESS, COORDINATOR_NOT_AVAILABLE, NOT_COORDINATOR -> true;
            case CONCURRENT_TRANSACTIONS -> producer.support() != TransactionSupport.IMPLICIT;
            default -> false;
        };
        if (canRetry) {
            rejectWith(Errors.NOT_ENOUGH_REPLICAS, "The transaction cannot be verified now: " + error);
        } else {
            rejectWith(error, error == Errors.INVALID_TXN_STATE ? "Partition was not added to the transaction" : null);
        }
    }
}
