package io.millrace.client;

import io.millrace.system.Backoff;
import java.time.Duration;
import java.util.function.Supplier;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.errors.RetriableException;

/** Repeats requests while leaders change, brokers restart or metadata propagates. */
public final class RequestRetries {
    public static final Duration LIMIT = Duration.ofSeconds(60);
    private static final Backoff BACKOFF = new Backoff(20, 1_000);

    private RequestRetries() {}

    /** Returns the first result of the request, or throws its last failure after a minute. */
    public static <T> T call(Supplier<T> request) {
        return call(LIMIT, request);
    }

    /** As {@link #call(Supplier)}, with another time limit. */
    public static <T> T call(Duration limit, Supplier<T> request) {
        long startNanos = System.nanoTime();
        for (int failures = 0; ; failures++) {
            try {
                return request.get();
            } catch (RetriableException e) {
                if (System.nanoTime() - startNanos > limit.toNanos()) {
                    throw e;
                }
            }
            try {
                Thread.sleep(BACKOFF.delayMs(failures));
            } catch (InterruptedException e) {
                throw new InterruptException(e);
            }
        }
    }
}
