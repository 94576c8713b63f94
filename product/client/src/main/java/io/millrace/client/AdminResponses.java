package io.millrace.client;

import java.util.Objects;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.KafkaFuture;
import org.jspecify.annotations.Nullable;

/** Waits for the responses of Kafka's admin client. */
public final class AdminResponses {
    private AdminResponses() {}

    /**
     * Waits for a response and throws its failure without the {@link ExecutionException} around it.
     *
     * @param future null, as the client's maps return it, for a key that was not requested
     */
    public static <T> T await(@Nullable KafkaFuture<T> future) {
        try {
            return Objects.requireNonNull(future, "not requested").get();
        } catch (ExecutionException e) {
            if (unwrapped(e) instanceof RuntimeException cause) {
                throw cause;
            }
            throw new KafkaException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new KafkaException("interrupted while waiting for the broker", e);
        }
    }

    /** Removes the exceptions in which futures and constructors of clients wrap the cause. */
    public static Throwable unwrapped(Throwable failure) {
        Throwable cause = failure.getCause();
        boolean isWrapper = failure instanceof ExecutionException
                || failure instanceof CompletionException
                || failure.getClass() == KafkaException.class;
        return isWrapper && cause != null ? unwrapped(cause) : failure;
    }
}
