package io.millrace.restore;

import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.protocol.Errors;

/** The time limit of a step of a restore point. */
record Deadline(long endNanos) {
    static Deadline in(long ms) {
        return new Deadline(System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(ms));
    }

    boolean hasPassed() {
        return System.nanoTime() - endNanos >= 0;
    }

    /** @throws KafkaException with the cause as its message, if the future fails or is late */
    <T> T await(Future<T> future) {
        try {
            return future.get(Math.max(0, endNanos - System.nanoTime()), TimeUnit.NANOSECONDS);
        } catch (ExecutionException e) {
            throw new KafkaException(Errors.maybeUnwrapException(e).getMessage(), e);
        } catch (TimeoutException e) {
            throw new KafkaException("no response in time", e);
        } catch (InterruptedException e) {
            throw new InterruptException(e);
        }
    }
}
