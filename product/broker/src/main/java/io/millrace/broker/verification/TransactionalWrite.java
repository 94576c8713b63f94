package io.millrace.broker.verification;

import io.millrace.replication.partition.Partition;
import io.millrace.storage.TransactionVerificationState;
import java.util.concurrent.ScheduledExecutorService;
import org.apache.kafka.common.protocol.Errors;

/** A write to a partition that is part of a transaction. */
public interface TransactionalWrite {
    Partition partition();

    Producer producer();

    /** Sequence number of the first record. */
    int sequence();

    /** Schedules retries of the verification. */
    ScheduledExecutorService timer();

    /**
     * The write may be appended. Called on any thread, in the order of the producer's writes to the partition; must not
     * block.
     */
    void proceed(TransactionVerificationState terms);

    /** The write must not be appended. */
    void reject(Errors error);

    /** The producer and its transaction. */
    record Producer(String transactionalId, long id, short epoch, TransactionSupport support) {}
}
