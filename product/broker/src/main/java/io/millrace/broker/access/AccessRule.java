package io.millrace.broker.access;

import org.apache.kafka.common.protocol.ApiMessage;

/**
 * Restricts the requests of one API key to what the client may do. Pure.
 *
 * @param <Q> message class of the request
 * @param <R> message class of the response
 */
@FunctionalInterface
interface AccessRule<Q extends ApiMessage, R extends ApiMessage> {
    /**
     * Removes refused parts from the request.
     *
     * @return what the response has to say about them
     * @throws org.apache.kafka.common.errors.AuthorizationException if the whole request is refused
     */
    Restriction<R> restrict(Caller caller, Q request);
}
