package io.millrace.network.frame;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.unix.Socket;
import io.netty.channel.unix.UnixChannel;
import io.netty.util.concurrent.FastThreadLocal;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends small responses straight to the socket while the channel has nothing queued, from a buffer that the event loop uses again. That saves
 * the work of Netty's queue and allocator. What the socket does not take goes through the channel. Owned by the channel's event loop.
 */
public final class SocketResponseWriter extends ResponseWriter {
    private static final Logger LOG = LoggerFactory.getLogger(SocketResponseWriter.class);

    private static final FastThreadLocal<Spare> SPARE = new FastThreadLocal<>() {
        @Override
        protected Spare initialValue() {
            return new Spare();
        }

        @Override
        protected void onRemoval(Spare ofEndingThread) {
            if (ofEndingThread.buffer != null) {
                ofEndingThread.buffer.release();
            }
        }
    };

    /** The empty buffer of an event loop. */
    private static final class Spare {
        private @Nullable ByteBuf buffer;
    }

    private final Channel channel;
    private final Socket socket;
    private final Spare spare = SPARE.get();

    private SocketResponseWriter(Channel channel, Socket socket, NetworkTraffic traffic) {
        super(channel, traffic);
        this.channel = channel;
        this.socket = socket;
    }

    /** Returns the fastest writer for a channel without TLS: it may bypass the pipeline. Called on the channel's event loop. */
    public static ResponseWriter forPlaintext(Channel channel, NetworkTraffic traffic) {
        return channel instanceof UnixChannel unix && unix.fd() instanceof Socket socket
                ? new SocketResponseWriter(channel, socket, traffic)
                : new ResponseWriter(channel, traffic);
    }

    @Override
    ByteBuf newBuffer(int bytes) {
        ByteBuf buffer = spare.buffer;
        if (buffer == null || bytes > BUFFER_BYTES_MIN) {
            return super.newBuffer(bytes);
        }
        spare.buffer = null;
        return buffer;
    }

    @Override
    void send(ByteBuf bytes) {
        if (bytes.capacity() > BUFFER_BYTES_MIN || !sendNow(bytes)) {
            super.send(bytes);
        } else if (spare.buffer == null) {
            spare.buffer = bytes.clear();
        } else {
            bytes.release();
        }
    }

    /** Returns whether the socket has taken all bytes. */
    private boolean sendNow(ByteBuf bytes) {
        // A closed channel has no queue. The number of its socket may belong to another file by now.
        ChannelOutboundBuffer queue = channel.unsafe().outboundBuffer();
        if (queue == null || queue.totalPendingWriteBytes() > 0 || !socket.isOpen() || !bytes.hasMemoryAddress()) {
            return false;
        }
        try {
            bytes.skipBytes(socket.sendAddress(bytes.memoryAddress(), bytes.readerIndex(), bytes.writerIndex()));
        } catch (IOException e) {
            LOG.debug("Cannot send to {}. The channel tries again, and closes if it fails too", channel, e);
        }
        return !bytes.isReadable();
    }
}
