package io.millrace.network;

import io.millrace.broker.api.RequestDispatcher;
import io.millrace.protocol.RequestDecoder;

/** Decodes requests and passes them to their handlers. */
record RequestService(RequestDecoder decoder, RequestDispatcher dispatcher) {
    RequestService(RequestDispatcher dispatcher) {
        this(new RequestDecoder(dispatcher.registry()), dispatcher);
    }
}
