package io.millrace.network.frame;

import io.millrace.protocol.ResponseFrame;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Writes one large response in pieces, as fast as the client reads: while the socket takes one piece, the next one is
 * encoded, and no more. Owned by a thread that may block.
 */
public final class ResponsePieceWriter extends ResponseWriter {
    /** Responses of at least this size are written in pieces. */
    public static final int RESPONSE_BYTES_MIN = 128 << 10;

    private static final int PIECE_BYTES = 128 << 10;
    /** One piece being sent and one being encoded. */
    static final int BUFFERED_BYTES_MAX = 2 * PIECE_BYTES;

    private final Channel channel;
    private @Nullable ChannelFuture sending;
    private final AtomicInteger piecesSent = new AtomicInteger();

    public ResponsePieceWriter(Channel channel, NetworkTraffic traffic) {
        super(channel, traffic);
        this.channel = channel;
    }

    /**
     * Writes the whole response and waits until the socket has taken it.
     *
     * @throws UncheckedIOException if the connection is closed before that
     */
    @Override
    public void write(ResponseFrame frame) {
        try {
            frame.writeTo(this);
            finish();
            awaitSent();
        } finally {
            discard();
        }
    }

    @Override
    void send(ByteBuf piece) {
        try {
            awaitSent();
        } catch (UncheckedIOException closed) {
            piece.release();
            throw closed;
        }
        piecesSent.incrementAndGet();
        sending = channel.writeAndFlush(piece);
    }

    private void awaitSent() {
        ChannelFuture last = sending;
        if (last != null && !last.awaitUninterruptibly().isSuccess()) {
            throw new UncheckedIOException(
                    new IOException("The connection was closed during a large response", last.cause()));
        }
    }

    /** Safe for any thread. */
    public int piecesSent() {
        return piecesSent.get();
    }

    @Override
    ByteBuf buffer(int bytes) {
        if (bufferedBytes() + bytes > PIECE_BYTES) {
            finish();
        }
        return super.buffer(bufferedBytes() == 0 ? PIECE_BYTES : bytes);
    }

    @Override
    public void writeByteArray(byte[] bytes) {
        for (int offset = 0; offset < bytes.length; offset += PIECE_BYTES) {
            int count = Math.min(PIECE_BYTES, bytes.length - offset);
            buffer(count).writeBytes(bytes, offset, count);
        }
    }

    @Override
    public void writeByteBuffer(ByteBuffer bytes) {
        for (int offset = bytes.position(); offset < bytes.limit(); offset += PIECE_BYTES) {
            int count = Math.min(PIECE_BYTES, bytes.limit() - offset);
            buffer(count).writeBytes(bytes.slice(offset, count));
        }
    }
}
