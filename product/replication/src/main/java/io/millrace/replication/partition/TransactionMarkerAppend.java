package io.millrace.replication.partition;

import io.millrace.storage.LogAppend.Origin;
import io.millrace.storage.TransactionVerificationState;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/** Append of a transaction marker to one partition. */
final class TransactionMarkerAppend extends PartitionAppend {
    private final TransactionVerificationState terms;
    private final CompletableFuture<Errors> outcome = new CompletableFuture<>();

    TransactionMarkerAppend(ByteBuffer batch, TransactionVerificationState terms) {
        super(batch, Origin.COORDINATOR, ACKS_ALL);
        this.terms = terms;
    }

    CompletableFuture<Errors> outcome() {
        return outcome;
    }

    @Override
    protected TransactionVerificationState transactionTerms() {
        return terms;
    }

    @Override
    protected void bufferFree() {
        // The buffer is on the heap and belongs to this append alone.
    }

    @Override
    protected void completed(Errors error, @Nullable String message, long baseOffset, long appendTimeMs) {
        outcome.complete(error);
    }
}
