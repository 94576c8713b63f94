package io.millrace.broker.verification;

import io.millrace.broker.verification.TransactionalWrite.Producer;
import io.millrace.storage.PartitionLog;
import io.millrace.storage.TransactionVerificationState;
import io.millrace.storage.verification.Verification;
import io.millrace.system.Backoff;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * The transactional writes of one producer to one partition that wait for verification.
 *
 * <p>They proceed in the order in which they were added, since batches in another order would be a sequence error. The
 * queue is processed by the thread that adds the first write, or that receives a response of the coordinator.
 */
final class PendingProducerWrites {
    /**
     * The markers of the producer's previous transaction may still be in progress, usually for a few ms. All attempts
     * together wait 0.1 s at most.
     */
    private static final int ATTEMPTS_MAX = 14;

    private static final Backoff BACKOFF = new Backoff(1, 8);

    private final AddPartitionsToTxnClient client;
    private final Consumer<PendingProducerWrites> onEmpty;
    private final Queue<TransactionalWrite> writes = new ArrayDeque<>();
    private boolean processing;
    private boolean closed;
    private int attempts;

    /** @param onEmpty called once, when the queue is empty and closed */
    PendingProducerWrites(AddPartitionsToTxnClient client, Consumer<PendingProducerWrites> onEmpty) {
        this.client = client;
        this.onEmpty = onEmpty;
    }

    /** Returns false if the queue is closed. The caller then needs a new one. */
    boolean add(TransactionalWrite write) {
        synchronized (this) {
            if (closed) {
                return false;
            }
            writes.add(write);
            if (processing) {
                return true;
            }
            processing = true;
        }
        process();
        return true;
    }

    /** Returns null if the transaction is already open in the log and needs no verification. */
    static @Nullable Verification beginVerification(TransactionalWrite write, PartitionLog log) {
        Producer producer = write.producer();
        return log.verifications()
                .begin(
                        producer.id(),
                        producer.epoch(),
                        write.sequence(),
                        producer.support() == TransactionSupport.IMPLICIT);
    }

    /** Returns false if the write still needs verification. */
    static boolean proceedIfVerified(TransactionalWrite write, @Nullable Verification verification) {
        if (verification == null) {
            write.proceed(TransactionVerificationState.NONE);
        } else if (verification.isConfirmed(write.producer().epoch())) {
            write.proceed(TransactionVerificationState.verified(verification));
        } else {
            return false;
        }
        return true;
    }

    private synchronized @Nullable TransactionalWrite firstOrClose() {
        if (writes.isEmpty()) {
            closed = true;
            onEmpty.accept(this);
        }
        return writes.peek();
    }

    private synchronized void removeFirst() {
        attempts = 0;
        writes.remove();
    }

    private void process() {
        TransactionalWrite write = firstOrClose();
        while (write != null && advance(write)) {
            write = firstOrClose();
        }
    }

    /** Returns false if the write has to wait for something that continues processing. */
    private boolean advance(TransactionalWrite write) {
        CompletableFuture<PartitionLog> log = write.partition().log();
        if (!log.isDone()) {
            var _ = log.whenComplete((_, _) -> process());
            return false;
        }
        Errors leaderError = write.partition().check(-1);
        if (leaderError != Errors.NONE || log.isCompletedExceptionally()) {
            cancelVerification(write);
            removeFirst();
            write.reject(leaderError == Errors.NONE ? Errors.KAFKA_STORAGE_ERROR : leaderError);
            return true;
        }
        return advance(write, log.join());
    }

    /** Cancels a verification that was started while this broker led the partition. */
    private static void cancelVerification(TransactionalWrite write) {
        PartitionLog log = write.partition().logIfOpen();
        long producerId = write.producer().id();
        Verification verification = log == null ? null : log.verifications().pending(producerId);
        if (log != null && verification != null) {
            log.verifications().cancel(producerId, verification);
        }
    }

    private boolean advance(TransactionalWrite write, PartitionLog log) {
        Verification verification = beginVerification(write, log);
        if (verification == null || verification.isConfirmed(write.producer().epoch())) {
            removeFirst();
            return proceedIfVerified(write, verification);
        }
        CompletableFuture<Errors> response =
                client.request(write.producer(), write.partition().id().topicPartition(), write.timer());
        if (response.isDone()) {
            return onResponse(write, log, verification, response.join());
        }
        var _ = response.thenAccept(error -> {
            if (onResponse(write, log, verification, error)) {
                process();
            }
        });
        return false;
    }

    private boolean onResponse(TransactionalWrite write, PartitionLog log, Verification verification, Errors error) {
        Producer producer = write.producer();
        if (error == Errors.NONE) {
            verification.confirm(producer.epoch());
            return true;
        }
        boolean canRetry = error == Errors.CONCURRENT_TRANSACTIONS && producer.support() == TransactionSupport.IMPLICIT;
        if (canRetry && ++attempts < ATTEMPTS_MAX) {
            var _ = write.timer().schedule(this::process, BACKOFF.delayMs(attempts), TimeUnit.MILLISECONDS);
            return false;
        }
        log.verifications().cancel(producer.id(), verification);
        removeFirst();
        write.reject(producer.support().translate(error));
        return true;
    }
}
