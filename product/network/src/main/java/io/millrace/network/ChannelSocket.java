package io.millrace.network;

import io.millrace.quorum.ratis.peer.SignallingSocket;
import io.millrace.system.BulkInputStream;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.SocketTimeoutException;
import java.util.Arrays;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * A blocking socket over a Netty channel, for protocols between brokers that share the client port. Received bytes are
 * buffered up to a limit. Writes return when the channel has written the bytes. One thread may read while another
 * writes. As a {@link SignallingSocket} it does not block.
 */
final class ChannelSocket extends Socket implements SignallingSocket {
    /** While more bytes are buffered, the channel is not read. */
    private static final int BUFFERED_BYTES_MAX = 1 << 20;

    private static final byte[] END_OF_STREAM = {};

    private final Channel channel;
    private final BlockingQueue<byte[]> received = new LinkedBlockingQueue<>();
    private final AtomicInteger bufferedBytes = new AtomicInteger();
    private final Input input = new Input();
    private final Output output = new Output();
    private volatile int readTimeoutMs;
    private volatile Runnable signal = () -> {};

    /** @param first bytes that have been read from the channel already; released here */
    ChannelSocket(Channel channel, ByteBuf first) {
        this.channel = channel;
        receive(first);
    }

    private void receive(ByteBuf bytes) {
        byte[] copy = new byte[bytes.readableBytes()];
        bytes.readBytes(copy).release();
        if (copy.length == 0) {
            return;
        }
        if (bufferedBytes.addAndGet(copy.length) > BUFFERED_BYTES_MAX) {
            channel.config().setAutoRead(false);
            if (bufferedBytes.get() <= BUFFERED_BYTES_MAX) {
                channel.config().setAutoRead(true); // the reader consumed bytes before reading was paused
            }
        }
        received.add(copy);
        signal.run();
    }

    private void consumed(int bytes) {
        int before = bufferedBytes.getAndAdd(-bytes);
        if (before > BUFFERED_BYTES_MAX && before - bytes <= BUFFERED_BYTES_MAX) {
            channel.config().setAutoRead(true);
        }
    }

    /** The handler that receives the channel's bytes for this socket. */
    ChannelInboundHandlerAdapter handler() {
        return new ChannelInboundHandlerAdapter() {
            @Override
            public void channelRead(ChannelHandlerContext context, Object message) {
                receive((ByteBuf) message);
            }

            @Override
            public void channelInactive(ChannelHandlerContext context) {
                received.add(END_OF_STREAM);
                signal.run();
            }

            @Override
            public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
                var _ = channel.close();
            }
        };
    }

    @Override
    public void onReceived(Runnable task) {
        signal = task;
    }

    @Override
    public byte[] poll() throws IOException {
        return input.poll();
    }

    @Override
    public void send(byte[] bytes, Runnable done) {
        try {
            channel.eventLoop().execute(() -> {
                var _ = channel.writeAndFlush(Unpooled.wrappedBuffer(bytes)).addListener(written -> done.run());
            });
        } catch (RejectedExecutionException stopped) {
            done.run(); // the event loop has closed the channel
        }
    }

    @Override
    public InputStream getInputStream() {
        return input;
    }

    @Override
    public OutputStream getOutputStream() {
        return output;
    }

    @Override
    public void setSoTimeout(int timeoutMs) {
        readTimeoutMs = timeoutMs;
    }

    /** Has no effect: the listener sets this option. */
    @Override
    public void setTcpNoDelay(boolean on) {}

    /** Has no effect: the listener sets this option. */
    @Override
    public void setKeepAlive(boolean on) {}

    @Override
    public SocketAddress getRemoteSocketAddress() {
        return channel.remoteAddress();
    }

    @Override
    public boolean isClosed() {
        return !channel.isOpen();
    }

    @Override
    public void close() {
        var _ = channel.close();
    }

    @Override
    public String toString() {
        return String.valueOf(channel.remoteAddress());
    }

    /** Owned by the reading thread. */
    private final class Input extends BulkInputStream {
        private byte[] current = END_OF_STREAM;
        private int position;
        private boolean ended;

        @Override
        public int read(byte[] into, int offset, int length) throws IOException {
            if (length == 0) {
                return 0;
            }
            if (position == current.length && !ended) {
                current = awaitNext();
                position = 0;
                ended = current.length == 0;
            }
            if (ended) {
                return -1;
            }
            int count = Math.min(length, current.length - position);
            System.arraycopy(current, position, into, offset, count);
            position += count;
            consumed(count);
            return count;
        }

        byte[] poll() throws IOException {
            if (position == current.length && !ended) {
                byte @Nullable [] next = received.poll();
                if (next == null) {
                    return new byte[0];
                }
                current = next;
                position = 0;
                ended = next.length == 0;
            }
            if (ended) {
                throw new EOFException("The connection from " + channel.remoteAddress() + " is closed");
            }
            byte[] rest = position == 0 ? current : Arrays.copyOfRange(current, position, current.length);
            position = current.length;
            consumed(rest.length);
            return rest;
        }

        private byte[] awaitNext() throws IOException {
            try {
                int timeoutMs = readTimeoutMs;
                byte @Nullable [] next =
                        timeoutMs == 0 ? received.take() : received.poll(timeoutMs, TimeUnit.MILLISECONDS);
                if (next == null) {
                    throw new SocketTimeoutException(
                            "Received nothing from " + channel.remoteAddress() + " within " + timeoutMs + " ms");
                }
                return next;
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IOException("Interrupted while reading from " + channel.remoteAddress(), e);
            }
        }
    }

    private final class Output extends OutputStream {
        @Override
        public void write(int oneByte) throws IOException {
            write(new byte[] {(byte) oneByte}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            ChannelFuture written = channel.writeAndFlush(Unpooled.wrappedBuffer(bytes, offset, length));
            written.awaitUninterruptibly();
            if (!written.isSuccess()) {
                throw new IOException("Cannot write to " + channel.remoteAddress(), written.cause());
            }
        }
    }
}
