package io.millrace.broker.api;

import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/** Stands before another handler and serves the same requests. A subclass decides which of them the other one handles. */
public abstract class ForwardingHandler<Q extends ApiMessage> implements ApiHandler<Q> {
    protected final ApiHandler<Q> handler;
    private final ApiKeys key;

    protected ForwardingHandler(ApiHandler<Q> handler) {
        this.handler = handler;
        this.key = handler.key();
    }

    @Override
    public ApiKeys key() {
        return key;
    }

    @Override
    public Class<Q> requestType() {
        return handler.requestType();
    }

    @Override
    public short oldestVersion() {
        return handler.oldestVersion();
    }

    @Override
    public short latestVersion() {
        return handler.latestVersion();
    }

    @Override
    public void authorize(RequestContext context, Q request) {
        handler.authorize(context, request);
    }
}
