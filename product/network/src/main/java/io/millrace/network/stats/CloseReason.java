package io.millrace.network.stats;

import io.netty.channel.Channel;
import io.netty.util.AttributeKey;
import java.util.Objects;

/** The reasons for which connections end, for metrics. */
public enum CloseReason {
    /** The other end has closed the connection, or the broker has ended a connection of another broker. */
    PEER,
    IO_ERROR,
    IDLE,
    STALLED,
    INVALID_REQUEST,
    AUTHENTICATION,
    CONNECTION_LIMIT,
    /** The broker is starting, stopping or has failed to answer. */
    BROKER;

    private static final AttributeKey<CloseReason> KEY = AttributeKey.valueOf("closeReason");

    /** Notes the reason for closing a channel. The first one counts. */
    public void mark(Channel channel) {
        channel.attr(KEY).setIfAbsent(this);
    }

    static CloseReason of(Channel channel) {
        return Objects.requireNonNullElse(channel.attr(KEY).get(), PEER);
    }
}
