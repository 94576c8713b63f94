package io.millrace.client;

import java.io.Serial;
import java.nio.ByteBuffer;
import org.apache.kafka.common.memory.MemoryPool;
import org.jspecify.annotations.Nullable;

/**
 * Allocates the responses of one network client within {@link LargeBatchPermits}. It refuses a response instead of waiting,
 * because client and broker would both time out. Kafka's selector then closes the connection.
 */
public final class ResponseBuffers implements MemoryPool {
    private @Nullable Refused refused;

    /** Tells the caller to reserve memory, and to send the request again. */
    public static final class Refused extends RuntimeException {
        @Serial
        private static final long serialVersionUID = 1;

        public final int bytes;

        Refused(int bytes) {
            super("A response of " + bytes + " bytes has to wait for memory");
            this.bytes = bytes;
        }
    }

    @Override
    public ByteBuffer tryAllocate(int bytes) {
        if (!LargeBatchPermits.tryReserve(bytes)) {
            refused = new Refused(bytes);
            throw refused;
        }
        return ByteBuffer.allocate(bytes);
    }

    /** Throws the refusal that has closed the connection, if there is one. */
    public void rethrowRefusal() {
        Refused last = refused;
        refused = null;
        if (last != null) {
            throw last;
        }
    }

    @Override
    public void release(ByteBuffer buffer) {
        // The garbage collector frees it.
    }

    @Override
    public long size() {
        return Long.MAX_VALUE;
    }

    @Override
    public long availableMemory() {
        return Long.MAX_VALUE;
    }

    @Override
    public boolean isOutOfMemory() {
        return false;
    }
}
