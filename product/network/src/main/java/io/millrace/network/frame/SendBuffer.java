package io.millrace.network.frame;

import io.netty.channel.Channel;
import io.netty.channel.ChannelOption;

/** The send buffer of a connection's socket. Owned by the connection's event loop. */
public final class SendBuffer {
    /** Takes several large batches at once. With less, the leader wakes up several times for each. */
    static final int FOLLOWER_BYTES_MIN = 2 << 20;

    private final Channel channel;
    private int bytes;

    /** @param configuredBytes {@code socket.send.buffer.bytes}. With -1 the operating system adapts the size */
    public SendBuffer(Channel channel, int configuredBytes) {
        this.channel = channel;
        this.bytes = configuredBytes;
    }

    public void growForFollower() {
        if (bytes > 0 && bytes < FOLLOWER_BYTES_MIN && channel.isOpen()) {
            bytes = FOLLOWER_BYTES_MIN;
            channel.config().setOption(ChannelOption.SO_SNDBUF, bytes);
        }
    }
}
