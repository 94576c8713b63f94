package io.millrace.replication.partition;

import io.millrace.storage.LogAppend.Origin;
import java.nio.ByteBuffer;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/** Records the result of an append. */
final class TestAppend extends PartitionAppend {
    boolean bufferFree;
    boolean timedOut;

    @Nullable
    Errors error;

    long baseOffset = -2;

    TestAppend(short acks) {
        super(ByteBuffer.allocate(0), Origin.CLIENT, acks);
    }

    @Override
    protected boolean isLate(long nowNanos) {
        return timedOut;
    }

    @Override
    protected void bufferFree() {
        if (bufferFree) {
            throw new IllegalStateException("buffer released twice");
        }
        bufferFree = true;
    }

    @Override
    protected void completed(Errors outcome, @Nullable String message, long base, long appendTimeMs) {
        if (error != null || !bufferFree) {
            throw new IllegalStateException("completed twice, or before the buffer was released");
        }
        error = outcome;
        baseOffset = base;
    }

    boolean acknowledged() {
        return error == Errors.NONE;
    }

    boolean done() {
        return error != null;
    }
}
