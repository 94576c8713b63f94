package io.millrace.network;

import io.millrace.network.frame.TlsHandler;
import io.millrace.security.ClusterKey;
import io.millrace.security.tls.BrokerTls;
import io.netty.channel.Channel;

/** Ends connections between brokers when a rotation retires the key with which they have logged in. */
public final class KeyedChannels {
    private KeyedChannels() {}

    /** The close does not wait for the other end, which could keep the connection open by not reading. */
    public static void closeWithKey(BrokerTls tls, ClusterKey key, Channel channel) {
        Runnable ended = tls.loggedIn(key, () -> channel.eventLoop().execute(() -> TlsHandler.closeAtOnce(channel)));
        var _ = channel.closeFuture().addListener(_ -> ended.run());
    }
}
