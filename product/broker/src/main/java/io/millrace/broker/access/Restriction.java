package io.millrace.broker.access;

import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The effect of missing permissions on a response.
 *
 * @param answer the response if the handler is not to see the request; otherwise null
 * @param completion removes what the client may not see from the handler's response, and adds refusals
 */
record Restriction<R>(@Nullable R answer, Consumer<R> completion) {
    static <R> Restriction<R> none() {
        return new Restriction<>(null, _ -> {});
    }

    static <R> Restriction<R> answer(R response) {
        return new Restriction<>(response, _ -> {});
    }

    static <R> Restriction<R> complete(Consumer<R> completion) {
        return new Restriction<>(null, completion);
    }
}
