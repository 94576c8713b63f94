package io.millrace.broker.operation;

import java.util.List;
import java.util.function.BiFunction;

/**
 * The brokers on which an operation runs. A client can send its call to any broker.
 *
 * @param <R> the response
 */
public sealed interface Place<R> {
    /** The broker that has received the call. */
    record Here<R>() implements Place<R> {}

    /** The active controller. */
    record Controller<R>() implements Place<R> {}

    /** One broker, such as the leader of a partition. */
    record Broker<R>(int id) implements Place<R> {}

    /**
     * Every broker. Only for reads: the others answer with the rights of a broker, so the merge has to remove what the caller may not see.
     *
     * @param merge gets the responses in the order of the broker ids, and the brokers without one
     */
    record AllBrokers<R>(BiFunction<List<R>, List<Integer>, R> merge) implements Place<R> {}
}
